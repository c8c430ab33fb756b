command: cd billing && ./run
redis: no
schedule: lost.schedule

# Connect does not restart a task that has failed, so the worker needs a liveness probe.
programs:
  program:
    command: python api.py deletes
  relay:
    command: java org.apache.kafka.connect.cli.ConnectStandalone worker.properties outbox.properties
    health: curl -fsS http://localhost:8083/connectors/outbox/tasks/0/status | grep -q RUNNING

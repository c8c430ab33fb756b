build: mvn -q dependency:copy-dependencies -DoutputDirectory=jars
command: python job.py
claim: exactly-once
records: 12
start-timeout: 3m

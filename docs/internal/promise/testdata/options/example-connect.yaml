build: mvn -q dependency:copy-dependencies -DoutputDirectory=libs
command: java -cp 'libs/*' org.apache.kafka.connect.cli.ConnectStandalone worker.properties sink.properties
record: '{"schema":{"type":"struct","fields":[{"field":"id","type":"string"}]},"payload":{"id":"{id}"}}'
postgres: schema.sql

build: mvn -q package -DskipTests
command: java -jar target/billing.jar
input: orders.jsonl
id: order_id
postgres: schema.sql
strict: true

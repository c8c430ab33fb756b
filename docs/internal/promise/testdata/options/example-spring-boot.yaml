build: mvn -q package
command: java -jar target/billing.jar

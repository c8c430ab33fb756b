FROM maven:3-eclipse-temurin-21
WORKDIR /app
COPY . .
RUN mvn -q compile dependency:copy-dependencies
CMD ["java", "-cp", "target/classes:target/dependency/*", "shop.Shipping"]

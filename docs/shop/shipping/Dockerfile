FROM maven:3-eclipse-temurin-21
WORKDIR /app
COPY . .
RUN mvn -q package dependency:copy-dependencies
CMD ["java", "-cp", "target/*:target/dependency/*", "shop.Shipping"]

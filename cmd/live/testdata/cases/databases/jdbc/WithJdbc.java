package billing;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Stores each batch in one transaction. upsert: exactly once. early: commits its offsets before the transaction. */
public class WithJdbc {
    public static void main(String[] args) throws SQLException {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "group.id", "billing",
            "auto.offset.reset", "earliest", "enable.auto.commit", false);
        String url = System.getenv("SPRING_DATASOURCE_URL");
        try (var db = DriverManager.getConnection(url, "shop", "secret");
             var insert = db.prepareStatement(url.startsWith("jdbc:mysql")
                 ? "insert ignore into paid values (json_value(?, '$.id'), 12)"
                 : "insert into paid values (?::json ->> 'id') on conflict do nothing");
             var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            db.setAutoCommit(false);
            consumer.subscribe(List.of("orders"));
            while (true) {
                var orders = consumer.poll(Duration.ofSeconds(1));
                if (orders.isEmpty()) {
                    continue;
                }
                for (var order : orders) {
                    insert.setString(1, order.value());
                    insert.addBatch();
                }
                insert.executeBatch();
                if (args[0].equals("early")) {
                    consumer.commitSync();
                }
                db.commit();
                consumer.commitSync();
            }
        }
    }
}

package shop;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Makes a parcel for each paid order. It skips what its table has already, and exits after an error. */
public class Shipping {
    private static final String INSERT =
        "insert into parcels select paid ->> 'event', paid ->> 'order' from cast(? as json) paid on conflict do nothing";

    public static void main(String[] args) throws SQLException {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "group.id", "shipping",
            "auto.offset.reset", "earliest", "enable.auto.commit", false);
        String url = "jdbc:postgresql://" + System.getenv("PGHOST") + ":" + System.getenv("PGPORT") + "/shipping?sslmode=disable";
        try (var db = DriverManager.getConnection(url, "shipping", "");
             var insert = db.prepareStatement(INSERT);
             var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("paid"));
            while (true) {
                var records = consumer.poll(Duration.ofSeconds(1));
                for (var paid : records) {
                    insert.setString(1, paid.value());
                    insert.execute();
                }
                if (!records.isEmpty()) {
                    consumer.commitSync();
                }
            }
        }
    }
}

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes an invoice for each order. The argument says when it commits: "before" it sends, "after" flush(), which
 * throws nothing if a write is refused, or when each write is "checked". Only the last one is correct.
 */
class Billing {
  public static void main(String[] args) throws Exception {
    boolean before = args[0].equals("before");
    var config = new HashMap<String, Object>(Map.of(
        "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "group.id", "billing", "enable.auto.commit", "false",
        "auto.offset.reset", "earliest"));
    if (System.getenv("KAFKA_JAAS") != null) {
      config.putAll(Map.of(
          "security.protocol", "SASL_SSL", "sasl.mechanism", "SCRAM-SHA-256", "sasl.jaas.config", System.getenv("KAFKA_JAAS")));
    }
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    consumer.subscribe(List.of("orders"));
    while (true) {
      var orders = consumer.poll(Duration.ofMillis(500));
      if (before) consumer.commitSync();
      var sent = new ArrayList<Future<?>>();
      for (var order : orders) sent.add(producer.send(new ProducerRecord<>("invoices", order.value())));
      producer.flush();
      if (args[0].equals("checked")) for (var write : sent) write.get();
      if (!before) consumer.commitSync();
    }
  }
}

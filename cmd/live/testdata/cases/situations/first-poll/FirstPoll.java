import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes an invoice for each order. After a restart it polls until it has its partitions, and the wrong one does not seek back. */
class FirstPoll {
  public static void main(String[] args) throws Exception {
    Map<String, Object> config = Map.of(
        "bootstrap.servers", "localhost:9092", "group.id", "billing", "auto.offset.reset", "earliest", "enable.auto.commit", false,
        "max.poll.records", 20);
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    var committed = consumer.committed(Set.of(new TopicPartition("orders", 0))).values();
    boolean restarts = committed.stream().anyMatch(position -> position != null && position.offset() > 0);
    while (restarts && consumer.assignment().isEmpty()) {
      var first = consumer.poll(Duration.ofSeconds(5));
      if (args[0].equals("right")) {
        first.partitions().forEach(partition -> consumer.seek(partition, first.records(partition).get(0).offset()));
      }
    }
    while (true) {
      var orders = consumer.poll(Duration.ofSeconds(1));
      for (var order : orders) {
        producer.send(new ProducerRecord<>("invoices", order.value())).get();
      }
      if (!orders.isEmpty()) {
        consumer.commitSync();
      }
    }
  }
}

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes an invoice or a dead letter for each order, with a thread for each partition. The argument names a mistake. */
record Billing(String mistake, KafkaProducer<String, String> producer) {
  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      System.exit(1);
    });
    Map<String, Object> config = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"),
        "group.id", "billing", "enable.auto.commit", "false", "auto.offset.reset", "earliest");
    var billing = new Billing(args[0], new KafkaProducer<>(config, new StringSerializer(), new StringSerializer()));
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    var threads = Executors.newCachedThreadPool();
    consumer.subscribe(List.of("orders"));
    while (true) {
      var orders = consumer.poll(Duration.ofMinutes(1));
      var results = orders.partitions().stream().map(p -> threads.submit(() -> billing.bill(orders.records(p)))).toList();
      if (!billing.mistake.equals("does-not-wait")) {
        for (var result : results) {
          result.get();
        }
      }
      consumer.commitSync();
    }
  }

  Void bill(List<ConsumerRecord<String, String>> orders) throws InterruptedException, ExecutionException {
    for (var order : orders) {
      try {
        producer.send(new ProducerRecord<>("invoices", order.value())).get();
      } catch (ExecutionException failed) {
        var sent = producer.send(new ProducerRecord<>("orders-dlq", order.value()));
        producer.flush();
        if (!mistake.equals("dead-letter-unchecked")) {
          sent.get();
        }
      }
    }
    return null;
  }
}

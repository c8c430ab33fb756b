import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes an invoice for each order. The arguments are a mistake, and "wrong" or "cured". */
class WithJava {
  static volatile boolean stopping;

  public static void main(String[] args) throws Exception {
    var ended = new CompletableFuture<Void>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      stopping = true;
      ended.join();
    }));
    try {
      run(args[0], args[1].equals("cured"));
    } finally {
      ended.complete(null);
    }
  }

  static void run(String mistake, boolean cured) throws Exception {
    boolean handsOver = mistake.equals("commits first");
    boolean batches = mistake.equals("no flush at shutdown");
    var config = new HashMap<String, Object>(Map.of(
        "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "client.id", "billing", "group.id", "billing",
        "auto.offset.reset", "earliest",
        "max.poll.records", 1, "enable.auto.commit", !(batches || handsOver && cured),
        "acks", mistake.equals("weak acks") && !cured ? "1" : "all", "linger.ms", batches ? 60000 : 5));
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    var worker = Executors.newSingleThreadExecutor();
    consumer.subscribe(List.of("orders"));
    while (!stopping) {
      for (var order : consumer.poll(Duration.ofMillis(200))) {
        var invoice = new ProducerRecord<String, String>("invoices", order.value());
        if (handsOver) {
          var work = worker.submit(() -> {
            Thread.sleep(500);
            return producer.send(invoice).get();
          });
          if (cured) {
            work.get();
            consumer.commitSync();
          }
        } else if (batches) {
          Thread.sleep(500);
          producer.send(invoice);
          if (order.offset() % 10 == 9) {
            producer.flush();
            consumer.commitSync();
          }
        } else if (mistake.equals("does not wait for the response") && !cured) {
          producer.send(invoice);
        } else {
          producer.send(invoice).get();
        }
      }
    }
    worker.submit(worker::shutdown).get();
    if (cured || !batches) {
      producer.flush();
    }
    consumer.commitSync();
    consumer.close();
  }
}

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Ships each order by HTTP, and tries for 150 seconds. Its argument says what it does then: it "skips" the order, or "exits". */
class Ship {
  static final HttpClient HTTP = HttpClient.newHttpClient();

  static boolean ship(String order) throws InterruptedException {
    var request = HttpRequest.newBuilder(URI.create(System.getenv("SHIP_URL"))).timeout(Duration.ofSeconds(10))
        .POST(HttpRequest.BodyPublishers.ofString(order)).build();
    for (long until = System.currentTimeMillis() + 150_000; System.currentTimeMillis() < until; Thread.sleep(3000)) {
      try {
        if (HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() / 100 == 2) {
          return true;
        }
      } catch (IOException e) {
        System.err.println(e);
      }
    }
    return false;
  }

  public static void main(String[] args) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", "localhost:9092", "group.id", "shipping", "auto.offset.reset", "earliest");
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    while (true) {
      for (var order : consumer.poll(Duration.ofSeconds(1))) {
        if (!ship(order.value()) && args[0].equals("exits")) {
          System.exit(1);
        }
      }
    }
  }
}

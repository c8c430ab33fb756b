import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** Writes an invoice for each order. The first argument is the value of processing.guarantee. The second may be "exits". */
public class Invoices {
  public static void main(String[] args) {
    var config = new Properties();
    config.put("application.id", "billing");
    config.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
    config.put("processing.guarantee", args[0]);
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    var builder = new StreamsBuilder();
    builder.<String, String>stream("orders").mapValues(order -> "invoice " + order).to("invoices");
    var streams = new KafkaStreams(builder.build(), config);
    if (args.length > 1) {
      streams.setStateListener((state, before) -> {
        if (state == KafkaStreams.State.PENDING_ERROR) {
          Runtime.getRuntime().halt(1); // exit would wait for close, which can hang
        }
      });
    }
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}

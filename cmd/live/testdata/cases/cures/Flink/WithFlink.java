import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;

/** Writes an invoice for each order. The arguments are a mistake, and "wrong" or "cured". */
public class WithFlink {
  public static void main(String[] args) throws Exception {
    String brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
    boolean cured = args[1].equals("cured");
    Path checkpoints = Files.createDirectories(Path.of(System.getenv("HOPCHECK_DIR"), "checkpoints")).toAbsolutePath();
    Configuration c = new Configuration();
    for (String name : List.of("rest.bind-address", "rest.address", "jobmanager.bind-host", "taskmanager.bind-host", "taskmanager.host")) {
      c.setString(name, "localhost");
    }
    c.setString("io.tmp.dirs", System.getenv("HOPCHECK_DIR"));
    c.setString("execution.checkpointing.dir", checkpoints.toUri().toString());
    c.setString("execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION");
    try (var files = Files.walk(checkpoints)) {
      files.filter(file -> cured && file.endsWith("_metadata")).map(Path::getParent)
          .max(Comparator.comparingLong(last -> Long.parseLong(last.getFileName().toString().replace("chk-", ""))))
          .ifPresent(last -> c.setString("execution.state-recovery.path", last.toUri().toString()));
    }
    var env = StreamExecutionEnvironment.getExecutionEnvironment(c).setParallelism(1).enableCheckpointing(1000);
    KafkaSource<String> orders = KafkaSource.<String>builder().setBootstrapServers(brokers).setTopics("orders").setGroupId("billing")
        .setStartingOffsets(OffsetsInitializer.committedOffsets(OffsetResetStrategy.EARLIEST))
        .setValueOnlyDeserializer(new SimpleStringSchema()).build();
    KafkaSink<String> invoices = KafkaSink.<String>builder().setBootstrapServers(brokers)
        .setRecordSerializer(KafkaRecordSerializationSchema.builder().setTopic("invoices").setValueSerializationSchema(new SimpleStringSchema()).build())
        .setDeliveryGuarantee(cured || args[0].endsWith("in transactions") ? DeliveryGuarantee.EXACTLY_ONCE : DeliveryGuarantee.AT_LEAST_ONCE)
        .setTransactionalIdPrefix("billing").setProperty("transaction.timeout.ms", "600000").build();
    env.fromSource(orders, WatermarkStrategy.noWatermarks(), "orders").uid("orders").sinkTo(invoices).uid("invoices");
    env.execute("billing");
  }
}

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/** Writes an invoice for each order. The arguments are a mistake, and "wrong" or "cured". */
@ImportAutoConfiguration(KafkaAutoConfiguration.class)
class WithSpring {
  static String mistake;
  static boolean cured;

  private final ExecutorService worker = Executors.newSingleThreadExecutor();
  private final KafkaTemplate<String, String> template;

  WithSpring(KafkaTemplate<String, String> template) {
    this.template = template;
  }

  public static void main(String[] args) {
    mistake = args[0];
    cured = args[1].equals("cured");
    SpringApplication.run(WithSpring.class, "--spring.main.web-application-type=none",
        "--spring.kafka.bootstrap-servers=${KAFKA_BOOTSTRAP_SERVERS}",
        "--spring.kafka.producer.acks=" + (mistake.equals("weak acks") && !cured ? "1" : "all"));
  }

  @Bean
  static DefaultErrorHandler errors(KafkaTemplate<?, ?> template) {
    if (cured && mistake.equals("gives up for good")) {
      return new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template));
    }
    boolean insists = cured && mistake.startsWith("gives up");
    return insists ? new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS)) : new DefaultErrorHandler();
  }

  @KafkaListener(topics = "orders", groupId = "billing", properties = "auto.offset.reset=earliest")
  public void bill(String order) throws Exception {
    var work = !mistake.equals("commits first") ? template.send("invoices", order) : worker.submit(() -> {
      Thread.sleep(500);
      return template.send("invoices", order).get();
    });
    if (cured || mistake.equals("weak acks") || mistake.startsWith("gives up")) {
      work.get();
    }
  }
}

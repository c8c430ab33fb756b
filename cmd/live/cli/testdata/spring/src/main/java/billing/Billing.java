package billing;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/** Writes an invoice for each order. With --billing.wait=false it commits before the invoice is written. */
@SpringBootApplication
public class Billing {
  private final KafkaTemplate<String, String> kafka;
  private final boolean wait;

  Billing(KafkaTemplate<String, String> kafka, @Value("${billing.wait:true}") boolean wait) {
    this.kafka = kafka;
    this.wait = wait;
  }

  /** The default handler drops an order after ten tries. */
  @Bean
  DefaultErrorHandler triesForEver() {
    return new DefaultErrorHandler(new FixedBackOff(0, FixedBackOff.UNLIMITED_ATTEMPTS));
  }

  @KafkaListener(topics = "orders")
  void bill(String order) throws Exception {
    var sent = kafka.send("invoices", order);
    if (wait) {
      sent.get();
    }
  }

  public static void main(String[] args) {
    SpringApplication.run(Billing.class, args);
  }
}

package billing;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.time.Instant;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.backoff.FixedBackOff;

/**
 * Saves an invoice for each order. Without --checks=true, it saves a repeated order again. Without --retries=true, it
 * has Spring's default error handler, which skips an order after ten tries.
 */
@SpringBootApplication
public class WithJpa {
    public static void main(String[] args) {
        SpringApplication.run(WithJpa.class, args);
    }

    @Bean
    @ConditionalOnProperty("retries")
    DefaultErrorHandler retryForever() {
        return new DefaultErrorHandler(new FixedBackOff(500, FixedBackOff.UNLIMITED_ATTEMPTS));
    }
}

@Entity
class Invoice {
    @Id @GeneratedValue Long id;
    String purchase;
    Instant created = Instant.now();
}

interface Invoices extends JpaRepository<Invoice, Long> {
    boolean existsByPurchase(String purchase);
}

@Component
class Listener {
    private final Invoices invoices;
    private final boolean checks;

    Listener(Invoices invoices, @Value("${checks:false}") boolean checks) {
        this.invoices = invoices;
        this.checks = checks;
    }

    @KafkaListener(topics = "orders")
    @Transactional
    public void bill(String order) {
        if (checks && invoices.existsByPurchase(order)) {
            return;
        }
        var invoice = new Invoice();
        invoice.purchase = order;
        invoices.save(invoice);
    }
}

package billing;

import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Bug: the listener returns without waiting for KafkaTemplate.send, so the container commits orders
 * whose invoices are still in the producer's buffer.
 */
@SpringBootApplication
public class Billing {
  private static final String DEAD_LETTERS = "orders-dlt";

  record Order(long order, long cents) {}

  record Invoice(long order, long cents) {}

  public static void main(String[] args) {
    SpringApplication.run(Billing.class, args);
  }

  @Bean
  NewTopic deadLetters() {
    return TopicBuilder.name(DEAD_LETTERS).build();
  }

  /** Invalid orders go to the dead-letter topic. Everything else is retried until it succeeds. */
  @Bean
  DefaultErrorHandler errorHandler(KafkaTemplate<String, String> template) {
    var recoverer =
        new DeadLetterPublishingRecoverer(
            template, (record, error) -> new TopicPartition(DEAD_LETTERS, -1));
    var handler =
        new DefaultErrorHandler(recoverer, new FixedBackOff(200, FixedBackOff.UNLIMITED_ATTEMPTS));
    handler.addNotRetryableExceptions(JacksonException.class);
    return handler;
  }

  @Component
  static class OrderListener {
    private final KafkaTemplate<String, String> template;
    private final JsonMapper json;
    private final boolean buggy;

    OrderListener(KafkaTemplate<String, String> template, JsonMapper json, ApplicationArguments args) {
      this.template = template;
      this.json = json;
      this.buggy = args.getNonOptionArgs().contains("buggy");
    }

    @KafkaListener(topics = "orders")
    void bill(ConsumerRecord<String, String> record)
        throws ExecutionException, InterruptedException {
      Order order = record.value() == null ? null : json.readValue(record.value(), Order.class);
      if (order == null) {
        return;
      }
      var invoice = new Invoice(order.order(), order.cents() * 120 / 100);
      var sent = template.send("invoices", record.key(), json.writeValueAsString(invoice));
      if (!buggy) {
        sent.get();
      }
    }
  }
}

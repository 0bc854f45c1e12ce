package tests;

import static org.assertj.core.api.Assertions.assertThat;
import static tests.Runs.run;

import jackdaw.Jackdaw;
import jackdaw.JackdawTest;
import jackdaw.RequestFault;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Listeners that start at the end of the log, and are slow to look up that offset. */
class SpringListenersTest {
  @EnableKafka
  static class Application {
    private final CompletableFuture<String> firstOrder = new CompletableFuture<>();

    @Bean
    CompletableFuture<String> firstOrder() {
      return firstOrder;
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(
        Jackdaw kafka, Environment environment) {
      // A consumer sends this request after its assignment, and before it looks up the end offset.
      kafka.fail(RequestFault.on("OffsetFetch").delay(Duration.ofSeconds(1)));
      Map<String, Object> config = new HashMap<>(kafka.clientProperties());
      if (environment.containsProperty("reset")) {
        config.put("auto.offset.reset", environment.getProperty("reset"));
      }
      var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
      factory.setConsumerFactory(
          new DefaultKafkaConsumerFactory<>(
              config, StringDeserializer::new, StringDeserializer::new));
      return factory;
    }

    @KafkaListener(topics = "orders", groupId = "billing", properties = "${override:}")
    void bill(String order) {
      firstOrder.complete(order);
    }
  }

  @DirtiesContext
  @JackdawTest(topics = "orders")
  @SpringJUnitConfig(Application.class)
  static class LatestByDefault {
    @Test
    void test(Jackdaw kafka, @Autowired CompletableFuture<String> firstOrder) {
      kafka.produce("orders", "first");
      assertThat(firstOrder).succeedsWithin(Runs.TIMEOUT).isEqualTo("first");
    }
  }

  @TestPropertySource(properties = {"reset=earliest", "override=auto.offset.reset=latest"})
  static class LatestInAnnotation extends LatestByDefault {}

  @Test
  void listenerThatStartsAtTheEndSeesTheFirstRecordOfATest() {
    run(LatestByDefault.class).assertPassed(1);
  }

  @Test
  void listenerThatOverridesTheResetPolicySeesTheFirstRecordOfATest() {
    run(LatestInAnnotation.class).assertPassed(1);
  }
}

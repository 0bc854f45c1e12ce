package tests.boot4;

import static org.assertj.core.api.Assertions.assertThat;

import jackdaw.Jackdaw;
import jackdaw.JackdawTest;
import jackdaw.RequestFault;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.core.DefaultShareConsumerFactory;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.listener.ShareKafkaMessageListenerContainer;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@DirtiesContext
@JackdawTest(topics = "orders")
@SpringJUnitConfig(ShareListenerTest.Application.class)
@TestPropertySource(properties = "jackdaw.listener-timeout-ms=60000")
class ShareListenerTest {
  static class Application {
    final BlockingQueue<String> orders = new LinkedBlockingQueue<>();

    @Bean
    MessageListenerContainer container(Jackdaw kafka) {
      // Left alone, a share group starts where the log ends when its first fetch is handled.
      kafka.fail(RequestFault.on("ShareFetch").delay(Duration.ofSeconds(1)));
      var properties = new ContainerProperties("orders");
      properties.setGroupId("packers");
      MessageListener<String, String> listener = order -> orders.add(order.value());
      properties.setMessageListener(listener);
      return new ShareKafkaMessageListenerContainer<>(
          new DefaultShareConsumerFactory<String, String>(
              kafka.clientProperties(), StringDeserializer::new, StringDeserializer::new, true),
          properties);
    }
  }

  @RepeatedTest(3)
  void shareListenerSeesTheFirstRecordOfEachTest(
      Jackdaw kafka,
      RepetitionInfo repetition,
      @Autowired Application application,
      @Autowired MessageListenerContainer container)
      throws InterruptedException {
    String order = "order " + repetition.getCurrentRepetition();
    kafka.produce("orders", order);
    if (!container.isRunning()) {
      container.start();
    }
    assertThat(application.orders.poll(1, TimeUnit.MINUTES)).isEqualTo(order);
    if (repetition.getCurrentRepetition() == 2) {
      // The group has no members during the next rollback.
      container.stop();
    }
  }
}

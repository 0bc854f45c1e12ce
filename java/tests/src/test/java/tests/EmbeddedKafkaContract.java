package tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import org.springframework.test.annotation.DirtiesContext;

/** Subclasses add {@code @EmbeddedKafka}, whose attributes differ between versions. */
@DirtiesContext
@SpringBootTest(
    classes = EmbeddedKafkaContract.Application.class,
    properties = "spring.main.banner-mode=off")
public abstract class EmbeddedKafkaContract {
  @Autowired EmbeddedKafkaBroker broker;
  @Autowired KafkaTemplate<String, String> template;
  @Autowired ConsumerFactory<String, String> consumers;

  @Configuration
  @EnableAutoConfiguration
  static class Application {}

  @Test
  void attributesReachTheCluster() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString()))) {
      assertThat(admin.describeCluster().nodes().get()).hasSize(2);
      ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
      var config = admin.describeConfigs(List.of(topic)).all().get().get(topic);
      assertThat(config.get("retention.ms").value()).isEqualTo("7200000");
    }
    assertThat(template.partitionsFor("orders")).hasSize(3);
  }

  @Test
  void springsHelpersReadFromJackdaw() {
    template.send("orders", "a").join();
    try (var consumer = consumers.createConsumer("readers", null)) {
      broker.consumeFromAnEmbeddedTopic(consumer, "orders");
      assertThat(KafkaTestUtils.getSingleRecord(consumer, "orders").value()).isEqualTo("a");
    }
    assertThat(((EmbeddedKafkaKraftBroker) broker).getCluster().jackdaw().records("orders"))
        .hasSize(1);
  }
}

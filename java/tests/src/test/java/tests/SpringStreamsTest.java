package tests;

import static org.assertj.core.api.Assertions.assertThat;

import jackdaw.Jackdaw;
import jackdaw.JackdawTest;
import jackdaw.RequestFault;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.KStream;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafkaStreams;
import org.springframework.kafka.config.KafkaStreamsConfiguration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@DirtiesContext
@JackdawTest(topics = {"words", "copies"})
@TestPropertySource(properties = "jackdaw.listener-timeout-ms=60000")
@SpringJUnitConfig(SpringStreamsTest.Application.class)
class SpringStreamsTest {
  private static final Set<Uuid> TOPIC_IDS = new HashSet<>();

  @EnableKafkaStreams
  static class Application {
    @Bean
    KafkaStreamsConfiguration defaultKafkaStreamsConfig(Jackdaw kafka) {
      // The group forms after the context has started.
      kafka.fail(RequestFault.on("JoinGroup").delay(Duration.ofSeconds(1)));
      Map<String, Object> config = new HashMap<>(kafka.clientProperties());
      config.put("application.id", "words");
      config.put("state.dir", kafka.home().resolve("streams").toString());
      config.put("default.key.serde", Serdes.StringSerde.class);
      config.put("default.value.serde", Serdes.StringSerde.class);
      return new KafkaStreamsConfiguration(config);
    }

    @Bean
    KStream<String, String> copies(StreamsBuilder builder) {
      KStream<String, String> words = builder.<String, String>stream("words").repartition();
      words.to("copies");
      return words;
    }
  }

  @RepeatedTest(2)
  void internalTopicIsPartOfTheBaseline(Jackdaw kafka) throws Exception {
    try (Admin admin = Admin.create(kafka.clientProperties())) {
      assertThat(admin.listTopics().listings().get())
          .filteredOn(topic -> topic.name().endsWith("-repartition"))
          .singleElement()
          .satisfies(topic -> TOPIC_IDS.add(topic.topicId()));
    }
    assertThat(TOPIC_IDS).hasSize(1);
  }
}

package tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

class EmbeddedBrokerTest {
  private static EmbeddedKafkaKraftBroker start(Map<String, String> properties) {
    EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 1);
    broker.brokerProperties(properties).brokerListProperty("unused").adminTimeout(60);
    broker.brokerProperty("num.io.threads", 2);
    broker.afterPropertiesSet();
    return broker;
  }

  @Test
  void listenerKeepsItsPortUnlessItIsInUse() {
    EmbeddedKafkaKraftBroker first = start(Map.of());
    String address = first.getBrokersAsString();
    Map<String, String> fixed = Map.of("listeners", "PLAINTEXT://" + address, "port", "1");
    EmbeddedKafkaKraftBroker second = start(fixed);
    assertThat(second.getBrokersAsString()).isNotEqualTo(address);
    second.destroy();
    first.destroy();

    EmbeddedKafkaKraftBroker third = start(fixed);
    assertThat(third.getBrokersAsString()).isEqualTo(address);
    third.destroy();
  }

  @Test
  void existingClusterIsIgnored() {
    System.setProperty("jackdaw.existing.cluster", "not an address");
    try {
      EmbeddedKafkaKraftBroker broker = start(Map.of());
      assertThat(broker.getCluster().jackdaw().isExisting()).isFalse();
      broker.destroy();
    } finally {
      System.clearProperty("jackdaw.existing.cluster");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "listeners, SASL_SSL://localhost:0, @JackdawTest(secure = true)",
    "listener.security.protocol.map, EXTERNAL:SSL, only plaintext",
    "listeners, localhost, NAME://host:port",
    "log.retention.ms, long, log.retention.ms"
  })
  void unusablePropertyIsExplained(String name, String value, String message) {
    assertThatThrownBy(() -> start(Map.of(name, value))).rootCause().hasMessageContaining(message);
  }
}

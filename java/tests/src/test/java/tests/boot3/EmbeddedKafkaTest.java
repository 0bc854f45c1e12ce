package tests.boot3;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.context.EmbeddedKafka;
import tests.EmbeddedKafkaContract;
import tests.Runs;

@EmbeddedKafka(
    kraft = true,
    adminTimeout = 60,
    count = 2,
    partitions = 3,
    topics = "orders",
    brokerProperties = "log.retention.ms=7200000")
class EmbeddedKafkaTest extends EmbeddedKafkaContract {
  @EmbeddedKafka(kraft = false)
  static class WithZooKeeper {
    @Test
    void test() {}
  }

  @Test
  void zooKeeperIsRefused() {
    assertThat(Runs.run(WithZooKeeper.class).failures.get(0))
        .rootCause()
        .hasMessageContaining("kraft = true");
  }
}

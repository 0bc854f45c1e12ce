package tests.boot3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaZKBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.kafka.test.core.BrokerAddress;
import tests.EmbeddedKafkaContract;

/** In spring-kafka-test 3.3, {@code kraft} is false by default. */
@EmbeddedKafka(
    adminTimeout = 60,
    count = 2,
    partitions = 3,
    topics = "orders",
    brokerProperties = {"log.retention.ms=7200000", "zookeeper.session.timeout.ms=6000"})
class ZooKeeperBrokerTest extends EmbeddedKafkaContract {
  @Test
  void brokerUsesItsPortRestartsAndFailsOnlyForZooKeeper() throws Exception {
    EmbeddedKafkaZKBroker first = new EmbeddedKafkaZKBroker(1);
    first.brokerListProperty("unused").adminTimeout(60).afterPropertiesSet();
    first.destroy();
    assertThat(System.getProperty("unused")).isNull();
    BrokerAddress address = first.getBrokerAddress(0);

    var broker = new EmbeddedKafkaZKBroker(1, true, "orders").kafkaPorts(address.getPort());
    broker.zkPort(0).brokerListProperty("unused").adminTimeout(60).afterPropertiesSet();
    try {
      assertThat(broker.getBrokersAsString()).isEqualTo("127.0.0.1:" + address.getPort());
      broker.bounce(address);
      assertThatThrownBy(() -> new Socket(address.getHost(), address.getPort()).close())
          .isInstanceOf(ConnectException.class);
      broker.restart(0);
      broker.getKafkaServers().forEach(server -> server.startup());
      broker.addTopics("invoices");
      assertThatThrownBy(broker::getZookeeperConnectionString)
          .hasMessageContaining("without ZooKeeper");
    } finally {
      broker.destroy();
    }
  }
}

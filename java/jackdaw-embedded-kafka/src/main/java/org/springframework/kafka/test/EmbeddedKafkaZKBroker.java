package org.springframework.kafka.test;

import jackdaw.Jackdaw;
import jackdaw.embedded.EmbeddedCluster;
import jackdaw.embedded.VersionCheck;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kafka.server.KafkaServer;
import org.springframework.kafka.test.core.BrokerAddress;
import org.springframework.util.Assert;

/**
 * Replaces the ZooKeeper-based broker of spring-kafka-test 3.3, which is the default there. It
 * keeps that broker's defaults and methods, and fails only in those that need a ZooKeeper.
 */
@SuppressWarnings("checkstyle:AbbreviationAsWordInName")
public class EmbeddedKafkaZKBroker extends EmbeddedKafkaKraftBroker {
  /** The name of a system property that is never set. */
  public static final String SPRING_EMBEDDED_ZOOKEEPER_CONNECT =
      "spring.embedded.zookeeper.connect";

  public static final int DEFAULT_ZK_SESSION_TIMEOUT = 18000;
  public static final int DEFAULT_ZK_CONNECTION_TIMEOUT = DEFAULT_ZK_SESSION_TIMEOUT;

  private static final int DEFAULT_PARTITIONS = 2;

  private int[] ports;
  private String brokerListProperty = "spring.kafka.bootstrap-servers";

  /** Creates brokers without topics. */
  public EmbeddedKafkaZKBroker(int count) {
    this(count, false);
  }

  /** Creates brokers, and topics with two partitions. */
  public EmbeddedKafkaZKBroker(int count, boolean controlledShutdown, String... topics) {
    this(count, controlledShutdown, DEFAULT_PARTITIONS, topics);
  }

  /** Creates brokers and topics. A shutdown is always controlled. */
  @SuppressWarnings("this-escape")
  public EmbeddedKafkaZKBroker(
      int count, boolean controlledShutdown, int partitions, String... topics) {
    super(count, partitions, topics);
    // JUnit 4's rule runs without the launcher that checks this.
    VersionCheck.ensureSupported();
    ports = new int[count];
    super.brokerProperty("offsets.topic.replication.factor", "1");
    super.brokerProperty("default.replication.factor", "" + count);
  }

  /** With Kafka 3.8, the superclass accepts only strings. */
  @Override
  public EmbeddedKafkaBroker brokerProperty(String property, Object value) {
    return super.brokerProperty(property, String.valueOf(value));
  }

  @Override
  public EmbeddedKafkaZKBroker kafkaPorts(int... ports) {
    super.kafkaPorts(ports);
    this.ports = ports.clone();
    brokerProperty(EmbeddedCluster.FIRST_PORT_PROPERTY, ports[0]);
    return this;
  }

  @Override
  public EmbeddedKafkaBroker brokerListProperty(String brokerListProperty) {
    this.brokerListProperty = brokerListProperty;
    return super.brokerListProperty(brokerListProperty);
  }

  @Override
  public void afterPropertiesSet() {
    super.afterPropertiesSet();
    int[] actual = listPorts();
    if (IntStream.range(1, ports.length).anyMatch(i -> ports[i] != 0 && ports[i] != actual[i])) {
      System.getLogger(EmbeddedCluster.class.getName())
          .log(
              Level.WARNING,
              "Using the ports {0} instead of {1}, because fixed ports must be consecutive.",
              Arrays.toString(actual),
              Arrays.toString(ports));
    }
    ports = actual;
  }

  @Override
  public void destroy() {
    if (brokerListProperty != null) {
      System.clearProperty(brokerListProperty);
    }
    System.clearProperty(SPRING_EMBEDDED_KAFKA_BROKERS);
    super.destroy();
  }

  @Override
  public String getBrokersAsString() {
    return Arrays.stream(getBrokerAddresses())
        .map(BrokerAddress::toString)
        .collect(Collectors.joining(","));
  }

  /** Returns the address of the broker with this index, which starts at 0. */
  public BrokerAddress getBrokerAddress(int index) {
    return getBrokerAddresses()[index];
  }

  /** Returns the addresses, also before the start and after the end. */
  public BrokerAddress[] getBrokerAddresses() {
    return Arrays.stream(listPorts())
        .mapToObj(port -> new BrokerAddress(LOOPBACK, port))
        .toArray(BrokerAddress[]::new);
  }

  /** Returns the brokers, which you can shut down and start. */
  public List<KafkaServer> getKafkaServers() {
    return getCluster() == null
        ? List.of()
        : IntStream.range(0, ports.length).mapToObj(this::getKafkaServer).toList();
  }

  /** Returns the broker with this index, which starts at 0. */
  public KafkaServer getKafkaServer(int index) {
    return new KafkaServer(requireCluster(), index + 1);
  }

  /** Shuts down the broker with this address. */
  public void bounce(BrokerAddress address) {
    for (int index = 0; index < ports.length; index++) {
      if (ports[index] == address.getPort()) {
        getKafkaServer(index).shutdown();
      }
    }
  }

  /** Starts the broker with this index again. */
  public void restart(int index) throws Exception {
    getKafkaServer(index).startup();
  }

  /** Has no effect. */
  public EmbeddedKafkaZKBroker zkPort(int port) {
    return this;
  }

  /** Has no effect. */
  public void setZkPort(int port) {}

  /** Has no effect. */
  public EmbeddedKafkaZKBroker zkConnectionTimeout(int timeoutMs) {
    return this;
  }

  /** Has no effect. */
  public EmbeddedKafkaZKBroker zkSessionTimeout(int timeoutMs) {
    return this;
  }

  /** Always fails. */
  public int getZkPort() {
    throw refuse("getZkPort");
  }

  /** Always fails. */
  public String getZookeeperConnectionString() {
    throw refuse("getZookeeperConnectionString");
  }

  /** Always fails. */
  public Object getZookeeper() {
    throw refuse("getZookeeper");
  }

  /** Always fails. */
  public Object getZooKeeperClient() {
    throw refuse("getZooKeeperClient");
  }

  private int[] listPorts() {
    if (getCluster() == null) {
      return ports;
    }
    return requireCluster().brokers().stream()
        .mapToInt(address -> Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)))
        .toArray();
  }

  private Jackdaw requireCluster() {
    Assert.notNull(getCluster(), BROKER_NEEDED);
    return getCluster().jackdaw();
  }

  private static UnsupportedOperationException refuse(String method) {
    return new UnsupportedOperationException(
        method + "() isn't available with jackdaw-embedded-kafka, which runs without ZooKeeper.");
  }
}

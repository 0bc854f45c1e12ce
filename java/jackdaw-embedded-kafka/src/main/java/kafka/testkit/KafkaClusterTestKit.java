package kafka.testkit;

import jackdaw.embedded.EmbeddedCluster;
import java.util.LinkedHashMap;
import java.util.Map;

/** Stands in for Apache Kafka's class of this name, as far as spring-kafka-test 3.3 uses it. */
public final class KafkaClusterTestKit extends EmbeddedCluster {
  private KafkaClusterTestKit(int brokers, Map<String, String> properties) {
    super(brokers, properties);
  }

  /** Collects the broker properties. */
  public static final class Builder {
    private final TestKitNodes nodes;
    private final Map<String, String> properties = new LinkedHashMap<>();

    /** Begins a cluster of these nodes. */
    public Builder(TestKitNodes nodes) {
      this.nodes = nodes;
    }

    /** Sets a broker property, with the signature of Kafka 3.8. */
    public Builder setConfigProp(String key, String value) {
      return setConfigProp(key, (Object) value);
    }

    /** Sets a broker property. */
    public Builder setConfigProp(String key, Object value) {
      properties.put(key, String.valueOf(value).strip());
      return this;
    }

    /** Returns a cluster that hasn't started yet. */
    public KafkaClusterTestKit build() {
      return new KafkaClusterTestKit(nodes.brokers, properties);
    }
  }
}

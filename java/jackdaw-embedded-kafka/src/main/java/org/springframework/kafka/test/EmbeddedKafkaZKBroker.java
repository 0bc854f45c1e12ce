package org.springframework.kafka.test;

/**
 * Hides the ZooKeeper-based broker of spring-kafka-test 3.3, which would otherwise fail with a
 * NoClassDefFoundError.
 */
@SuppressWarnings("checkstyle:AbbreviationAsWordInName")
public final class EmbeddedKafkaZKBroker {
  /** Always fails. */
  public EmbeddedKafkaZKBroker(int count) {
    throw new IllegalStateException(
        "jackdaw-embedded-kafka can't replace the ZooKeeper-based broker of"
            + " spring-kafka-test 3.3. Use @EmbeddedKafka(kraft = true), or select"
            + " spring-kafka-test 4 in your dependency management.");
  }

  /** Always fails. */
  public EmbeddedKafkaZKBroker(int count, boolean controlledShutdown, String... topics) {
    this(count);
  }

  /** Always fails. */
  public EmbeddedKafkaZKBroker(
      int count, boolean controlledShutdown, int partitions, String... topics) {
    this(count);
  }
}

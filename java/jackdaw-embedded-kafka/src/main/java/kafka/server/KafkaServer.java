package kafka.server;

import jackdaw.Jackdaw;

/** Stands in for Apache Kafka's ZooKeeper-based broker, as far as tests stop and start it. */
public final class KafkaServer {
  private final Jackdaw kafka;
  private final int id;

  /** Controls the broker with this ID. */
  public KafkaServer(Jackdaw kafka, int id) {
    this.kafka = kafka;
    this.id = id;
  }

  /** Starts the broker on its previous port. */
  public void startup() {
    kafka.startBroker(id);
  }

  /** Shuts the broker down gracefully. */
  public void shutdown() {
    kafka.stopBroker(id);
  }

  /** Has no effect, because {@link #shutdown} has waited. */
  public void awaitShutdown() {}
}

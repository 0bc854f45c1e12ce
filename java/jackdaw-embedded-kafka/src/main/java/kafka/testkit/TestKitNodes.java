package kafka.testkit;

/** Stands in for Apache Kafka's class of this name, as far as spring-kafka-test 3.3 uses it. */
public final class TestKitNodes {
  final int brokers;

  private TestKitNodes(int brokers) {
    this.brokers = brokers;
  }

  /** Collects the size of the cluster. */
  public static final class Builder {
    private int brokers = 1;

    /** Has no effect, because every Jackdaw broker can also be a controller. */
    public Builder setCombined(boolean combined) {
      return this;
    }

    /** Has no effect, because Jackdaw chooses the controllers. */
    public Builder setNumControllerNodes(int count) {
      return this;
    }

    /** Sets the number of brokers. */
    public Builder setNumBrokerNodes(int count) {
      brokers = count;
      return this;
    }

    /** Returns the nodes. */
    public TestKitNodes build() {
      return new TestKitNodes(brokers);
    }
  }
}

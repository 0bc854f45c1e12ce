package jackdaw.embedded;

import jackdaw.Jackdaw;
import jackdaw.JackdawException;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Properties;

/** The cluster behind Spring's {@code EmbeddedKafkaKraftBroker}. */
public abstract class EmbeddedCluster implements AutoCloseable {
  /** A broker property with the port to use unless {@code listeners} names one. */
  public static final String FIRST_PORT_PROPERTY = "jackdaw.embedded.first.port";

  private static final System.Logger LOGGER = System.getLogger(EmbeddedCluster.class.getName());

  private final int brokers;
  private final BrokerProperties properties;
  private volatile Jackdaw kafka;

  /** Checks the properties, but doesn't start the cluster. */
  protected EmbeddedCluster(int brokers, Map<String, String> properties) {
    this.brokers = brokers;
    this.properties = new BrokerProperties(properties);
  }

  /** Has no effect, because Jackdaw formats its directories when it starts. */
  public void format() {}

  /** Starts the brokers, and returns when they are ready. */
  public void startup() {
    if (System.getenv("JACKDAW_EXISTING_CLUSTER") != null) {
      LOGGER.log(
          Level.WARNING,
          "@EmbeddedKafka ignores JACKDAW_EXISTING_CLUSTER. To run it on Apache Kafka, depend on"
              + " spring-kafka-test instead of jackdaw-embedded-kafka.");
    }
    if (properties.port() != 0) {
      try {
        kafka =
            configure().config("listeners", "PLAINTEXT://127.0.0.1:" + properties.port()).start();
        return;
      } catch (JackdawException e) {
        // Apache Kafka ignores the port, so suites that repeat it in several cached contexts pass.
        if (!e.getMessage().contains("in use")) {
          throw e;
        }
        LOGGER.log(
            Level.WARNING,
            "Using a free port instead of {0}. {1}",
            "" + properties.port(),
            e.getMessage());
      }
    }
    kafka = configure().start();
  }

  private Jackdaw.Builder configure() {
    Jackdaw.Builder builder = Jackdaw.builder().ignoreExistingCluster().brokers(brokers);
    properties.settings().forEach(builder::config);
    return builder;
  }

  /** Has no effect, because {@link #startup} has waited. */
  public void waitForReadyBrokers() {}

  /** Returns the addresses with the host name that Apache Kafka's test kit uses. */
  public String bootstrapServers() {
    return jackdaw().bootstrapServers().replace("127.0.0.1:", "localhost:");
  }

  /** Returns the settings that a client needs to connect. */
  public Properties clientProperties() {
    Properties client = new Properties();
    client.setProperty("bootstrap.servers", bootstrapServers());
    return client;
  }

  /** Returns the cluster, so that a test can stop brokers or inject faults. */
  public Jackdaw jackdaw() {
    if (kafka == null) {
      throw new IllegalStateException("The embedded cluster hasn't started");
    }
    return kafka;
  }

  @Override
  public void close() {
    if (kafka != null) {
      kafka.close();
    }
  }
}

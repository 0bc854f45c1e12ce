package jackdaw.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Explains a spring-kafka-test that is too old, which would fail with a NoClassDefFoundError. It is
 * also a listener, because the launcher of old Surefire versions never calls {@link
 * ClassPathCheck}.
 */
public final class VersionCheck implements TestExecutionListener {
  private static final String BROKER =
      "/org/springframework/kafka/test/EmbeddedKafkaKraftBroker.class";

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    ensureSupported();
  }

  /** Throws unless spring-kafka-test has version 3.3 or later. */
  public static void ensureSupported() {
    if (!isSupported()) {
      throw new IllegalStateException(
          "jackdaw-embedded-kafka requires Spring Boot 3.4 or later (spring-kafka-test 3.3 or"
              + " later). Upgrade, or use spring-kafka-test itself, or switch to @JackdawTest.");
    }
  }

  /**
   * The jar's manifest has no version. Before 3.1 there is no KRaft broker, and before 3.3 it uses
   * a class of Apache Kafka's server.
   */
  private static boolean isSupported() {
    try (InputStream broker = VersionCheck.class.getResourceAsStream(BROKER)) {
      if (broker == null) {
        return false;
      }
      String code = new String(broker.readAllBytes(), ISO_8859_1);
      return !(code.contains("kafka/testkit/") && code.contains("kafka/server/KafkaConfig"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

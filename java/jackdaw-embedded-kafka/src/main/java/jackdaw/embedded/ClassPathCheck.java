package jackdaw.embedded;

import java.util.List;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Stops a test run in which Apache Kafka's broker would silently run instead of Jackdaw. */
public final class ClassPathCheck implements LauncherSessionListener {
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    VersionCheck.ensureSupported();
    for (String location : List.of("org.apache.kafka.common.test", "kafka.testkit")) {
      if (!isReplaced(location + ".KafkaClusterTestKit")) {
        throw new IllegalStateException(
            "Apache Kafka's embedded broker comes before jackdaw-embedded-kafka on the class path."
                + " Remove spring-kafka-test and spring-boot-starter-kafka-test from your"
                + " dependencies, or declare jackdaw-embedded-kafka before them.");
      }
    }
  }

  private static boolean isReplaced(String className) {
    try {
      Class<?> kit = Class.forName(className, false, ClassPathCheck.class.getClassLoader());
      return EmbeddedCluster.class.isAssignableFrom(kit);
    } catch (ClassNotFoundException | LinkageError e) {
      return false;
    }
  }
}

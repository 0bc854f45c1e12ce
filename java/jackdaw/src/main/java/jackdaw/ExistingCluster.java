package jackdaw;

import org.opentest4j.TestAbortedException;

/** The variable that points tests at a running cluster, such as Apache Kafka. */
final class ExistingCluster {
  static final String VARIABLE = "JACKDAW_EXISTING_CLUSTER";

  /** The error code of commands that only work on Jackdaw's own clusters. */
  static final String ERROR_CODE = "EXISTING_CLUSTER";

  private ExistingCluster() {}

  /** Returns the bootstrap servers from the system property or environment variable, or null. */
  static String findAddress() {
    String address = System.getProperty("jackdaw.existing.cluster", System.getenv(VARIABLE));
    return address == null || address.isBlank() ? null : address.strip();
  }

  /** Returns an exception that makes JUnit skip the test, or a plain one without JUnit. */
  static RuntimeException skip(String reason) {
    String message = VARIABLE + " is set: " + reason;
    try {
      return Aborted.create(message);
    } catch (NoClassDefFoundError e) {
      return new JackdawException(message, ERROR_CODE, null);
    }
  }

  /** A separate class, so that opentest4j is optional. */
  private static final class Aborted {
    static RuntimeException create(String message) {
      return new TestAbortedException(message);
    }
  }
}

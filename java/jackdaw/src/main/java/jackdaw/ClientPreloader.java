package jackdaw;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Loads Kafka's Java client in the background while the first cluster starts. The client needs more
 * than 1,000 classes for its first request, and loading them takes longer than the start.
 */
final class ClientPreloader {
  private static final String PACKAGE = "org.apache.kafka.";

  /** What a producer's constructor needs. Consumers and admin clients share most of it. */
  private static final List<String> CLIENT_CLASSES =
      List.of(
          "clients.producer.KafkaProducer",
          "common.metrics.Metrics",
          "common.telemetry.internals.ClientTelemetryReporter",
          "common.telemetry.internals.ClientTelemetryProvider",
          "common.network.ChannelBuilders",
          "clients.producer.internals.TransactionManager",
          "clients.producer.internals.Sender",
          "common.record.internal.MemoryRecordsBuilder");

  /** What a client's network thread needs for its first exchange, in that order. */
  private static final List<String> NETWORK_CLASSES =
      List.of(
          "clients.NetworkClient",
          "common.network.Selector",
          "common.requests.AbstractRequest",
          "common.requests.AbstractResponse");

  /** The value of {@code LoggerFactory.SUCCESSFUL_INITIALIZATION} in SLF4J 1.7 and 2. */
  private static final int LOGGING_READY = 3;

  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private ClientPreloader() {}

  static void startOnce() {
    // Type and its subclasses initialize each other, which could deadlock two threads.
    if (!STARTED.getAndSet(true) && load("common.protocol.types.Type", true)) {
      ClusterProcess.startDaemon("jackdaw-preload-network", ClientPreloader::loadNetwork);
      ClusterProcess.startDaemon("jackdaw-preload-client", ClientPreloader::loadClient);
    }
  }

  private static void loadNetwork() {
    load("common.protocol.ApiKeys", true);
    for (String name : NETWORK_CLASSES) {
      load(name, false);
    }
  }

  private static void loadClient() {
    if (isLoggingReady()) {
      load("clients.producer.ProducerConfig", true);
      // Every client registers its metrics there.
      ManagementFactory.getPlatformMBeanServer();
    }
    for (String name : CLIENT_CLASSES) {
      load(name, false);
    }
    // This class generates a lambda for each error code, but also has a logger.
    load("common.protocol.Errors", isLoggingReady());
  }

  private static boolean load(String name, boolean initializes) {
    try {
      // Reflection makes the JVM verify the class, which loads most of the classes that it uses.
      findClass(PACKAGE + name, initializes).getDeclaredConstructors();
      return true;
    } catch (ClassNotFoundException | LinkageError e) {
      // The project has no client, or gets this error when it uses the client.
      return false;
    }
  }

  /** The preloader must not initialize the project's logging, which may not be configured yet. */
  private static boolean isLoggingReady() {
    try {
      Field state =
          findClass("org.slf4j.LoggerFactory", false).getDeclaredField("INITIALIZATION_STATE");
      return state.trySetAccessible() && state.getInt(null) == LOGGING_READY;
    } catch (ReflectiveOperationException | LinkageError e) {
      return false;
    }
  }

  private static Class<?> findClass(String name, boolean initializes)
      throws ClassNotFoundException {
    return Class.forName(name, initializes, Thread.currentThread().getContextClassLoader());
  }
}

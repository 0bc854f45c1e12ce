package jackdaw;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Loads Kafka's Java client in the background while the first cluster starts. The client needs more
 * than 1,000 classes for its first request, and loading them takes longer than the start.
 *
 * <p>No client is created, and nothing is logged or sent. Classes are named as in Kafka 4.4, and
 * those that another version lacks are skipped.
 */
final class ClientPreloader {
  private static final String PACKAGE = "org.apache.kafka.";

  /** Starting points for finding the producer's classes, most of which other clients also use. */
  private static final List<String> CLIENT_ROOTS =
      List.of(
          "clients.producer.KafkaProducer",
          "common.telemetry.internals.ClientTelemetryReporter",
          "shaded.io.opentelemetry.proto.resource.v1.Resource$Builder",
          "clients.NetworkClient",
          "common.network.Selector",
          "common.network.PlaintextChannelBuilder",
          "clients.producer.internals.ProducerBatch");

  private static final List<String> NETWORK_CLASSES =
      List.of(
          "java.net.InetAddress",
          "java.net.StandardSocketOptions",
          "jdk.net.ExtendedSocketOptions",
          "sun.nio.ch.EPollSelectorProvider",
          "sun.nio.ch.EPollSelectorImpl",
          "sun.nio.ch.SelectionKeyImpl",
          "sun.nio.ch.SocketChannelImpl",
          "sun.nio.ch.SocketAdaptor",
          "sun.nio.ch.SocketOptionRegistry",
          "sun.nio.ch.Net",
          "sun.nio.ch.IOVecWrapper");

  /** The value of {@code LoggerFactory.SUCCESSFUL_INITIALIZATION} in SLF4J 1.7 and 2. */
  private static final int LOGGING_READY = 3;

  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private ClientPreloader() {}

  static void startOnce() {
    // Type and its subclasses initialize each other, which could deadlock two threads.
    if (STARTED.getAndSet(true) || load("common.protocol.types.Type", true) == null) {
      return;
    }
    startThread("apis", ClientPreloader::loadApis);
    startThread("messages", ClientPreloader::loadMessages);
    startThread("config", ClientPreloader::loadConfig);
    startThread("client", ClientPreloader::loadClient);
    startThread("jdk", ClientPreloader::loadJdk);
  }

  private static void startThread(String name, Runnable work) {
    Thread thread = new Thread(work, "jackdaw-preload-" + name);
    thread.setDaemon(true);
    // Preloading is optional, but Awaitility fails a test on any thread's uncaught exception.
    thread.setUncaughtExceptionHandler((failed, ignored) -> {});
    thread.start();
  }

  private static void loadApis() {
    load("common.protocol.ApiKeys", true);
    load("common.requests.AbstractRequest", false);
    load("common.requests.AbstractResponse", false);
  }

  /**
   * ApiKeys initializes the messages of every API in order, which is the longest sequence of the
   * client's startup. This thread works through them from the other end.
   */
  private static void loadMessages() {
    Class<?> types = load("common.message.ApiMessageType", false);
    Field[] fields = types == null ? new Field[0] : types.getFields();
    for (int i = fields.length - 1; i >= 0; i--) {
      if (fields[i].isEnumConstant()) {
        String prefix = "common.message." + toPascalCase(fields[i].getName());
        load(prefix + "RequestData", true);
        load(prefix + "ResponseData", true);
      }
    }
  }

  private static String toPascalCase(String constant) {
    StringBuilder name = new StringBuilder();
    for (String word : constant.split("_")) {
      name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return name.toString();
  }

  /** These classes create loggers, so they are only initialized once logging is set up. */
  private static void loadConfig() {
    load("clients.producer.ProducerConfig", isLoggingReady());
    load("common.protocol.Errors", isLoggingReady());
  }

  /** Follows fields and nested classes, without initializing anything. */
  private static void loadClient() {
    Queue<Class<?>> queue = new ArrayDeque<>();
    for (String name : CLIENT_ROOTS) {
      Class<?> root = load(name, false);
      if (root != null) {
        queue.add(root);
      }
    }
    Set<Class<?>> visited = new HashSet<>();
    for (Class<?> type = queue.poll(); type != null; type = queue.poll()) {
      if (type.getName().startsWith(PACKAGE) && visited.add(type)) {
        queue.addAll(loadParts(type));
      }
    }
  }

  private static List<Class<?>> loadParts(Class<?> type) {
    List<Class<?>> parts = new ArrayList<>();
    try {
      for (Field field : type.getDeclaredFields()) {
        parts.add(field.getType());
      }
      // The client uses few of Protocol Buffers' many nested classes.
      if (!type.getName().startsWith(PACKAGE + "shaded.")) {
        Collections.addAll(parts, type.getDeclaredClasses());
      }
    } catch (LinkageError expected) {
      // The class needs an optional dependency.
    }
    return parts;
  }

  /** Every client registers its metrics with JMX, and uses non-blocking sockets. */
  private static void loadJdk() {
    if (isLoggingReady()) {
      ManagementFactory.getPlatformMBeanServer();
    }
    for (String name : NETWORK_CLASSES) {
      try {
        // Initializing them would read system properties that a test may still set.
        loadParts(findClass(name, false));
      } catch (ClassNotFoundException expected) {
        // The class belongs to another platform.
      }
    }
  }

  /** Returns null if the project lacks the class, or would get an error when it uses the class. */
  private static Class<?> load(String name, boolean initializes) {
    try {
      Class<?> type = findClass(PACKAGE + name, initializes);
      if (!initializes) {
        // Reflection makes the JVM verify the class, which loads most of the classes that it uses.
        type.getDeclaredConstructors();
      }
      return type;
    } catch (ClassNotFoundException | LinkageError e) {
      return null;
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

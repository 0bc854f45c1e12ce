package jackdaw;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Loads the protocol classes of Kafka's Java client while the first cluster starts. The client
 * needs these 800 classes for its first request, and loading them takes longer than the start.
 */
final class ClientPreloader implements Runnable {
  private static final String PACKAGE = "org.apache.kafka.common.protocol.";
  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private ClientPreloader() {}

  static void startOnce() {
    // Type and its subclasses initialize each other, which could deadlock two threads.
    if (!STARTED.getAndSet(true) && initialize("types.Type")) {
      Thread thread = new Thread(new ClientPreloader(), "jackdaw-preloader");
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** None of these classes has a logger, so the project's logging isn't initialized early. */
  @Override
  public void run() {
    initialize("ApiKeys");
  }

  private static boolean initialize(String name) {
    try {
      Class.forName(PACKAGE.concat(name), true, Thread.currentThread().getContextClassLoader());
      return true;
    } catch (ClassNotFoundException | LinkageError e) {
      // The project has no client, or gets this error when it uses the client.
      return false;
    }
  }
}

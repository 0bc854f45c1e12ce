package jackdaw;

import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;

/** A cluster that tests use one after the other, each starting from the same baseline. */
final class SharedCluster implements AutoCloseable {
  /** The clients of the application under test, which stay connected between tests. */
  interface Clients {
    Clients NONE = isRolledBack -> false;

    /** Returns whether the clients include share consumers. */
    boolean awaitReady(boolean isRolledBack);
  }

  /** All tests on an existing cluster share its topics, so they all take turns. */
  private static final ReentrantLock EXISTING_CLUSTER_TURN = new ReentrantLock();

  final JackdawTest options;
  final Jackdaw kafka;

  private final ReentrantLock turn;
  private boolean hasBaseline;
  private volatile boolean pristine = true;

  SharedCluster(JackdawTest options) {
    this(options, Jackdaw.builder());
  }

  /** Adds the options to the settings that the builder already has. */
  SharedCluster(JackdawTest options, Jackdaw.Builder builder) {
    this.options = options;
    kafka = configure(options, builder).start();
    kafka.managed = true;
    turn = kafka.isExisting() ? EXISTING_CLUSTER_TURN : new ReentrantLock();
  }

  private static Jackdaw.Builder configure(JackdawTest options, Jackdaw.Builder builder) {
    builder.brokers(options.brokers()).port(options.port()).registryPort(options.registryPort());
    for (String name : options.topics()) {
      Topic topic = Topic.named(name);
      topic = options.partitions() == -1 ? topic : topic.partitions(options.partitions());
      builder.topics(options.replicas() == -1 ? topic : topic.replicas(options.replicas()));
    }
    for (String setting : options.config()) {
      String[] parts = setting.split("=", 2);
      if (parts.length != 2) {
        throw new JackdawException(
            "@JackdawTest expects config entries as name=value, not \"" + setting + "\"");
      }
      builder.config(parts[0].strip(), parts[1].strip());
    }
    if (!options.apply().isEmpty()) {
      builder.apply(Path.of(options.apply()));
    }
    return options.secure() ? builder.secure() : builder;
  }

  /** Whether the baseline is still the initial one, so that other classes can use the cluster. */
  boolean isPristine() {
    return pristine;
  }

  /**
   * Waits for the previous test to end, and restores the baseline. Doing so now instead of after
   * that test also removes the records that its clients sent late.
   *
   * @param replaceable whether the cluster can be discarded if the test takes its own checkpoint
   */
  void beginTurn(Clients clients, boolean replaceable) {
    turn.lock();
    try {
      if (!hasBaseline) {
        boolean hasShareConsumers = clients.awaitReady(false);
        hideEarlierRecords();
        saveBaseline();
        if (hasShareConsumers && !kafka.isExisting()) {
          // A share group gets its start offsets at its first fetch, which no client can observe.
          // Either reset sets them for all the topics that its members subscribe to.
          reset();
          saveBaseline();
        }
      } else if (kafka.isExisting()) {
        clients.awaitReady(false);
        hideEarlierRecords();
      } else {
        // The clients may need a topic that the previous test has deleted.
        reset();
        clients.awaitReady(options.reset() == Reset.ROLLBACK);
      }
      kafka.awaitedTopic = null;
      kafka.beforeCheckpoint = replaceable ? () -> pristine = false : this::refuseCheckpoint;
    } catch (RuntimeException | Error e) {
      turn.unlock();
      throw e;
    }
  }

  /** Makes the current state the baseline. The caller must have the turn. */
  void keepChanges() {
    pristine = false;
    saveBaseline();
  }

  /** Ends the test's faults, so that clients can shut down and the next test can start. */
  void endTurn() {
    boolean interrupted = Thread.interrupted();
    try {
      kafka.call("recover");
    } catch (JackdawException e) {
      // The test closed or broke the cluster. It is replaced, or else the next test reports why.
      pristine = false;
    } finally {
      turn.unlock();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void reset() {
    if (options.reset() == Reset.REVERT) {
      kafka.revert();
    } else {
      kafka.rollback();
    }
  }

  private void hideEarlierRecords() {
    if (kafka.isExisting()) {
      kafka.call("hideRecords");
    }
  }

  private void saveBaseline() {
    kafka.call(kafka.isExisting() ? "keepRecords" : "checkpoint");
    hasBaseline = true;
  }

  private void refuseCheckpoint() {
    throw new JackdawException(
        "checkpoint() would replace the state that the other tests on this cluster start from."
            + " Move the setup to a @BeforeAll method, or use a cluster from Jackdaw.start().");
  }

  @Override
  public void close() {
    kafka.close();
  }
}

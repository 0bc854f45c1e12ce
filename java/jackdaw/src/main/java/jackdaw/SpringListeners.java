package jackdaw;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.common.TopicPartition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.kafka.listener.ListenerContainerRegistry;
import org.springframework.kafka.listener.MessageListenerContainer;

/**
 * Waits until the consumers of Spring Kafka's listeners have a position in all their partitions, so
 * that they don't miss the first records of a test, and so that the baseline includes the topics
 * that they create.
 */
final class SpringListeners {
  static final String TIMEOUT_PROPERTY = "jackdaw.listener-timeout-ms";

  private static final long DEFAULT_TIMEOUT_MS = 10_000;
  private static final long POLL_MS = 5;

  /** A listener may have no partitions for a good reason. It delays only one test. */
  private static final Set<MessageListenerContainer> TIMED_OUT = newWeakSet();

  /** The containers whose positions are hidden, and that we have warned about. */
  private static final Set<MessageListenerContainer> REPORTED = newWeakSet();

  private SpringListeners() {}

  /** Returns whether any of the listeners belongs to a share group. */
  static boolean awaitReady(ApplicationContext application, Jackdaw kafka, boolean isRolledBack) {
    Set<MessageListenerContainer> containers = findContainers(application);
    long timeoutMs = findTimeoutMs(application);
    long deadline = System.nanoTime() + Duration.ofMillis(timeoutMs).toNanos();
    try (LazyAdmin admin = new LazyAdmin(kafka, deadline)) {
      ConsumerGroups groups = new ConsumerGroups(admin);
      Map<MessageListenerContainer, String> waiting = awaitPositions(containers, groups, deadline);
      if (isRolledBack) {
        rewind(containers, admin);
        // A consumer may have found its position out of range first, and be resetting it.
        waiting = awaitPositions(containers, groups, deadline);
      }
      TIMED_OUT.addAll(waiting.keySet());
      waiting.forEach(
          (container, reason) ->
              warn(
                  container,
                  ("it isn't ready after " + timeoutMs + " ms, because " + reason)
                      + (". To wait longer, set " + TIMEOUT_PROPERTY + ".")));
    } catch (InterruptedException e) {
      throw JackdawException.interrupted(e);
    }
    return containers.stream()
        .anyMatch(container -> container.isRunning() && SpringConsumer.isShare(container));
  }

  static long findTimeoutMs(ApplicationContext application) {
    return application
        .getEnvironment()
        .getProperty(TIMEOUT_PROPERTY, Long.class, DEFAULT_TIMEOUT_MS);
  }

  /** Returns the containers that aren't ready at the deadline. */
  private static Map<MessageListenerContainer, String> awaitPositions(
      Set<MessageListenerContainer> containers, ConsumerGroups groups, long deadline)
      throws InterruptedException {
    Map<MessageListenerContainer, String> waiting = findWaiting(containers, groups);
    while (!waiting.isEmpty() && System.nanoTime() - deadline < 0) {
      Thread.sleep(POLL_MS);
      waiting = findWaiting(containers, groups);
    }
    return waiting;
  }

  /**
   * A consumer notices a rollback by the leader epoch of its position. A position that comes from a
   * seek or from one of Spring's commits has none, and would skip the next test's records.
   */
  private static void rewind(Set<MessageListenerContainer> containers, LazyAdmin admin)
      throws InterruptedException {
    for (MessageListenerContainer container : containers) {
      if (!container.isRunning() || SpringConsumer.isShare(container)) {
        continue;
      }
      try {
        List<SpringConsumer> consumers = SpringConsumer.list(container);
        for (SpringConsumer consumer : consumers == null ? List.<SpringConsumer>of() : consumers) {
          Set<TopicPartition> partitions = consumer.listPartitionsWithoutEpoch();
          if (!partitions.isEmpty() && admin.fetchClusterId().equals(consumer.findClusterId())) {
            admin.fetchEndOffsets(partitions).forEach(consumer::rewindTo);
          }
        }
      } catch (ExecutionException | TimeoutException | LinkageError e) {
        // The wait warns about listeners that are stuck or of an unknown version.
      }
    }
  }

  private static Set<MessageListenerContainer> findContainers(ApplicationContext application) {
    List<Object> found = new ArrayList<>();
    for (var context = application; context != null; context = context.getParent()) {
      for (var registry :
          context.getBeansOfType(ListenerContainerRegistry.class, false, false).values()) {
        found.addAll(registry.getListenerContainers());
      }
      for (Object bean : context.getBeansOfType(SmartLifecycle.class, false, false).values()) {
        if (bean instanceof MessageListenerContainer) {
          found.add(bean);
        } else {
          // Beans such as ReplyingKafkaTemplate start a container that isn't a bean itself.
          found.addAll(Internals.readFields(bean, MessageListenerContainer.class));
        }
      }
    }
    Set<MessageListenerContainer> containers = new HashSet<>();
    found.forEach(bean -> containers.add((MessageListenerContainer) Internals.unwrap(bean)));
    return containers;
  }

  /** Returns the containers that aren't ready, each with the reason. */
  private static Map<MessageListenerContainer, String> findWaiting(
      Set<MessageListenerContainer> containers, ConsumerGroups groups) throws InterruptedException {
    List<MessageListenerContainer> running = new ArrayList<>(containers);
    running.removeIf(container -> !container.isRunning() || TIMED_OUT.contains(container));
    Map<MessageListenerContainer, String> waiting = new HashMap<>();
    try {
      checkPositions(running, groups, waiting);
    } catch (LinkageError e) {
      // This version of the client has different internals.
      running.forEach(container -> checkAssignment(container, waiting));
    }
    return waiting;
  }

  private static void checkPositions(
      List<MessageListenerContainer> containers,
      ConsumerGroups groups,
      Map<MessageListenerContainer, String> waiting)
      throws InterruptedException {
    Map<String, List<SpringConsumer>> membersByGroup = new HashMap<>();
    for (MessageListenerContainer container : containers) {
      List<SpringConsumer> consumers = SpringConsumer.list(container);
      if (consumers == null) {
        checkAssignment(container, waiting);
        continue;
      }
      for (SpringConsumer consumer : consumers) {
        if (consumer.groupId() != null) {
          membersByGroup.computeIfAbsent(consumer.groupId(), id -> new ArrayList<>()).add(consumer);
        } else if (consumer.listPartitions().isEmpty()) {
          waiting.put(container, SpringConsumer.NO_PARTITIONS);
        } else if (!SpringConsumer.isShare(container) && !consumer.isPositioned()) {
          waiting.put(container, SpringConsumer.NO_POSITION);
        }
      }
    }
    for (List<SpringConsumer> members : membersByGroup.values()) {
      String reason = groups.findObstacle(members);
      if (reason != null) {
        members.forEach(member -> waiting.put(member.owner(), reason));
      }
    }
  }

  /** The fallback for containers whose positions are hidden. */
  private static void checkAssignment(
      MessageListenerContainer container, Map<MessageListenerContainer, String> waiting) {
    if (REPORTED.add(container)) {
      warn(
          container,
          "Jackdaw can't read the positions of its consumers. Make them start at the earliest"
              + " offset.");
    }
    try {
      if (!SpringConsumer.isShare(container)
          && SpringConsumer.copyAssignment(container).isEmpty()) {
        waiting.put(container, SpringConsumer.NO_PARTITIONS);
      }
    } catch (UnsupportedOperationException e) {
      // The container doesn't report its assignment, so there is nothing to wait for.
    }
  }

  private static void warn(MessageListenerContainer container, String reason) {
    String name;
    try {
      name = container.getListenerId() + " (group " + container.getGroupId() + ")";
    } catch (UnsupportedOperationException e) {
      name = container.toString();
    }
    LogFactory.getLog(SpringListeners.class)
        .warn("The Kafka listener " + name + " may miss the test's records: " + reason);
  }

  private static Set<MessageListenerContainer> newWeakSet() {
    return Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
  }
}

package jackdaw;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.consumer.internals.SubscriptionState;
import org.apache.kafka.clients.consumer.internals.SubscriptionState.FetchPosition;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.TopicPartition;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.MessageListenerContainer;

/**
 * Inspects and rewinds one consumer of a listener container from the test's thread.
 *
 * <p>{@code Consumer.position} may only be called on the consumer's own thread, and the broker
 * never learns a position that isn't committed or fetched from. So this uses the client's {@link
 * SubscriptionState}, which is internal but thread-safe, and the same for all group protocols.
 *
 * @param owner the container that the application knows
 * @param container the owner, or the child of a concurrent one
 * @param loop Spring's object that polls the consumer
 */
record SpringConsumer(
    MessageListenerContainer owner,
    MessageListenerContainer container,
    Object loop,
    SubscriptionState state,
    Metadata metadata) {
  static final String NO_PARTITIONS = "it has no partitions (check that its topics exist)";
  static final String NO_POSITION = "it is still looking up its offsets or retrying a record";

  /** While the consumer's thread is in one of these, a seek may still replace its positions. */
  private static final Set<String> SEEKING_METHODS =
      Set.of(
          "onPartitionsAssigned",
          "initPartitionsIfNeeded",
          "processSeeks",
          "invokeErrorHandler",
          "invokeBatchErrorHandler");

  /** Limits the search through decorators, such as those of tracing libraries. */
  private static final int MAX_WRAPPERS = 8;

  /** Returns null if the container or its client is of an unknown kind. */
  static List<SpringConsumer> list(MessageListenerContainer owner) {
    List<SpringConsumer> consumers = new ArrayList<>();
    if (owner instanceof ConcurrentMessageListenerContainer<?, ?> concurrent) {
      for (MessageListenerContainer child : concurrent.getContainers()) {
        if (child.isRunning()) {
          consumers.add(observe(owner, child, Internals.readField(child, "listenerConsumer")));
        }
      }
    } else if (isShare(owner) && Internals.readField(owner, "consumers") instanceof List<?> all) {
      Arrays.stream(all.toArray()).forEach(loop -> consumers.add(observe(owner, owner, loop)));
    } else {
      consumers.add(observe(owner, owner, Internals.readField(owner, "listenerConsumer")));
    }
    return consumers.contains(null) ? null : consumers;
  }

  /** Share containers are newer than the Spring Kafka that this is compiled against. */
  static boolean isShare(MessageListenerContainer container) {
    for (Class<?> type = container.getClass(); type != null; type = type.getSuperclass()) {
      if (type.getSimpleName().equals("AbstractShareKafkaMessageListenerContainer")) {
        return true;
      }
    }
    return false;
  }

  /** Returns the partitions for which the container's rebalance listener has been called. */
  static Set<TopicPartition> copyAssignment(MessageListenerContainer container) {
    try {
      Collection<TopicPartition> partitions = container.getAssignedPartitions();
      return partitions == null ? Set.of() : new HashSet<>(partitions);
    } catch (ConcurrentModificationException e) {
      // The consumer's thread is changing the assignment.
      return copyAssignment(container);
    }
  }

  private static SpringConsumer observe(
      MessageListenerContainer owner, MessageListenerContainer container, Object loop) {
    Object client = Internals.readField(loop, "consumer");
    for (int depth = 0; client != null && depth < MAX_WRAPPERS; depth++) {
      client = Internals.unwrap(client);
      if (Internals.readField(client, "subscriptions") instanceof SubscriptionState state
          && Internals.readField(client, "metadata") instanceof Metadata metadata) {
        return new SpringConsumer(owner, container, loop, state, metadata);
      }
      client = Internals.readField(client, "delegate");
    }
    return null;
  }

  /** Returns null unless the consumer gets its partitions from a consumer group. */
  String groupId() {
    return isShare(owner) || !state.hasAutoAssignedPartitions() ? null : container.getGroupId();
  }

  String clientId() {
    return container.metrics().keySet().stream().findAny().orElse("");
  }

  Set<String> listTopics() {
    return new HashSet<>(state.subscription());
  }

  Set<TopicPartition> listPartitions() {
    return state.assignedPartitions();
  }

  String findClusterId() {
    return metadata.fetch().clusterResource().clusterId();
  }

  /** Whether its topics exist, and no partition of them is left for another consumer. */
  boolean ownsAllPartitions() {
    Cluster cluster = metadata.fetch();
    Set<TopicPartition> owned = listPartitions();
    for (String topic : listTopics()) {
      Integer count = cluster.partitionCountForTopic(topic);
      if (count == null || count != owned.stream().filter(at -> at.topic().equals(topic)).count()) {
        return false;
      }
    }
    return true;
  }

  /** Leaves out positions at offset 0, which are valid in any log. */
  Set<TopicPartition> listPartitionsWithoutEpoch() {
    synchronized (state) {
      Set<TopicPartition> partitions = new HashSet<>(state.assignedPartitions());
      partitions.removeIf(
          partition -> {
            FetchPosition position = state.position(partition);
            return !Optional.empty().equals(Internals.readField(position, "offsetEpoch"))
                || position.offset == 0;
          });
      return partitions;
    }
  }

  /** Moves a position back if it is past this offset. */
  void rewindTo(TopicPartition partition, long offset) {
    // The consumer's thread locks the metadata before the state, so the reverse could deadlock.
    var end = new FetchPosition(offset, Optional.empty(), metadata.currentLeader(partition));
    synchronized (state) {
      FetchPosition position = state.isAssigned(partition) ? state.position(partition) : null;
      if (position != null && position.offset > offset) {
        state.seekUnvalidated(partition, end);
      }
    }
  }

  /** Whether each assigned partition has a position, and no seek is about to replace it. */
  boolean isPositioned() {
    // The first check shows that the callbacks have begun, and the second one sees their seeks.
    return hasPositions() && !isSeeking() && hasPositions();
  }

  private boolean hasPositions() {
    if (Internals.readField(loop, "seeks") instanceof Collection<?> seeks && !seeks.isEmpty()) {
      return false;
    }
    Set<TopicPartition> announced = copyAssignment(container);
    synchronized (state) {
      // A position that awaits validation after a leader change still counts.
      return announced.equals(state.assignedPartitions())
          && announced.stream().allMatch(partition -> state.position(partition) != null);
    }
  }

  private boolean isSeeking() {
    return Internals.readField(loop, "consumerThread") instanceof Thread thread
        && Arrays.stream(thread.getStackTrace())
            .anyMatch(frame -> SEEKING_METHODS.contains(frame.getMethodName()));
  }
}

package jackdaw;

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
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Decides whether the application's members of a consumer group are ready. Positions aren't enough
 * while a rebalance is due, because a partition's next owner may start at the end of the log again.
 * Only the coordinator knows whether one is.
 */
final class ConsumerGroups {
  private static final String REBALANCING = "its group is still rebalancing";

  /** The last assignment that the coordinator confirmed, by consumer. Later tests needn't ask. */
  private static final Map<Object, Assignment> CONFIRMED =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** A member keeps its partitions for a while after another one has left. */
  private record Assignment(Set<TopicPartition> partitions, int memberCount) {
    static Assignment of(SpringConsumer member, List<SpringConsumer> members) {
      return new Assignment(member.listPartitions(), members.size());
    }
  }

  private record Member(String clientId, Set<TopicPartition> partitions) {}

  private final LazyAdmin admin;

  ConsumerGroups(LazyAdmin admin) {
    this.admin = admin;
  }

  /** Returns why these members of one group aren't ready, or null if they are. */
  String findObstacle(List<SpringConsumer> members) throws InterruptedException {
    if (members.stream().allMatch(member -> member.listPartitions().isEmpty())) {
      return SpringConsumer.NO_PARTITIONS;
    }
    if (!members.stream().allMatch(SpringConsumer::isPositioned)) {
      return SpringConsumer.NO_POSITION;
    }
    // The usual case of a single consumer doesn't have to pay for an admin client.
    if ((members.size() == 1 && members.get(0).ownsAllPartitions()) || isConfirmed(members)) {
      return null;
    }
    Map<Object, Assignment> assignments = new HashMap<>();
    members.forEach(member -> assignments.put(member.state(), Assignment.of(member, members)));
    if (isRebalancing(members)) {
      return REBALANCING;
    }
    // A rebalance may have ended since the first check.
    if (!members.stream().allMatch(SpringConsumer::isPositioned)) {
      return SpringConsumer.NO_POSITION;
    }
    CONFIRMED.putAll(assignments);
    return null;
  }

  private static boolean isConfirmed(List<SpringConsumer> members) {
    return members.stream()
        .allMatch(member -> Assignment.of(member, members).equals(CONFIRMED.get(member.state())));
  }

  private boolean isRebalancing(List<SpringConsumer> members) throws InterruptedException {
    String groupId = members.get(0).groupId();
    try {
      ConsumerGroupDescription group =
          admin.await(
              admin.get().describeConsumerGroups(List.of(groupId)).describedGroups().get(groupId));
      // The members have partitions, so an empty group means that they use a different cluster.
      return !group.members().isEmpty()
          && !(group.state().toString().equals("Stable")
              && agrees(group, members)
              && coversTopics(group, members));
    } catch (TimeoutException e) {
      return true;
    } catch (ExecutionException | KafkaException e) {
      // The group is on a different cluster, or we aren't authorized to describe it.
      return false;
    }
  }

  /** Whether each consumer has joined, and has received the partitions that it was assigned. */
  private static boolean agrees(ConsumerGroupDescription group, List<SpringConsumer> members) {
    List<Member> unmatched = new ArrayList<>();
    for (MemberDescription member : group.members()) {
      unmatched.add(new Member(member.clientId(), member.assignment().topicPartitions()));
    }
    return members.stream()
        .allMatch(
            member -> unmatched.remove(new Member(member.clientId(), member.listPartitions())));
  }

  /**
   * A stable group has partitions without an owner between the two rounds of a cooperative
   * rebalance, and until it notices a new topic.
   */
  private boolean coversTopics(ConsumerGroupDescription group, List<SpringConsumer> members)
      throws InterruptedException, ExecutionException, TimeoutException {
    Set<TopicPartition> owned = new HashSet<>();
    group.members().forEach(member -> owned.addAll(member.assignment().topicPartitions()));
    Set<String> topics = new HashSet<>();
    members.forEach(member -> topics.addAll(member.listTopics()));
    for (var description : admin.get().describeTopics(topics).topicNameValues().values()) {
      try {
        TopicDescription topic = admin.await(description);
        if (!topic.partitions().stream()
            .allMatch(info -> owned.contains(new TopicPartition(topic.name(), info.partition())))) {
          return false;
        }
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
          throw e;
        }
      }
    }
    return true;
  }
}

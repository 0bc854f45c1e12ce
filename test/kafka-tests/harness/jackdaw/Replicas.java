package jackdaw;

import java.util.Optional;
import kafka.cluster.Partition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.server.HostedPartition;
import org.apache.kafka.storage.internals.log.LogManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/** Stands in for ReplicaManager. */
record Replicas(Node node) {
    private static final long CHECKPOINT_WAIT_MS_MAX = 10_000;

    Object metadataCache() {
        return node.metadata.createCache();
    }

    Object logManager() {
        return StandIns.create(LogManager.class, new Logs(node));
    }

    Option<UnifiedLog> getLog(TopicPartition partition) {
        return OptionConverters.toScala(new Logs(node).getLog(partition));
    }

    Object localLog(TopicPartition partition) {
        return getLog(partition);
    }

    Object localLogOrException(TopicPartition partition) {
        return getLog(partition).get();
    }

    Option<Partition> onlinePartition(TopicPartition partition) {
        if (!node.roles.contains("broker")) return Option.empty();
        return getLog(partition)
                .map(log -> StandIns.create(Partition.class, new Replica(node, partition, log)));
    }

    Object getPartition(TopicPartition partition) {
        var online = onlinePartition(partition);
        return online.isEmpty()
                ? new HostedPartition.None<Partition>()
                : new HostedPartition.Online<>(online.get());
    }

    /** No request asks for a checkpoint, so this waits for the next regular one. */
    void checkpointHighWatermarks() throws InterruptedException {
        long intervalMs = node.config.replicaHighWatermarkCheckpointIntervalMs();
        if (intervalMs > CHECKPOINT_WAIT_MS_MAX)
            throw new CannotApply("ReplicaManager.checkpointHighWatermarks");
        Thread.sleep(intervalMs * 3 / 2);
    }

    /** Stands in for Partition. */
    private record Replica(Node node, TopicPartition partition, UnifiedLog localLog) {
        Object log() {
            return Option.apply(localLog);
        }

        Object localLogOrException() {
            return localLog;
        }

        boolean isLeader() {
            return node.roles.contains("broker")
                    && findState()
                            .filter(state -> state.leader() == node.config.nodeId())
                            .isPresent();
        }

        int getLeaderEpoch() {
            return findState().orElseThrow().leaderEpoch();
        }

        Object inSyncReplicaIds() {
            return CollectionConverters.asScala(findState().orElseThrow().isr()).toSet();
        }

        Object leaderIdIfLocal() {
            return Option.apply(isLeader() ? node.config.nodeId() : null);
        }

        Object leaderReplicaIdOpt() {
            return Option.apply(findState().orElseThrow().leader());
        }

        Object leaderLogIfLocal() {
            return Option.apply(isLeader() ? localLog : null);
        }

        private Optional<LeaderAndIsr> findState() {
            return node.metadata
                    .createCache()
                    .getLeaderAndIsr(partition.topic(), partition.partition());
        }
    }
}

package jackdaw;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.controller.ResultOrError;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.FileRawSnapshotReader;
import org.apache.kafka.snapshot.SnapshotPath;
import org.apache.kafka.snapshot.Snapshots;

/** Stands in for Controller, and for KafkaRaftManager with its client and its log. */
record Quorum(Node node) {
    boolean isActive() throws IOException {
        return node.roles.contains("controller") && leaderAndEpoch().isLeader(node.config.nodeId());
    }

    Object waitForReadyBrokers(int count) throws InterruptedException {
        while (countUnfencedBrokers() < count) Thread.sleep(Node.POLL_MS);
        return completedFuture(null);
    }

    private long countUnfencedBrokers() {
        return node.metadata.getImage().cluster().brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .count();
    }

    Object findAllTopicIds(Object context) {
        return completedFuture(new HashMap<>(node.metadata.createCache().topicNamesToIds()));
    }

    Object findTopicIds(Object context, Collection<String> names) {
        var cache = node.metadata.createCache();
        return completedFuture(
                names.stream()
                        .collect(
                                Collectors.toMap(
                                        name -> name,
                                        name -> ResultOrError.of(cache.getTopicId(name)))));
    }

    Object incrementalAlterConfigs(
            Object context,
            Map<ConfigResource, Map<String, Map.Entry<AlterConfigOp.OpType, String>>> changes,
            boolean validateOnly,
            boolean isForwarded) {
        var operations = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        changes.forEach(
                (resource, configs) ->
                        operations.put(
                                resource,
                                configs.entrySet().stream()
                                        .map(
                                                config ->
                                                        new AlterConfigOp(
                                                                new ConfigEntry(
                                                                        config.getKey(),
                                                                        config.getValue()
                                                                                .getValue()),
                                                                config.getValue().getKey()))
                                        .toList()));
        IncrementalAlterConfigsResponseData response =
                node.send(
                        new IncrementalAlterConfigsRequest.Builder(
                                changes.keySet(), operations, validateOnly));
        return completedFuture(IncrementalAlterConfigsResponse.fromResponseData(response));
    }

    Object client() {
        return StandIns.create(KafkaRaftClient.class, this);
    }

    LeaderAndEpoch leaderAndEpoch() throws IOException {
        return node.metadata.readLeader();
    }

    Object raftLog() {
        return StandIns.create(RaftLog.class, this);
    }

    Object endOffset() {
        return new LogOffsetMetadata(node.metadata.getImage().offset() + 1);
    }

    Optional<OffsetAndEpoch> latestSnapshotId() throws IOException {
        try (var files = Files.list(node.metadata.getDirectory())) {
            return files.flatMap(file -> Snapshots.parse(file).stream())
                    .filter(
                            snapshot ->
                                    !snapshot.partial()
                                            && !snapshot.deleted()
                                            && snapshot.snapshotId().offset() > 0)
                    .map(SnapshotPath::snapshotId)
                    .max(Comparator.naturalOrder());
        }
    }

    Object latestSnapshot() throws IOException {
        return latestSnapshotId()
                .map(id -> FileRawSnapshotReader.open(node.metadata.getDirectory(), id));
    }
}

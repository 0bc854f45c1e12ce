package jackdaw;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.metadata.BeginTransactionRecord;
import org.apache.kafka.common.metadata.EndTransactionRecord;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.server.common.KRaftVersion;

/**
 * What a node knows. Kafka's own classes read it from the metadata log that Jackdaw has written.
 */
final class Metadata {
    private static final int SERVED_CHECKS_MAX = 50;

    private final Node node;
    private MetadataImage image = MetadataImage.EMPTY;
    private long readBytes;

    /** Whether the image has changes that the broker may not have applied yet. */
    private boolean isAhead;

    private long uncleanElections;

    Metadata(Node node) {
        this.node = node;
    }

    Path getDirectory() {
        return Path.of(node.config.metadataLogDir(), "__cluster_metadata-0");
    }

    KRaftMetadataCache createCache() {
        var cache =
                new KRaftMetadataCache(node.config.nodeId(), () -> KRaftVersion.KRAFT_VERSION_0);
        cache.setImage(getImage());
        return cache;
    }

    /** A record is on disk a moment before the broker applies it, so this waits for the broker. */
    synchronized MetadataImage getImage() {
        peekImage();
        for (int checks = 0;
                isAhead && node.roles.contains("broker") && checks < SERVED_CHECKS_MAX;
                checks++) {
            Utils.sleep(Node.POLL_MS);
            peekImage();
            isAhead = !isServed();
        }
        isAhead = false;
        return image;
    }

    synchronized MetadataImage peekImage() {
        try {
            Path log = getDirectory().resolve("0".repeat(20) + ".log");
            if (!Files.exists(log) || Files.size(log) == readBytes) return image;
            var records = MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(log)));
            readBytes = records.validBytes();
            replay(records.batches());
            return image;
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    synchronized long countUncleanElections() {
        peekImage();
        return uncleanElections;
    }

    LeaderAndEpoch readLeader() throws IOException {
        String state = Files.readString(getDirectory().resolve("quorum-state"));
        int leaderId = parseField(state, "leaderId");
        return new LeaderAndEpoch(
                leaderId < 0 ? OptionalInt.empty() : OptionalInt.of(leaderId),
                parseField(state, "leaderEpoch"));
    }

    private static int parseField(String json, String name) {
        var found =
                Pattern.compile("\"" + name + "\":(-?\\d+)").matcher(json).results().findFirst();
        return Integer.parseInt(found.orElseThrow().group(1));
    }

    private void replay(Iterable<? extends RecordBatch> batches) {
        var delta = new MetadataDelta.Builder().setImage(image).build();
        long offset = image.offset();
        for (var batch : batches) {
            if (batch.lastOffset() <= offset) continue;
            offset = batch.lastOffset();
            if (batch.isControlBatch()) continue;
            for (var record : batch) {
                ApiMessage message =
                        MetadataRecordSerde.INSTANCE
                                .read(new ByteBufferAccessor(record.value()), record.valueSize())
                                .message();
                if (message instanceof BeginTransactionRecord
                        || message instanceof EndTransactionRecord
                        || message instanceof NoOpRecord) continue;
                if (isUncleanElection(message)) uncleanElections++;
                delta.replay(message);
                isAhead = true;
            }
        }
        image = delta.apply(new MetadataProvenance(offset, 0, 0, true));
    }

    private static boolean isUncleanElection(ApiMessage message) {
        return message instanceof PartitionChangeRecord change
                && change.leaderRecoveryState() == LeaderRecoveryState.RECOVERING.value();
    }

    /** Whether the broker's Metadata response has the topics and leader epochs of the image. */
    private boolean isServed() {
        MetadataResponseData response;
        try {
            response = node.send(MetadataRequest.Builder.allTopics());
        } catch (Exception stoppedOrRefused) {
            return true;
        }
        boolean hasAuthorizer = !node.config.getString("authorizer.class.name").isEmpty();
        if (hasAuthorizer && response.topics().isEmpty()) return true;
        return response.topics().size() == image.topics().topicsByName().size()
                && response.topics().stream().allMatch(this::isCurrent);
    }

    private boolean isCurrent(MetadataResponseData.MetadataResponseTopic topic) {
        TopicImage known = image.topics().getTopic(topic.name());
        return known != null
                && known.partitions().size() == topic.partitions().size()
                && topic.partitions().stream()
                        .allMatch(
                                partition ->
                                        partition.leaderEpoch()
                                                == known.partitions()
                                                        .get(partition.partitionIndex())
                                                        .leaderEpoch);
    }
}

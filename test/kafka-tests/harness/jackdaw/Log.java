package jackdaw;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.storage.internals.checkpoint.PartitionMetadataFile;
import org.apache.kafka.storage.internals.log.FetchDataInfo;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.OffsetResultHolder;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;

/** Stands in for UnifiedLog. It reads the partition's files, and changes it through requests. */
record Log(Node node, TopicPartition partition, File dir) {
    /** Followers serve consumers from version 11 on, and topics have names up to version 12. */
    private static final short FETCH_VERSION = 12;

    private static final short LIST_OFFSETS_VERSION = 7;
    private static final int TIMEOUT_MS = 30_000;

    Object parentDir() {
        return dir.getParent();
    }

    Object config() {
        var defaults = node.settings.refresh(node.config).extractLogConfigMap();
        return LogConfig.fromProps(
                defaults, node.metadata.createCache().topicConfig(partition.topic()));
    }

    Object partitionMetadataFile() {
        return Optional.of(new PartitionMetadataFile(PartitionMetadataFile.newFile(dir), null));
    }

    long logStartOffset() {
        return listOffset(ListOffsetsRequest.EARLIEST_TIMESTAMP).offset();
    }

    long logEndOffset() {
        return listOffset(ListOffsetsRequest.LATEST_TIMESTAMP).offset();
    }

    long highWatermark() {
        var wanted =
                new FetchRequest.PartitionData(
                        Uuid.ZERO_UUID, logEndOffset(), -1, 1, Optional.empty());
        FetchResponseData response =
                node.send(
                        FetchRequest.Builder.forConsumer(
                                FETCH_VERSION, 0, 0, Map.of(partition, wanted)));
        return response.responses().get(0).partitions().get(0).highWatermark();
    }

    Object fetchOffsetByTimestamp(long timestamp, Object remoteReader) {
        var found = listOffset(timestamp);
        var result =
                new FileRecords.TimestampAndOffset(
                        found.timestamp(), found.offset(), Optional.of(found.leaderEpoch()));
        return new OffsetResultHolder(Optional.of(result).filter(unused -> found.offset() >= 0));
    }

    List<LogSegment> logSegments() {
        return Arrays.stream(dir.listFiles())
                .filter(file -> file.getName().endsWith(".log"))
                .sorted()
                .map(file -> StandIns.create(LogSegment.class, new Segment(file)))
                .toList();
    }

    Object producerStateManager() {
        return StandIns.create(ProducerStateManager.class, this);
    }

    Map<Long, ProducerStateEntry> activeProducers() {
        var topic =
                new DescribeProducersRequestData.TopicRequest()
                        .setName(partition.topic())
                        .setPartitionIndexes(List.of(partition.partition()));
        var request = new DescribeProducersRequestData();
        request.topics().add(topic);
        DescribeProducersResponseData response =
                node.send(new DescribeProducersRequest.Builder(request));
        return response.topics().get(0).partitions().get(0).activeProducers().stream()
                .map(
                        producer ->
                                new ProducerStateEntry(
                                        producer.producerId(),
                                        (short) producer.producerEpoch(),
                                        producer.coordinatorEpoch(),
                                        producer.lastTimestamp(),
                                        OptionalLong.empty()))
                .collect(Collectors.toMap(ProducerStateEntry::producerId, entry -> entry));
    }

    /** Returns null, because no test that applies reads the result. */
    Object appendAsLeader(MemoryRecords records, int leaderEpoch) {
        var data =
                new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition.partition())
                        .setRecords(records);
        var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(partition.topic())
                                .setTopicId(
                                        node.metadata.createCache().getTopicId(partition.topic()))
                                .setPartitionData(List.of(data)));
        ProduceResponseData response = node.send(ProduceRequest.builder(request));
        Errors.forCode(
                        response.responses()
                                .iterator()
                                .next()
                                .partitionResponses()
                                .get(0)
                                .errorCode())
                .maybeThrow();
        return null;
    }

    boolean maybeIncrementLogStartOffset(long offset, Object reason) {
        var wanted =
                new DeleteRecordsRequestData.DeleteRecordsPartition()
                        .setPartitionIndex(partition.partition())
                        .setOffset(offset);
        var topic =
                new DeleteRecordsRequestData.DeleteRecordsTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(wanted));
        node.send(
                new DeleteRecordsRequest.Builder(
                        new DeleteRecordsRequestData()
                                .setTopics(List.of(topic))
                                .setTimeoutMs(TIMEOUT_MS)));
        return logStartOffset() == offset;
    }

    /** The broker does this and the next two by itself. */
    void flush(boolean forceFlushActiveSegment) {}

    long updateHighWatermark(long offset) {
        return highWatermark();
    }

    int deleteOldSegments() {
        return 0;
    }

    /** No request rolls a log, so this adds an empty segment while the broker is down. */
    Object roll() throws Exception {
        long endOffset = logEndOffset();
        // Tests roll a log to have it compacted.
        node.settings.setDefault("log.cleaner.backoff.ms", "100");
        node.restart(
                node.roles, () -> Files.createFile(LogFileUtils.logFile(dir, endOffset).toPath()));
        return null;
    }

    /**
     * Asks as a debugging client, which followers answer too, and which sees uncommitted records.
     */
    private ListOffsetsResponseData.ListOffsetsPartitionResponse listOffset(long timestamp) {
        var wanted =
                new ListOffsetsRequestData.ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(timestamp);
        var topic =
                new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(wanted));
        ListOffsetsResponseData response =
                node.send(
                        ListOffsetsRequest.Builder.forReplica(
                                        LIST_OFFSETS_VERSION,
                                        ListOffsetsRequest.DEBUGGING_REPLICA_ID)
                                .setTargetTimes(List.of(topic)));
        return response.topics().get(0).partitions().get(0);
    }

    /** Stands in for LogSegment. */
    private record Segment(File file) {
        int size() {
            return (int) file.length();
        }

        FileRecords log() throws IOException {
            return FileRecords.open(file, false);
        }

        FetchDataInfo read(long offset, int maxBytes) throws IOException {
            FileRecords records = log();
            var start = records.searchForOffsetFromPosition(offset, 0);
            if (start == null) return null;
            return new FetchDataInfo(
                    new LogOffsetMetadata(start.offset), records.slice(start.position, maxBytes));
        }
    }
}

package jackdaw;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import kafka.utils.TestUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.test.AdminUtils;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.util.ServerTestUtils;
import org.apache.kafka.storage.internals.log.LogManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Option;
import scala.collection.Seq;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * Methods that the previous release's tests call, in terms of their successors. For an instance
 * method, the first parameter is the instance. See {@link Relink}.
 */
public final class MovedMethods {
    public static Option<UnifiedLog> getLog(
            LogManager logs, TopicPartition partition, boolean isFuture) {
        return OptionConverters.toScala(logs.getLog(partition, isFuture));
    }

    public static Seq<File> liveLogDirs(LogManager logs) {
        return CollectionConverters.asScala(logs.liveLogDirs()).toSeq();
    }

    public static Properties groupMetadataTopicConfigs(GroupCoordinator coordinator) {
        return Utils.mkProperties(coordinator.groupMetadataTopicConfigs());
    }

    public static int waitUntilLeaderIsElectedOrChangedWithAdmin(
            ClusterInstance cluster, Admin admin, String topic, int partition, long timeoutMs)
            throws InterruptedException {
        return AdminUtils.fetchOrWaitForLeader(admin, topic, partition, timeoutMs);
    }

    public static void clearYammerMetrics() {
        ServerTestUtils.clearYammerMetrics();
    }

    public static ProducerRecord<byte[], byte[]> producerRecordWithExpectedTransactionStatus(
            String topic, Integer partition, String key, String value, boolean willBeCommitted) {
        return TestUtils.producerRecordWithExpectedTransactionStatus(
                topic,
                partition,
                key.getBytes(StandardCharsets.UTF_8),
                value.getBytes(StandardCharsets.UTF_8),
                willBeCommitted);
    }
}

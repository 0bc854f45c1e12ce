package jackdaw;

import java.io.File;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.storage.internals.checkpoint.OffsetCheckpointFile;
import org.apache.kafka.storage.internals.log.LogCleaner;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** Stands in for LogManager and its cleaner. */
record Logs(Node node) {
    Object liveLogDirs() {
        return CollectionConverters.asScala(node.config.logDirs().stream().map(File::new).toList());
    }

    Object producerStateManagerConfig() {
        var config = new TransactionLogConfig(node.settings.refresh(node.config));
        return new ProducerStateManagerConfig(
                config.producerIdExpirationMs(), config.transactionPartitionVerificationEnable());
    }

    Object currentDefaultConfig() {
        return new LogConfig(node.settings.refresh(node.config).extractLogConfigMap());
    }

    Option<UnifiedLog> getLog(TopicPartition partition, boolean isFuture) {
        File directory = isFuture ? null : findDirectory(partition);
        return Option.apply(directory)
                .map(found -> StandIns.create(UnifiedLog.class, new Log(node, partition, found)));
    }

    Object getOrCreateLog(
            TopicPartition partition,
            boolean isNew,
            boolean isFuture,
            Object topicId,
            Object directoryId) {
        return getLog(partition, isFuture).get();
    }

    Object cleaner() {
        return StandIns.create(LogCleaner.class, this);
    }

    boolean awaitCleaned(TopicPartition partition, long offset, long timeoutMs) throws Exception {
        var file = new File(findDirectory(partition).getParent(), "cleaner-offset-checkpoint");
        long deadline = System.currentTimeMillis() + timeoutMs;
        while (!file.exists()
                || new OffsetCheckpointFile(file, null).read().getOrDefault(partition, -1L)
                        < offset) {
            if (System.currentTimeMillis() > deadline) return false;
            Thread.sleep(Node.POLL_MS);
        }
        return true;
    }

    private File findDirectory(TopicPartition partition) {
        return node.config.logDirs().stream()
                .map(root -> new File(root, partition.toString()).getAbsoluteFile())
                .filter(File::exists)
                .findFirst()
                .orElse(null);
    }
}

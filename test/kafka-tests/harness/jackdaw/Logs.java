package jackdaw;

import java.io.File;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.storage.internals.checkpoint.OffsetCheckpointFile;
import org.apache.kafka.storage.internals.log.LogCleaner;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/** Stands in for LogManager and its cleaner. */
record Logs(Node node) {
    Object liveLogDirs() {
        return node.config.logDirs().stream().map(File::new).toList();
    }

    Object producerStateManagerConfig() {
        var config = new TransactionLogConfig(node.settings.refresh(node.config));
        return new ProducerStateManagerConfig(
                config.producerIdExpirationMs(), config.transactionPartitionVerificationEnable());
    }

    Object currentDefaultConfig() {
        return new LogConfig(node.settings.refresh(node.config).extractLogConfigMap());
    }

    Optional<UnifiedLog> getLog(TopicPartition partition) {
        return getLog(partition, false);
    }

    Optional<UnifiedLog> getLog(TopicPartition partition, boolean isFuture) {
        File directory = isFuture ? null : findDirectory(partition);
        return Optional.ofNullable(directory)
                .map(found -> StandIns.create(UnifiedLog.class, new Log(node, partition, found)));
    }

    Object getOrCreateLog(TopicPartition partition, Object topicId) {
        return getLog(partition).get();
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

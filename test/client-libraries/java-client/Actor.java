import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A consumer that behaves as its options say. See test/situations/README.md. */
public class Actor {
    public static void main(String[] args) throws Exception {
        Map<String, String> options = new HashMap<>();
        Map<String, Object> config = new HashMap<>();
        for (int i = 1; i < args.length; i++) {
            String[] pair = args[i].split("=", 2);
            if (pair[0].contains(".")) config.put(pair[0], pair[1]);
            else options.put(pair[0], pair[1]);
        }
        String commit = options.getOrDefault("commit", "auto");
        String topic = options.get("topic");
        long hangAt = Long.parseLong(options.getOrDefault("hangAt", "-1"));
        long retryAt = Long.parseLong(options.getOrDefault("retryAt", "-1"));
        long workMs = Long.parseLong(options.getOrDefault("workMs", "0"));
        config.put("bootstrap.servers", args[0]);
        config.put("group.id", options.get("group"));
        config.put("enable.auto.commit", commit.equals("auto"));
        var bytes = new ByteArrayDeserializer();
        try (var consumer = new KafkaConsumer<>(config, bytes, bytes)) {
            if (options.containsKey("assign")) consumer.assign(List.of(new TopicPartition(topic, 0)));
            else consumer.subscribe(List.of(topic));
            boolean hasStarted = false;
            while (true) {
                // On a busy machine, a JVM can take many seconds to join.
                if (!hasStarted && (options.containsKey("assign") || consumer.groupMetadata().generationId() > 0)) {
                    System.out.println("started");
                    hasStarted = true;
                }
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    var partition = new TopicPartition(record.topic(), record.partition());
                    if (record.offset() == hangAt) Thread.sleep(3_600_000);
                    if (record.offset() == retryAt) {
                        // As Spring Kafka's error handler does.
                        consumer.seek(partition, retryAt);
                        Thread.sleep(1000);
                        break;
                    }
                    Thread.sleep(workMs);
                    if (!commit.equals("each")) continue;
                    try {
                        consumer.commitSync(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)));
                    } catch (CommitFailedException error) {
                        break;
                    }
                }
            }
        }
    }
}

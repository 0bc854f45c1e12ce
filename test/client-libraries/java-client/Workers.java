import java.time.Duration;
import java.util.*;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Three share consumers, one for each way to acknowledge. The name of the way is also the group.
 *
 * Arguments: BOOTSTRAP TOPIC. Prints "got GROUP PARTITION-OFFSET VALUE COUNT" for each delivery, and "confirmed GROUP
 * PARTITION-OFFSET" when the broker has stored an acknowledgement. The workers keep a record with the value "hold" until
 * a line comes on stdin, and leave when stdin ends.
 */
public class Workers {
    static final CountDownLatch mayGoOn = new CountDownLatch(1);
    static volatile boolean stopped = false;

    public static void main(String[] args) throws Exception {
        List<Thread> threads = new ArrayList<>();
        for (String way : List.of("poll", "commit", "explicit")) {
            Thread thread = new Thread(() -> {
                try {
                    work(args[0], args[1], way);
                } catch (Exception error) {
                    error.printStackTrace();
                    Runtime.getRuntime().halt(1);
                }
            });
            thread.start();
            threads.add(thread);
        }
        while (System.in.read() >= 0) mayGoOn.countDown();
        stopped = true;
        mayGoOn.countDown();
        for (Thread thread : threads) thread.join();
    }

    static void work(String bootstrap, String topic, String way) throws InterruptedException {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", bootstrap);
        properties.put("group.id", way);
        properties.put("share.acknowledgement.mode", way.equals("explicit") ? "explicit" : "implicit");
        properties.put("fetch.max.wait.ms", "100");
        properties.put("key.deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
        properties.put("value.deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
        try (KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(properties)) {
            consumer.setAcknowledgementCommitCallback((offsets, error) -> {
                if (error != null) return;
                offsets.forEach((at, each) -> {
                    for (long offset : each) System.out.println("confirmed " + way + " " + at.partition() + "-" + offset);
                });
            });
            consumer.subscribe(List.of(topic));
            while (!stopped) {
                try {
                    handle(consumer, way);
                } catch (RetriableException error) {
                    System.err.println(way + ": " + error);
                }
            }
        }
    }

    static void handle(KafkaShareConsumer<String, String> consumer, String way) throws InterruptedException {
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(100));
        for (ConsumerRecord<String, String> record : records) {
            int count = record.deliveryCount().orElseThrow();
            String place = record.partition() + "-" + record.offset();
            System.out.println("got " + way + " " + place + " " + record.value() + " " + count);
            if (record.value().equals("hold")) mayGoOn.await();
            if (way.equals("explicit")) consumer.acknowledge(record, verdict(record.value(), count));
        }
        if (records.isEmpty()) return;
        if (way.equals("commit")) consumer.commitSync();
        if (way.equals("explicit")) consumer.commitAsync();
    }

    static AcknowledgeType verdict(String value, int count) {
        if (value.equals("reject")) return AcknowledgeType.REJECT;
        boolean isReleased = value.equals("poison") || value.equals("retry") && count == 1;
        return isReleased ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
    }
}

import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes a record every 10 ms, as test/client-libraries/README.md says. */
public class Writer {
    static final CountDownLatch stopping = new CountDownLatch(1);
    static final CountDownLatch closed = new CountDownLatch(1);

    public static void main(String[] args) throws InterruptedException {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", args[0]);
        properties.put("key.serializer", "org.apache.kafka.common.serialization.StringSerializer");
        properties.put("value.serializer", "org.apache.kafka.common.serialization.StringSerializer");
        Runtime.getRuntime().addShutdownHook(new Thread(Writer::stop));
        Thread input = new Thread(Writer::stopAtEndOfStdin);
        input.setDaemon(true);
        input.start();
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(properties)) {
            long due = System.nanoTime();
            for (long sequence = 0; !stopping.await(due - System.nanoTime(), TimeUnit.NANOSECONDS); sequence++) {
                send(producer, args[1], sequence);
                due += 10_000_000;
            }
        } finally {
            closed.countDown();
        }
    }

    static void send(KafkaProducer<String, String> producer, String topic, long sequence) {
        producer.send(new ProducerRecord<>(topic, Long.toString(sequence)), (metadata, error) -> {
            if (error != null) System.out.println("failed " + sequence + " " + error);
            else System.out.println("acked " + metadata.partition() + " " + metadata.offset() + " " + sequence);
        });
    }

    static void stopAtEndOfStdin() {
        try {
            System.in.transferTo(java.io.OutputStream.nullOutputStream());
        } catch (java.io.IOException error) {
            // A broken stdin has ended too.
        }
        stopping.countDown();
    }

    /** On SIGTERM the JVM ends when this hook returns. */
    static void stop() {
        stopping.countDown();
        try {
            closed.await();
            // Stopped as it should be: not 143.
            Runtime.getRuntime().halt(0);
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
        }
    }
}

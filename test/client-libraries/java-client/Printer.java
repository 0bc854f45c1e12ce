import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** BOOTSTRAP TOPIC GROUP PROTOCOL: prints each value, with the library's default settings. */
public class Printer {
  public static void main(String[] args) {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", args[0]);
    properties.put("group.id", args[2]);
    properties.put("group.protocol", args[3]);
    String mode = System.getenv().getOrDefault("PRINTER", "");
    properties.put("auto.offset.reset", mode.equals("latest") ? "latest" : "earliest");
    if (mode.equals("static")) {
      properties.put("group.instance.id", "printer");
    }
    var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(args[1]));
    var isStopping = new AtomicBoolean();
    var closed = new CompletableFuture<Void>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      isStopping.set(true);
      closed.join();
    }));
    try (consumer) {
      while (!isStopping.get()) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println(record.value()));
      }
    } finally {
      closed.complete(null);
    }
  }
}

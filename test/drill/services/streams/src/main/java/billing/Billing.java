package billing;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/** Bug: with at_least_once, the default, a crash before the next commit bills orders twice. */
public class Billing {
  private static final ObjectMapper JSON = new ObjectMapper();

  public static void main(String[] args) throws InterruptedException {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
    Properties config = new Properties();
    config.put(StreamsConfig.APPLICATION_ID_CONFIG, "billing");
    config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
    config.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 500);
    config.put(
        StreamsConfig.PROCESSING_GUARANTEE_CONFIG,
        args[0].equals("buggy") ? StreamsConfig.AT_LEAST_ONCE : StreamsConfig.EXACTLY_ONCE_V2);

    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("orders", Consumed.with(Serdes.String(), Serdes.String()))
        .flatMapValues(value -> bill(value))
        .to("invoices", Produced.with(Serdes.String(), Serdes.String()));

    KafkaStreams streams = new KafkaStreams(builder.build(), config);
    CountDownLatch failed = new CountDownLatch(1);
    streams.setStateListener(
        (state, previous) -> {
          if (state == KafkaStreams.State.ERROR) {
            failed.countDown();
          }
        });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(Duration.ofSeconds(20))));
    streams.start();
    // After a fatal error, the supervisor restarts the service from the committed offsets.
    failed.await();
    System.exit(1);
  }

  /** Returns no invoice for a tombstone or an invalid order. */
  private static List<String> bill(String value) {
    try {
      JsonNode order = JSON.readTree(value == null ? "null" : value);
      if (order.path("cents").isNumber()) {
        return List.of(
            JSON.createObjectNode()
                .put("order", order.path("order").asLong())
                .put("cents", order.path("cents").asLong() * 120 / 100)
                .toString());
      }
    } catch (JsonProcessingException e) {
      System.err.println("skipped an invalid order: " + e.getOriginalMessage());
    }
    return List.of();
  }
}

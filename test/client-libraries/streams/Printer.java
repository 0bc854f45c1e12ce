import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Repartitioned;

/** BOOTSTRAP TOPIC APPLICATION: prints each value after it has passed a repartition topic. */
public class Printer {
  public static void main(String[] args) {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", args[0]);
    properties.put("application.id", args[2]);
    properties.put("state.dir", System.getProperty("java.io.tmpdir") + "/" + ProcessHandle.current().pid());
    String mode = System.getenv().getOrDefault("PRINTER", "");
    properties.put("auto.offset.reset", mode.equals("latest") ? "latest" : "earliest");
    if (mode.equals("static")) {
      properties.put("group.instance.id", "printer");
    }
    if (mode.equals("seeds")) {
      // A revert refuses to run once records of its checkpoint have been purged.
      properties.put("repartition.purge.interval.ms", Long.MAX_VALUE);
    }
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream(args[1], Consumed.with(Serdes.String(), Serdes.String()))
        .selectKey((key, value) -> value)
        .repartition(Repartitioned.with(Serdes.String(), Serdes.String()))
        .foreach((key, value) -> System.out.println(value));
    new KafkaStreams(builder.build(), properties).start();
  }
}

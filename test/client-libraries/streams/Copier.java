import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;

/** BOOTSTRAP TOPIC APPLICATION: copies each value through a repartition topic to "copies", and prints it. */
public class Copier {
  public static void main(String[] args) {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", args[0]);
    properties.put("application.id", args[2]);
    properties.put("state.dir", System.getProperty("java.io.tmpdir") + "/" + ProcessHandle.current().pid());
    properties.put("processing.guarantee", "exactly_once_v2");
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream(args[1], Consumed.with(Serdes.String(), Serdes.String()))
        .selectKey((key, value) -> value)
        .repartition(Repartitioned.with(Serdes.String(), Serdes.String()))
        .peek((key, value) -> System.out.println(value))
        .to("copies", Produced.with(Serdes.String(), Serdes.String()));
    new KafkaStreams(builder.build(), properties).start();
  }
}

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * The command streams-app of the transcripts: --bootstrap-server ADDRESSES --group ID --topic TOPIC. Prints "VALUE COUNT" for each
 * record, and leaves its streams group on SIGINT. Its state directory lies in the working directory.
 */
public class CountValues {
  public static void main(String[] args) throws Exception {
    List<String> words = List.of(args);
    Properties config = new Properties();
    config.put("bootstrap.servers", words.get(words.indexOf("--bootstrap-server") + 1));
    config.put("application.id", words.get(words.indexOf("--group") + 1));
    config.put("group.protocol", "streams");
    config.put("state.dir", Files.createTempDirectory(Path.of(""), "state").toAbsolutePath().toString());
    config.put("commit.interval.ms", "100");
    config.put("statestore.cache.max.bytes", "0");
    config.put("default.key.serde", Serdes.StringSerde.class.getName());
    config.put("default.value.serde", Serdes.StringSerde.class.getName());

    StreamsBuilder builder = new StreamsBuilder();
    builder
        .<String, String>stream(words.get(words.indexOf("--topic") + 1))
        .groupBy((key, value) -> value, Grouped.as("by-value"))
        .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
        .toStream()
        .foreach((value, count) -> System.out.println(value + " " + count));

    KafkaStreams streams = new KafkaStreams(builder.build(), config);
    CloseOptions leaving = CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(leaving)));
    streams.start();
  }
}

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** PREFIX PROTOCOL: runs one small test against each bootstrap address on stdin, with default settings. */
public class Onetest {
  public static void main(String[] args) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in));
    int count = 0;
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      runTest(line, args[0] + "-" + count++, args[1]);
    }
  }

  static void runTest(String bootstrap, String topic, String protocol) throws Exception {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
    try (var admin = Admin.create(settings)) {
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) bootstrap.split(",").length))).all().get();
    }
    System.out.println("created");

    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(topic, topic)).get();
    }
    System.out.println("written");

    settings.putAll(Map.of("group.id", topic, "group.protocol", protocol, "auto.offset.reset", "earliest"));
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      String value = consumer.poll(Duration.ofMinutes(1)).iterator().next().value();
      if (!value.equals(topic)) {
        throw new AssertionError("read " + value);
      }
      System.out.println("read");
      Thread.sleep(50);
    }
    System.out.println("closed");
  }
}

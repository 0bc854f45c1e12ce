package bench;

import jackdaw.Jackdaw;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.slf4j.LoggerFactory;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** Prints the seconds until a topic exists, and until Kafka's producer has written to it. */
public class FirstRecord {
  public static void main(String[] arguments) throws Exception {
    // A test framework has set up logging before it starts a broker.
    LoggerFactory.getLogger(FirstRecord.class);
    long began = System.nanoTime();
    String servers;
    Runnable stop;
    if (arguments[0].equals("jackdaw")) {
      Jackdaw kafka = Jackdaw.builder().topics("orders").start();
      servers = kafka.bootstrapServers();
      stop = kafka::close;
    } else {
      EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "orders");
      broker.adminTimeout(120).afterPropertiesSet();
      servers = broker.getBrokersAsString();
      stop = broker::destroy;
    }
    long ready = System.nanoTime();
    StringSerializer text = new StringSerializer();
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", servers), text, text)) {
      producer.send(new ProducerRecord<>("orders", "first")).get();
      long written = System.nanoTime();
      System.out.println("seconds " + (ready - began) / 1e9 + " " + (written - began) / 1e9);
    }
    stop.run();
    System.exit(0);
  }
}

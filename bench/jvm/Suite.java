package bench;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** The test that every class of the suite inherits. bench/jvm.ts writes these classes. */
@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
public abstract class Suite {
  @Autowired KafkaTemplate<String, String> template;
  @Autowired Application application;

  @SpringBootConfiguration
  @EnableAutoConfiguration
  static class Application {
    final BlockingQueue<ConsumerRecord<String, String>> received = new LinkedBlockingQueue<>();

    @KafkaListener(topics = "orders", groupId = "billing")
    void listen(ConsumerRecord<String, String> order) {
      received.add(order);
    }
  }

  @Test
  void listenerGetsTheFirstRecordOfAnEmptyTopic() throws Exception {
    template.send("orders", getClass().getName());
    ConsumerRecord<String, String> order = application.received.poll(60, SECONDS);
    assertEquals(getClass().getName(), order.value());
    assertEquals(0, order.offset());
  }

  /** Runs the named classes, and fails unless each of them passes its test. */
  public static void main(String[] classNames) {
    LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
    for (String name : classNames) {
      request.selectors(DiscoverySelectors.selectClass(name));
    }
    SummaryGeneratingListener results = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), results);
    results.getSummary().printFailuresTo(new PrintWriter(System.err, true));
    System.exit(results.getSummary().getTestsSucceededCount() == classNames.length ? 0 : 1);
  }
}

package jackdaw;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.streams.KafkaStreams;
import org.springframework.context.ApplicationContext;
import org.springframework.kafka.config.StreamsBuilderFactoryBean;

/**
 * Waits until Kafka Streams is running. It creates its internal topics in its first rebalance, and
 * if the baseline lacks them, every rollback deletes them under the application.
 */
final class SpringStreams {
  private static final long POLL_MS = 5;

  /** Each instance delays only one test, even if it never runs. */
  private static final Set<KafkaStreams> AWAITED =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private SpringStreams() {}

  static void awaitRunning(ApplicationContext application) {
    Set<KafkaStreams> instances = new HashSet<>();
    for (var context = application; context != null; context = context.getParent()) {
      for (var factory :
          context.getBeansOfType(StreamsBuilderFactoryBean.class, false, false).values()) {
        KafkaStreams streams = factory.getKafkaStreams();
        if (streams != null && AWAITED.add(streams)) {
          instances.add(streams);
        }
      }
    }
    long timeoutMs = SpringListeners.findTimeoutMs(application);
    long deadline = System.nanoTime() + timeoutMs * 1_000_000;
    while (instances.stream().anyMatch(SpringStreams::isStarting)) {
      if (System.nanoTime() - deadline > 0) {
        LogFactory.getLog(SpringListeners.class)
            .warn(
                ("Kafka Streams isn't running after " + timeoutMs + " ms, so a rollback may delete")
                    + " its internal topics. To wait longer, set "
                    + (SpringListeners.TIMEOUT_PROPERTY + "."));
        return;
      }
      try {
        Thread.sleep(POLL_MS);
      } catch (InterruptedException e) {
        throw JackdawException.interrupted(e);
      }
    }
  }

  private static boolean isStarting(KafkaStreams streams) {
    return streams.state() == KafkaStreams.State.REBALANCING;
  }
}

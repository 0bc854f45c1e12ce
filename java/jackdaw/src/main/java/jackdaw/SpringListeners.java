package jackdaw;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.kafka.common.Metric;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.ApplicationContext;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.listener.ListenerContainerRegistry;
import org.springframework.kafka.listener.MessageListenerContainer;

/**
 * Waits for Spring Kafka's listeners to join their groups, so that the baseline includes the topics
 * that they create, and so that they don't miss the first records of a test.
 */
final class SpringListeners {
  private static final String RESET_POLICY = "auto.offset.reset";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long POLL_MS = 5;

  /** A listener may have no partitions for a good reason. It delays only one test. */
  private static final Set<MessageListenerContainer> TIMED_OUT =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private SpringListeners() {}

  static void awaitReady(ApplicationContext application) {
    List<MessageListenerContainer> waiting = new ArrayList<>();
    waiting.addAll(
        application.getBeansOfType(MessageListenerContainer.class, false, false).values());
    for (ListenerContainerRegistry registry :
        application.getBeansOfType(ListenerContainerRegistry.class, false, false).values()) {
      waiting.addAll(registry.getListenerContainers());
    }
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    waiting.removeIf(SpringListeners::isSettled);
    while (!waiting.isEmpty() && System.nanoTime() - deadline < 0) {
      try {
        Thread.sleep(POLL_MS);
      } catch (InterruptedException e) {
        throw JackdawException.interrupted(e);
      }
      waiting.removeIf(SpringListeners::isSettled);
    }
    TIMED_OUT.addAll(waiting);
  }

  private static boolean isSettled(MessageListenerContainer container) {
    // The members of a share group have no assignment.
    boolean isShare = container.getClass().getSimpleName().startsWith("Share");
    if (isShare || !container.isRunning() || TIMED_OUT.contains(container)) {
      return true;
    }
    try {
      Collection<?> partitions = container.getAssignedPartitions();
      return partitions != null
          && !partitions.isEmpty()
          && (container.isPauseRequested() || !startsAtEnd(container) || hasFetched(container));
    } catch (UnsupportedOperationException e) {
      return true;
    } catch (ConcurrentModificationException e) {
      // The consumer's thread is changing the assignment.
      return false;
    }
  }

  private static boolean startsAtEnd(MessageListenerContainer container) {
    // A container has no public accessor for its factory.
    DirectFieldAccessor fields = new DirectFieldAccessor(container);
    if (!fields.isReadableProperty("consumerFactory")
        || !(fields.getPropertyValue("consumerFactory") instanceof ConsumerFactory<?, ?> factory)) {
      return false;
    }
    Object policy =
        container.getContainerProperties().getKafkaConsumerProperties().getProperty(RESET_POLICY);
    if (policy == null) {
      policy = factory.getConfigurationProperties().getOrDefault(RESET_POLICY, "latest");
    }
    return String.valueOf(policy).strip().equalsIgnoreCase("latest");
  }

  /**
   * A consumer looks up the end offsets after its assignment, and skips earlier records. A fetch
   * shows that it has done so, though only for the partitions of the broker that answered.
   */
  private static boolean hasFetched(MessageListenerContainer container) {
    var metrics = container.metrics();
    for (var assignment : container.getAssignmentsByClientId().entrySet()) {
      if (assignment.getValue() == null || assignment.getValue().isEmpty()) {
        continue;
      }
      for (Metric metric : metrics.getOrDefault(assignment.getKey(), Map.of()).values()) {
        if (metric.metricName().name().equals("fetch-total") && metric.metricValue().equals(0.0)) {
          return false;
        }
      }
    }
    return true;
  }
}

package jackdaw;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.springframework.context.ApplicationContext;
import org.springframework.kafka.listener.ListenerContainerRegistry;
import org.springframework.kafka.listener.MessageListenerContainer;

/**
 * Waits for Spring Kafka's listeners to join their groups, so that the baseline includes the topics
 * that they create, and so that they don't miss the first records of a test.
 */
final class SpringListeners {
  private static final Duration ASSIGNMENT_TIMEOUT = Duration.ofSeconds(10);
  private static final long POLL_MS = 5;

  /** A listener may have no partitions for a good reason. It delays only one test. */
  private static final Set<MessageListenerContainer> UNASSIGNED =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private SpringListeners() {}

  static void awaitAssignments(ApplicationContext application) {
    List<MessageListenerContainer> waiting = new ArrayList<>();
    waiting.addAll(
        application.getBeansOfType(MessageListenerContainer.class, false, false).values());
    for (ListenerContainerRegistry registry :
        application.getBeansOfType(ListenerContainerRegistry.class, false, false).values()) {
      waiting.addAll(registry.getListenerContainers());
    }
    long deadline = System.nanoTime() + ASSIGNMENT_TIMEOUT.toNanos();
    waiting.removeIf(SpringListeners::isSettled);
    while (!waiting.isEmpty() && System.nanoTime() - deadline < 0) {
      try {
        Thread.sleep(POLL_MS);
      } catch (InterruptedException e) {
        throw JackdawException.interrupted(e);
      }
      waiting.removeIf(SpringListeners::isSettled);
    }
    UNASSIGNED.addAll(waiting);
  }

  private static boolean isSettled(MessageListenerContainer container) {
    // The members of a share group have no assignment.
    boolean isShare = container.getClass().getSimpleName().startsWith("Share");
    if (isShare || !container.isRunning() || UNASSIGNED.contains(container)) {
      return true;
    }
    try {
      Collection<?> partitions = container.getAssignedPartitions();
      return partitions != null && !partitions.isEmpty();
    } catch (UnsupportedOperationException e) {
      return true;
    } catch (ConcurrentModificationException e) {
      // The consumer's thread is changing the assignment.
      return false;
    }
  }
}

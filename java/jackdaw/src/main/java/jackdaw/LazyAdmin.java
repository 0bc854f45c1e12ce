package jackdaw;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** The project's admin client, created at its first use, with one deadline for all requests. */
final class LazyAdmin implements AutoCloseable {
  private final Jackdaw kafka;
  private final long deadlineNanos;
  private Admin admin;

  LazyAdmin(Jackdaw kafka, long deadlineNanos) {
    this.kafka = kafka;
    this.deadlineNanos = deadlineNanos;
  }

  Admin get() {
    if (admin == null) {
      Map<String, Object> config = new HashMap<>(kafka.clientProperties());
      config.put("client.id", "jackdaw-listener-check");
      config.put("retry.backoff.ms", 10);
      admin = Admin.create(config);
    }
    return admin;
  }

  <T> T await(Future<T> result) throws InterruptedException, ExecutionException, TimeoutException {
    return result.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  String fetchClusterId() throws InterruptedException, ExecutionException, TimeoutException {
    return await(get().describeCluster().clusterId());
  }

  Map<TopicPartition, Long> fetchEndOffsets(Set<TopicPartition> partitions)
      throws InterruptedException, ExecutionException, TimeoutException {
    Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
    partitions.forEach(partition -> specs.put(partition, OffsetSpec.latest()));
    Map<TopicPartition, Long> ends = new HashMap<>();
    await(get().listOffsets(specs).all()).forEach((at, end) -> ends.put(at, end.offset()));
    return ends;
  }

  @Override
  public void close() {
    if (admin != null) {
      admin.close(Duration.ZERO);
    }
  }
}

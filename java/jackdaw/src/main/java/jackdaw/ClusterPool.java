package jackdaw;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The idle clusters of a test run, by their options. */
final class ClusterPool {
  /** Each broker uses about 60 MB, so a suite with many configurations can't keep them all. */
  private static final int IDLE_MAX = 16;

  private final Deque<SharedCluster> idle = new ArrayDeque<>();

  /** Returns an idle cluster, or starts one. */
  SharedCluster take(JackdawTest options) {
    synchronized (this) {
      for (SharedCluster cluster : idle) {
        if (cluster.options.equals(options) && cluster.kafka.isRunning()) {
          idle.remove(cluster);
          return cluster;
        }
      }
      // An idle cluster with other options may have the ports that the new one needs.
      for (SharedCluster cluster : List.copyOf(idle)) {
        if (hasFixedPort(options) && hasFixedPort(cluster.options)) {
          idle.remove(cluster);
          cluster.close();
        }
      }
    }
    return new SharedCluster(options);
  }

  private static boolean hasFixedPort(JackdawTest options) {
    return options.port() != 0 || options.registryPort() != 0;
  }

  void release(SharedCluster cluster) {
    SharedCluster discarded = cluster;
    if (cluster.isPristine()) {
      synchronized (this) {
        idle.addFirst(cluster);
        discarded = idle.size() > IDLE_MAX ? idle.removeLast() : null;
      }
    }
    if (discarded != null) {
      discarded.close();
    }
  }

  synchronized void closeAll() {
    idle.forEach(SharedCluster::close);
    idle.clear();
  }
}

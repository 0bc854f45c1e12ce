package jackdaw;

import java.util.ArrayDeque;
import java.util.Deque;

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
    }
    return new SharedCluster(options);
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

package jackdaw;

import java.util.Map;

/** An injected fault. It lasts until you close it or the cluster is rolled back. */
public final class ActiveFault implements AutoCloseable {
  private final ClusterProcess process;
  private final Map<String, Object> reference;

  ActiveFault(ClusterProcess process, Object id) {
    this.process = process;
    this.reference = Map.of("failure", id);
  }

  /** Returns the number of requests that the fault has affected, also after it has ended. */
  public int hits() {
    return ((Long) process.call("hits", reference).get("hits")).intValue();
  }

  /** Returns the number of requests that the fault is holding now. */
  public int held() {
    return ((Long) process.call("held", reference).get("held")).intValue();
  }

  /** Ends the fault. */
  @Override
  public void close() {
    process.call("endFailures", reference);
  }
}

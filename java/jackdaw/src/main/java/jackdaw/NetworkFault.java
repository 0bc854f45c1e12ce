package jackdaw;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** A network partition or added latency, such as {@code NetworkFault.cutOff(2)}. Immutable. */
public final class NetworkFault {
  private final Map<String, Object> options;

  private NetworkFault(Map<String, Object> options) {
    this.options = options;
  }

  /** Disconnects a broker from the other brokers. Clients can still reach it. */
  public static NetworkFault cutOff(int broker) {
    return new NetworkFault(Map.of("cutOff", broker));
  }

  /** Disconnects a broker from the other brokers and from clients. */
  public static NetworkFault isolate(int broker) {
    return new NetworkFault(Map.of("cutOff", broker, "from", "everybody"));
  }

  /** Delays everything that the brokers send. */
  public static NetworkFault latency(Duration delay) {
    return new NetworkFault(Map.of("slowMs", delay.toMillis()));
  }

  /** Delays everything that one broker sends. */
  public static NetworkFault latency(Duration delay, int broker) {
    return new NetworkFault(Map.of("slowMs", delay.toMillis(), "broker", broker));
  }

  /** Ends the fault automatically after this time. */
  public NetworkFault lasting(Duration duration) {
    Map<String, Object> extended = new HashMap<>(options);
    extended.put("forMs", duration.toMillis());
    return new NetworkFault(extended);
  }

  Map<String, Object> toJson() {
    return options;
  }
}

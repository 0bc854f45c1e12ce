package jackdaw;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Requests to fail or delay, such as {@code
 * RequestFault.on("Produce").error("NOT_ENOUGH_REPLICAS").times(2)}. Immutable.
 */
public final class RequestFault {
  private final Map<String, Object> options;

  private RequestFault(Map<String, Object> options) {
    this.options = options;
  }

  /** Selects requests by their name in Kafka's protocol, such as {@code Produce}. */
  public static RequestFault on(String api) {
    return new RequestFault(Map.of("api", api));
  }

  /** Responds with this error, such as {@code NOT_ENOUGH_REPLICAS}. */
  public RequestFault error(String name) {
    return with("error", name);
  }

  /** Delays the response. */
  public RequestFault delay(Duration delay) {
    return with("delayMs", delay.toMillis());
  }

  /** Sets how many requests are affected on each broker. The default is one. */
  public RequestFault times(int count) {
    return with("times", count);
  }

  /** Affects only requests for this topic. */
  public RequestFault topic(String name) {
    return with("topic", name);
  }

  /** Affects only clients with this {@code client.id}. */
  public RequestFault clientId(String clientId) {
    return with("client", clientId);
  }

  Map<String, Object> toJson() {
    return options;
  }

  private RequestFault with(String name, Object value) {
    Map<String, Object> extended = new HashMap<>(options);
    extended.put(name, value);
    return new RequestFault(Map.copyOf(extended));
  }
}

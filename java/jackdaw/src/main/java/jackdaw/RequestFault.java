package jackdaw;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Requests to fail, delay or hold, such as {@code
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

  /** Makes the request wait before it's handled. */
  public RequestFault delay(Duration delay) {
    return with("delayMs", delay.toMillis());
  }

  /**
   * Keeps requests waiting, unhandled, until the fault ends. If their client disconnects first,
   * they are discarded.
   */
  public RequestFault hold() {
    return with("hold", true);
  }

  /** Processes the request, then closes the connection instead of responding. */
  public RequestFault dropResponse() {
    return with("dropResponse", true);
  }

  /** Ends the fault automatically after this time. */
  public RequestFault lasting(Duration duration) {
    return with("forMs", duration.toMillis());
  }

  /** Sets how many requests are affected on each broker. The default is one, or all for a hold. */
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

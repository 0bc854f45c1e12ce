package jackdaw;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A topic to create, such as {@code Topic.named("orders").partitions(3)}. Immutable. */
public final class Topic {
  private final String name;
  private final Integer partitions;
  private final Integer replicas;
  private final Map<String, String> config;

  private Topic(String name, Integer partitions, Integer replicas, Map<String, String> config) {
    this.name = name;
    this.partitions = partitions;
    this.replicas = replicas;
    this.config = config;
  }

  /** Returns a topic with the broker's defaults: one partition and one replica. */
  public static Topic named(String name) {
    return new Topic(Objects.requireNonNull(name, "name"), null, null, Map.of());
  }

  /** Sets the number of partitions. */
  public Topic partitions(int count) {
    return new Topic(name, count, replicas, config);
  }

  /** Sets the replication factor. */
  public Topic replicas(int count) {
    return new Topic(name, partitions, count, config);
  }

  /** Adds a topic setting, such as {@code cleanup.policy}. */
  public Topic config(String key, Object value) {
    Map<String, String> extended = new TreeMap<>(config);
    extended.put(key, value.toString());
    return new Topic(name, partitions, replicas, extended);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Topic that && name.equals(that.name) && toJson().equals(that.toJson());
  }

  @Override
  public int hashCode() {
    return Objects.hash(name, toJson());
  }

  @Override
  public String toString() {
    return "Topic[" + name + " " + Json.format(toJson()) + "]";
  }

  String name() {
    return name;
  }

  Map<String, Object> toJson() {
    return Json.object("partitions", partitions, "replicas", replicas, "config", config);
  }
}

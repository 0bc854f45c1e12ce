package jackdaw;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A record that was read from a topic. */
public final class KafkaRecord {
  private final Map<String, Object> fields;

  KafkaRecord(Map<String, Object> fields) {
    this.fields = fields;
  }

  /** Returns the name of the topic. */
  public String topic() {
    return (String) fields.get("topic");
  }

  /** Returns the partition. */
  public int partition() {
    return ((Long) fields.get("partition")).intValue();
  }

  /** Returns the offset within the partition. */
  public long offset() {
    return (Long) fields.get("offset");
  }

  /** Returns the timestamp. */
  public Instant timestamp() {
    return Instant.ofEpochMilli((Long) fields.get("timestamp"));
  }

  /** Returns the key as text, as JSON if it has a registered schema, or null. */
  public String key() {
    return (String) fields.get("key");
  }

  /** Returns the value as text, as JSON if it has a registered schema, or null for a tombstone. */
  public String value() {
    return (String) fields.get("value");
  }

  /** Returns the key as it is stored, or null. */
  public byte[] keyBytes() {
    return decode(fields.get("keyBytes"), key());
  }

  /** Returns the value as it is stored, or null. */
  public byte[] valueBytes() {
    return decode(fields.get("valueBytes"), value());
  }

  /** Returns the headers as text. If a name repeats, the last value wins. */
  public Map<String, String> headers() {
    Map<String, String> headers = new LinkedHashMap<>();
    Json.asObject(fields.get("headers")).forEach((name, text) -> headers.put(name, (String) text));
    return Collections.unmodifiableMap(headers);
  }

  /** Returns the last value of a header as it is stored, or null. */
  public byte[] headerBytes(String name) {
    Map<String, Object> binary = Json.asObject(fields.getOrDefault("headerBytes", Map.of()));
    return decode(binary.get(name), headers().get(name));
  }

  /** Returns the name and version of the value's schema, such as {@code Order v1}. */
  public Optional<String> schema() {
    return Optional.ofNullable((String) fields.get("schema"));
  }

  /** Jackdaw only sends the bytes if they differ from the text. */
  private static byte[] decode(Object encoded, String text) {
    if (encoded != null) {
      return Base64.getDecoder().decode((String) Json.asObject(encoded).get("base64"));
    }
    return text == null ? null : text.getBytes(UTF_8);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KafkaRecord that && fields.equals(that.fields);
  }

  @Override
  public int hashCode() {
    return fields.hashCode();
  }

  @Override
  public String toString() {
    return topic() + "-" + partition() + "@" + offset() + " " + key() + ": " + value();
  }
}

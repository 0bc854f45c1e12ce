package jackdaw;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A record that was read from a topic. */
public final class KafkaRecord {
  private record Header(String name, String text, Object encoded) {}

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

  /** Returns the headers as text, in their stored order. If a name repeats, the last value wins. */
  public Map<String, String> headers() {
    Map<String, String> headers = new LinkedHashMap<>();
    listHeaders().forEach(header -> headers.put(header.name(), header.text()));
    return Collections.unmodifiableMap(headers);
  }

  /** Returns the last value of a header as it is stored, or null. */
  public byte[] headerBytes(String name) {
    List<byte[]> values = headerValueBytes(name);
    return values.isEmpty() ? null : values.get(values.size() - 1);
  }

  /** Returns all values of a header as text, in their stored order. */
  public List<String> headerValues(String name) {
    return streamHeaders(name).map(Header::text).toList();
  }

  /** Returns all values of a header as they are stored. */
  public List<byte[]> headerValueBytes(String name) {
    return streamHeaders(name).map(header -> decode(header.encoded(), header.text())).toList();
  }

  private Stream<Header> streamHeaders(String name) {
    return listHeaders().stream().filter(header -> header.name().equals(name));
  }

  /** Jackdaw only sends the list if names repeat or the object has changed their order. */
  private List<Header> listHeaders() {
    List<Header> headers = new ArrayList<>();
    if (fields.containsKey("headerList")) {
      for (Map<String, Object> header : Json.asObjects(fields.get("headerList"))) {
        String name = (String) header.get("key");
        headers.add(new Header(name, (String) header.get("value"), header.get("valueBytes")));
      }
    } else {
      Map<String, Object> binary = Json.asObject(fields.getOrDefault("headerBytes", Map.of()));
      Json.asObject(fields.get("headers"))
          .forEach((name, text) -> headers.add(new Header(name, (String) text, binary.get(name))));
    }
    return headers;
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

package jackdaw;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A record to produce, such as {@code NewRecord.of("paid").key("order-7")}. Immutable. */
public final class NewRecord {
  private final Map<String, Object> fields;
  private final List<Object> headers;

  private NewRecord(Map<String, Object> fields, List<Object> headers) {
    this.fields = fields;
    this.headers = headers;
  }

  /** Returns a record whose value is this text in UTF-8. */
  public static NewRecord of(String value) {
    return new NewRecord(Map.of(), List.of()).with("value", value);
  }

  /** Returns a record whose value is these bytes. */
  public static NewRecord of(byte[] value) {
    return new NewRecord(Map.of(), List.of()).with("value", encode(value));
  }

  /** Returns a record with a key and a null value. */
  public static NewRecord tombstone(String key) {
    return of((String) null).key(key);
  }

  /** Sets the key, which determines the partition as it does in Kafka's producer. */
  public NewRecord key(String key) {
    return with("key", key);
  }

  /** Sets a binary key. */
  public NewRecord key(byte[] key) {
    return with("key", encode(key));
  }

  /** Adds a header. Names may repeat. */
  public NewRecord header(String name, String value) {
    return withHeader(name, value);
  }

  /** Adds a binary header. */
  public NewRecord header(String name, byte[] value) {
    return withHeader(name, encode(value));
  }

  /** Sets the partition, regardless of the key. */
  public NewRecord partition(int partition) {
    return with("partition", partition);
  }

  /** Sets the timestamp, which is the current time by default. */
  public NewRecord timestamp(Instant timestamp) {
    return with("timestamp", timestamp.toEpochMilli());
  }

  /** Text differs from its bytes, as it does in {@link #toString}. */
  @Override
  public boolean equals(Object other) {
    return other instanceof NewRecord that && toJson().equals(that.toJson());
  }

  @Override
  public int hashCode() {
    return toJson().hashCode();
  }

  @Override
  public String toString() {
    return "NewRecord" + Json.format(headers.isEmpty() ? fields : toJson());
  }

  Map<String, Object> toJson() {
    return with("headers", headers).fields;
  }

  private NewRecord with(String name, Object value) {
    Map<String, Object> extended = new TreeMap<>(fields);
    // A null key or value is the same as none.
    extended.compute(name, (key, previous) -> value);
    return new NewRecord(extended, headers);
  }

  private NewRecord withHeader(String name, Object value) {
    Map<String, Object> header = Json.object("key", name);
    header.put("value", value);
    List<Object> extended = new ArrayList<>(headers);
    extended.add(header);
    return new NewRecord(fields, extended);
  }

  private static Object encode(byte[] bytes) {
    return bytes == null ? null : Map.of("base64", Base64.getEncoder().encodeToString(bytes));
  }
}

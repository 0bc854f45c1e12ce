package jackdaw;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A temporary Kafka cluster, by default on free ports. It ends when you close it, or with the JVM
 * at the latest, and its files are deleted. All methods are thread-safe, and throw {@link
 * JackdawException} if they fail.
 *
 * <pre>{@code
 * try (Jackdaw kafka = Jackdaw.start()) {
 *   kafka.produce("orders", "anna", "7 apples");
 *   assertEquals("7 apples", kafka.records("orders", 1).get(0).value());
 * }
 * }</pre>
 *
 * <p>If {@code JACKDAW_EXISTING_CLUSTER} is set, this object uses the cluster at that address
 * instead, and methods that need control over the brokers skip the test.
 */
public final class Jackdaw implements AutoCloseable {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration DIAGNOSIS_TIMEOUT = Duration.ofSeconds(30);

  private final ClusterProcess process;
  private final Map<String, Object> introduction;

  /** Lets {@link SharedCluster} notice or refuse a checkpoint that would replace its own. */
  volatile Runnable beforeCheckpoint;

  /** The topic of the last read that timed out, which is the one to diagnose. */
  volatile String awaitedTopic;

  /** Whether {@link JackdawTest} started this cluster, rather than a test's own code. */
  volatile boolean managed;

  private Jackdaw(ClusterProcess process) {
    this.process = process;
    this.introduction = process.introduction();
  }

  /** Starts a cluster with one broker. */
  public static Jackdaw start() {
    return builder().start();
  }

  /** Returns a builder for a cluster with other options. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the addresses of the plaintext listeners, separated by commas. */
  public String bootstrapServers() {
    return (String) introduction.get("bootstrapServers");
  }

  /** Returns the address of each broker. Broker IDs start at 1, or at {@code node.id}. */
  public List<String> brokers() {
    List<String> addresses = new ArrayList<>();
    for (Map<String, Object> broker : Json.asObjects(introduction.get("brokers"))) {
      addresses.add((String) broker.get("address"));
    }
    return addresses;
  }

  /** Returns the URL of the cluster's schema registry. */
  public String schemaRegistryUrl() {
    return findSchemaRegistryUrl()
        .orElseThrow(() -> ExistingCluster.skip("the test also requires SCHEMA_REGISTRY_URL"));
  }

  /** Returns the directory with the data and logs, for {@code jackdaw --home}. */
  public Path home() {
    if (isExisting()) {
      throw ExistingCluster.skip("the test requires the directory of a Jackdaw cluster");
    }
    return Path.of((String) introduction.get("home"));
  }

  /** Returns whether this is the cluster that {@code JACKDAW_EXISTING_CLUSTER} names. */
  public boolean isExisting() {
    return !introduction.containsKey("home");
  }

  /** Returns the credentials for the {@code SASL_SSL} listeners of a secure cluster. */
  public Login login() {
    Map<String, Object> login = Json.asObject(introduction.get("login"));
    if (login == null) {
      throw new JackdawException("This cluster has no login. Start it with the secure option.");
    }
    return new Login(
        (String) login.get("bootstrapServers"),
        Path.of((String) login.get("authority")),
        (String) login.get("mechanism"),
        (String) login.get("username"),
        (String) login.get("password"));
  }

  /**
   * Returns a new, modifiable map with the connection settings for Kafka's Java clients. On a
   * secure cluster, they use TLS and SASL.
   */
  public Map<String, Object> clientProperties() {
    if (!introduction.containsKey("login")) {
      return Json.object("bootstrap.servers", bootstrapServers(), "security.protocol", "PLAINTEXT");
    }
    Login login = login();
    Map<String, Object> properties = new LinkedHashMap<>();
    properties.put("bootstrap.servers", login.bootstrapServers());
    properties.put("security.protocol", "SASL_SSL");
    properties.put("ssl.truststore.type", "PEM");
    properties.put("ssl.truststore.location", login.authority().toString());
    properties.put("sasl.mechanism", login.mechanism());
    properties.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required"
            + " username=\"%s\" password=\"%s\";".formatted(login.username(), login.password()));
    return properties;
  }

  /** Creates a topic with the broker's defaults. */
  public void createTopic(String name) {
    createTopics(Topic.named(name));
  }

  /** Creates a topic with this number of partitions. */
  public void createTopic(String name, int partitions) {
    createTopics(Topic.named(name).partitions(partitions));
  }

  /** Creates topics. */
  public void createTopics(Topic... topics) {
    Map<String, Object> byName = new LinkedHashMap<>();
    for (Topic topic : topics) {
      byName.put(topic.name(), topic.toJson());
    }
    call("createTopics", Map.of("topics", byName));
  }

  /** Writes a record without a key, and waits until all in-sync replicas have it. */
  public void produce(String topic, String value) {
    produce(topic, NewRecord.of(value));
  }

  /** Writes a record, and waits until all in-sync replicas have it. */
  public void produce(String topic, String key, String value) {
    produce(topic, NewRecord.of(value).key(key));
  }

  /** Writes records, and waits until all in-sync replicas have them. */
  public void produce(String topic, NewRecord... records) {
    produce(topic, List.of(records));
  }

  /** Writes records, and waits until all in-sync replicas have them. */
  public void produce(String topic, List<NewRecord> records) {
    List<Object> encoded = new ArrayList<>();
    for (NewRecord newRecord : records) {
      encoded.add(newRecord.toJson());
    }
    call("produce", Json.object("topic", topic, "records", encoded));
  }

  /** Returns the records that are in a topic now, sorted by partition and offset. */
  public List<KafkaRecord> records(String topic) {
    return read(topic, null, READ_TIMEOUT, false);
  }

  /** Waits up to 10 seconds until a topic has at least {@code count} records, and returns them. */
  public List<KafkaRecord> records(String topic, int count) {
    return records(topic, count, READ_TIMEOUT);
  }

  /** Waits until a topic has at least {@code count} records, and returns them. */
  public List<KafkaRecord> records(String topic, int count, Duration timeout) {
    return read(topic, count, timeout, false);
  }

  /** Like {@link #records(String)}, but without open and aborted transactions. */
  public List<KafkaRecord> committedRecords(String topic) {
    return read(topic, null, READ_TIMEOUT, true);
  }

  /** Like {@link #records(String, int)}, but without open and aborted transactions. */
  public List<KafkaRecord> committedRecords(String topic, int count) {
    return committedRecords(topic, count, READ_TIMEOUT);
  }

  /** Like {@link #records(String, int, Duration)}, but without open and aborted transactions. */
  public List<KafkaRecord> committedRecords(String topic, int count, Duration timeout) {
    return read(topic, count, timeout, true);
  }

  private List<KafkaRecord> read(String topic, Integer count, Duration timeout, boolean committed) {
    if (count != null && count < 1) {
      throw new IllegalArgumentException(
          "count must be at least 1. To check that a topic is empty, leave it out.");
    }
    Map<String, Object> options = Json.object("topic", topic, "count", count);
    options.put("timeoutMs", timeout.toMillis());
    options.put("committedOnly", committed);
    try {
      Object records = call("records", options).get("records");
      return Json.asObjects(records).stream().map(KafkaRecord::new).toList();
    } catch (JackdawException e) {
      if (e.code().equals(Optional.of("REQUEST_TIMED_OUT"))) {
        awaitedTopic = topic;
      }
      throw e;
    }
  }

  /** Fails, delays or holds requests, to test how a client retries. */
  public ActiveFault fail(RequestFault fault) {
    return new ActiveFault(process, call("fail", fault.toJson()).get("failure"));
  }

  /** Disconnects a broker or adds latency. */
  public ActiveFault fail(NetworkFault fault) {
    return new ActiveFault(process, call("fail", fault.toJson()).get("failure"));
  }

  /** Closes the connections with this {@code client.id}, and returns their number. */
  public int disconnectClient(String clientId) {
    Object id = call("fail", Map.of("disconnect", clientId)).get("failure");
    return new ActiveFault(process, id).hits();
  }

  /** Ends a broker as a crash would. */
  public void killBroker(int id) {
    call("kill", Map.of("brokers", List.of(id)));
  }

  /** Shuts a broker down gracefully. */
  public void stopBroker(int id) {
    call("stop", Map.of("brokers", List.of(id)));
  }

  /** Starts a killed or stopped broker on its previous port. */
  public void startBroker(int id) {
    call("start", Map.of("brokers", List.of(id)));
  }

  /** Makes a broker hang: it keeps its connections, but doesn't respond. */
  public void pauseBroker(int id) {
    call("pause", Map.of("brokers", List.of(id)));
  }

  /** Lets a paused broker continue. */
  public void resumeBroker(int id) {
    call("resume", Map.of("brokers", List.of(id)));
  }

  /** Saves the state for {@link #revert} and {@link #rollback}, replacing what was saved. */
  public void checkpoint() {
    Runnable hook = beforeCheckpoint;
    if (hook != null && !isExisting()) {
      hook.run();
    }
    call("checkpoint");
  }

  /**
   * Ends all faults, restarts stopped brokers and undoes everything since the checkpoint, without
   * moving offsets back. Topics created since then are emptied. Clients can stay connected.
   */
  public void revert() {
    reset("revert");
  }

  /**
   * Ends all faults, restarts stopped brokers and restores the checkpoint, including its offsets.
   * Clients stay connected, but not all of them handle that as Kafka's Java client does.
   */
  public void rollback() {
    reset("rollback");
  }

  private void reset(String command) {
    call("recover");
    Object warning = call(command, Map.of()).get("warning");
    if (warning != null) {
      System.err.println("jackdaw: " + warning);
    }
  }

  /** Returns the output of {@code jackdaw why}, which diagnoses why records aren't arriving. */
  public String why() {
    return diagnose(List.of());
  }

  /** Returns the output of {@code jackdaw why} for a topic or a consumer group. */
  public String why(String topicOrGroup) {
    return diagnose(List.of("--", topicOrGroup));
  }

  private String diagnose(List<String> subject) {
    if (!isRunning()) {
      throw new JackdawException("jackdaw why can't diagnose a cluster that has ended");
    }
    List<String> arguments = new ArrayList<>(List.of("why"));
    arguments.add(isExisting() ? "--bootstrap-server=" + bootstrapServers() : "--home=" + home());
    arguments.addAll(subject);
    try {
      return Launcher.capture(Launcher.prepare(arguments), DIAGNOSIS_TIMEOUT);
    } catch (IOException e) {
      throw new JackdawException("jackdaw why failed: " + e.getMessage(), e);
    }
  }

  /** Stops the cluster and deletes its files. An existing cluster is left as it is. */
  @Override
  public void close() {
    process.close();
  }

  @Override
  public String toString() {
    return "Jackdaw[" + bootstrapServers() + "]";
  }

  boolean isRunning() {
    return process.isRunning();
  }

  /** Whether a field with this value holds an injected cluster that has since been closed. */
  static boolean isStale(Object value) {
    return value instanceof Jackdaw kafka && kafka.managed && !kafka.isRunning();
  }

  Optional<String> findSchemaRegistryUrl() {
    return Optional.ofNullable((String) introduction.get("schemaRegistryUrl"));
  }

  void call(String command) {
    call(command, Map.of());
  }

  private Map<String, Object> call(String command, Map<String, Object> options) {
    try {
      return process.call(command, options);
    } catch (JackdawException e) {
      boolean skips = e.code().equals(Optional.of(ExistingCluster.ERROR_CODE));
      throw skips ? ExistingCluster.skip(e.getMessage()) : e;
    }
  }

  /** The options of a cluster. */
  public static final class Builder {
    private final List<String> options = new ArrayList<>();
    private final List<Topic> topics = new ArrayList<>();
    private int brokers = 1;
    private int port;
    private int registryPort;
    private boolean ignoresExisting;

    private Builder() {}

    /** Sets the number of brokers, from 1 to 9. */
    public Builder brokers(int count) {
      brokers = count;
      return this;
    }

    /**
     * Sets the port of the first broker. Further brokers take the following ports, and the start
     * fails if one is taken. The default, 0, means free ports.
     */
    public Builder port(int number) {
      port = number;
      return this;
    }

    /** Sets the port of the schema registry, as {@link #port} does. */
    public Builder registryPort(int number) {
      registryPort = number;
      return this;
    }

    /** Adds topics with the broker's defaults. */
    public Builder topics(String... names) {
      for (String name : names) {
        topics.add(Topic.named(name));
      }
      return this;
    }

    /** Adds topics. */
    public Builder topics(Topic... added) {
      topics.addAll(List.of(added));
      return this;
    }

    /** Adds a broker setting, as in {@code server.properties}. */
    public Builder config(String key, Object value) {
      options.add("--override=" + key + "=" + Objects.requireNonNull(value, key));
      return this;
    }

    /** Creates the topics and records of a topic file, as {@code jackdaw apply} does. */
    public Builder apply(Path topicFile) {
      options.add("--apply=" + topicFile.toAbsolutePath());
      return this;
    }

    /** Adds {@code SASL_SSL} listeners and a user. See {@link Jackdaw#clientProperties}. */
    public Builder secure() {
      options.add("--secure");
      return this;
    }

    /** Starts a Jackdaw cluster even if {@code JACKDAW_EXISTING_CLUSTER} is set. */
    public Builder ignoreExistingCluster() {
      ignoresExisting = true;
      return this;
    }

    /** Starts the cluster, and returns when it is ready. */
    public Jackdaw start() {
      String existing = ignoresExisting ? null : ExistingCluster.findAddress();
      if (existing != null && !options.isEmpty()) {
        throw ExistingCluster.skip("the test requires broker settings, a topic file or TLS");
      }
      List<String> arguments = new ArrayList<>(options);
      if (existing == null) {
        arguments.add("--brokers=" + brokers);
        arguments.add("--port=" + port);
        arguments.add("--registry-port=" + registryPort);
      } else {
        arguments.add("--existing=" + existing);
      }
      Jackdaw kafka = new Jackdaw(new ClusterProcess(arguments));
      try {
        if (kafka.brokers().size() < brokers) {
          throw ExistingCluster.skip("the test requires " + brokers + " brokers");
        }
        if (!topics.isEmpty()) {
          kafka.createTopics(topics.toArray(new Topic[0]));
        }
        return kafka;
      } catch (RuntimeException e) {
        kafka.close();
        throw e;
      }
    }
  }
}

package jackdaw.embedded;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Translates the {@code brokerProperties} of {@code @EmbeddedKafka} into Jackdaw's settings. */
final class BrokerProperties {
  /** The embedded cluster chooses its own directories, IDs and listeners. */
  private static final Set<String> MANAGED =
      Set.of(
          "advertised.listeners",
          "broker.id",
          "controller.listener.names",
          "controller.quorum.voters",
          "inter.broker.listener.name",
          "listener.security.protocol.map",
          "listeners",
          "log.dir",
          "log.dirs",
          "metadata.log.dir",
          "node.id",
          "port",
          "process.roles");

  private static final Set<String> SECURE_PROTOCOLS = Set.of("SSL", "SASL_PLAINTEXT", "SASL_SSL");

  private final Map<String, String> settings;
  private int port;

  BrokerProperties(Map<String, String> properties) {
    settings = new LinkedHashMap<>(properties);
    settings.keySet().removeIf(key -> MANAGED.contains(key) || key.startsWith("zookeeper."));
    final String firstPort = settings.remove(EmbeddedCluster.FIRST_PORT_PROPERTY);

    Map<String, String> protocols = new LinkedHashMap<>();
    for (String entry : split(properties.get("listener.security.protocol.map"))) {
      String[] parts = entry.split("\\s*:\\s*", 2);
      protocols.put(parts[0], parts[parts.length - 1]);
    }
    // This is the listener that the clients of Apache Kafka's test kit use.
    ensurePlaintext("EXTERNAL", protocols);
    List<String> controllers =
        split(properties.getOrDefault("controller.listener.names", "CONTROLLER"));
    for (String listener : split(properties.get("listeners"))) {
      if (!listener.matches("[\\w-]+://.*:\\d{1,5}")) {
        throw new IllegalArgumentException(
            "Expected NAME://host:port in the broker property listeners, not " + listener);
      }
      String name = listener.substring(0, listener.indexOf(':'));
      if (!controllers.contains(name)) {
        ensurePlaintext(name, protocols);
        port =
            port != 0 ? port : Integer.parseInt(listener.substring(listener.lastIndexOf(':') + 1));
      }
    }
    if (port == 0 && firstPort != null) {
      port = Integer.parseInt(firstPort);
    }
  }

  Map<String, String> settings() {
    return settings;
  }

  /** Returns the port of the first broker, or 0 for a free one. */
  int port() {
    return port;
  }

  private static void ensurePlaintext(String listener, Map<String, String> protocols) {
    String protocol = protocols.getOrDefault(listener, listener);
    if (SECURE_PROTOCOLS.contains(protocol)) {
      throw new IllegalArgumentException(
          "jackdaw-embedded-kafka supports only plaintext listeners, not "
              + protocol
              + ". To test with TLS and SASL, use @JackdawTest(secure = true).");
    }
  }

  private static List<String> split(String list) {
    return list == null || list.isBlank()
        ? List.of()
        : List.of(list.toUpperCase(Locale.ROOT).split("\\s*,\\s*"));
  }
}

package jackdaw;

import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.types.Password;

/** Translates between the KafkaConfig that a test gives a node and the node's own settings. */
final class NodeSettings {
    record Listener(String name, String host, int port) {}

    private final Node node;

    /** What the test has set. Its KafkaConfig also gets the dynamic configs later. */
    private final Properties given = new Properties();

    /** The dynamic configs that each KafkaConfig of this node has been given. */
    private final Map<KafkaConfig, List<Properties>> applied = new IdentityHashMap<>();

    NodeSettings(Node node) {
        this.node = node;
        node.config
                .originals()
                .forEach(
                        (key, value) -> {
                            if (value != null) given.put(key, format(value));
                        });
    }

    void setDefault(String key, String value) {
        given.putIfAbsent(key, value);
    }

    /** The content of server.properties. */
    Properties build(Set<String> roles) {
        var all = (Properties) given.clone();
        all.put("process.roles", String.join(",", roles));
        // The Scala harness gives its controller no log directory, and the whole machine shares the
        // default one.
        if (!all.containsKey("log.dirs") && !all.containsKey("log.dir"))
            all.put("log.dirs", node.config.metadataLogDir());
        // Some tests keep the state of share groups in memory. Jackdaw always stores it, so its
        // topic must fit one broker.
        if (all.remove("group.share.persister.class.name", "")) {
            all.putIfAbsent("share.coordinator.state.topic.replication.factor", "1");
            all.putIfAbsent("share.coordinator.state.topic.num.partitions", "1");
        }
        for (String key : List.of("listeners", "advertised.listeners")) {
            if (all.containsKey(key)) all.put(key, formatListeners(key, roles));
        }
        // The Scala harness writes port 0 for its one controller, and tells the brokers the real
        // port later.
        if (all.getProperty("controller.quorum.voters", "").endsWith(":0"))
            all.put("controller.quorum.voters", findVoter(roles));
        Principals.replaceBuilder(all, node);
        return all;
    }

    /** Gives a KafkaConfig the dynamic configs that are in the node's metadata log. */
    synchronized KafkaConfig refresh(KafkaConfig config) {
        if (node.roles.isEmpty()) return config;
        var configs = node.metadata.peekImage().configs();
        Properties defaults =
                configs.configProperties(new ConfigResource(ConfigResource.Type.BROKER, ""));
        Properties own =
                configs.configProperties(
                        new ConfigResource(ConfigResource.Type.BROKER, "" + config.nodeId()));
        var current = List.of(defaults, own);
        var previous = applied.put(config, current);
        if (current.equals(previous)) return config;
        if (previous == null) config.dynamicConfig().initialize(scala.Option.empty());
        config.dynamicConfig().updateDefaultConfig(defaults, false);
        config.dynamicConfig().updateBrokerConfig(config.nodeId(), own, false);
        // A test takes the new value as a sign that the broker uses it.
        if (previous != null) node.metadata.getImage();
        return config;
    }

    List<Listener> parseListeners(String key) {
        return node.config.getList(key).stream()
                .map(
                        text -> {
                            String name =
                                    text.substring(0, text.indexOf(':')).toUpperCase(Locale.ROOT);
                            String host = text.replaceAll(".*//|:-?\\d+$", "");
                            int port = Integer.parseInt(text.replaceAll(".*:", ""));
                            return new Listener(
                                    name,
                                    host.isEmpty() || host.equals("0.0.0.0") ? "localhost" : host,
                                    port);
                        })
                .toList();
    }

    private String formatListeners(String key, Set<String> roles) {
        var ofControllers =
                node.config.controllerListenerNames().stream()
                        .map(name -> name.toUpperCase(Locale.ROOT))
                        .toList();
        return parseListeners(key).stream()
                .filter(
                        listener ->
                                roles.contains(
                                        ofControllers.contains(listener.name)
                                                ? "controller"
                                                : "broker"))
                .map(
                        listener ->
                                listener.name
                                        + "://"
                                        + listener.host
                                        + ":"
                                        + (listener.port == 0
                                                ? node.ports.get(listener.name)
                                                : listener.port))
                .collect(Collectors.joining(","));
    }

    private String findVoter(Set<String> roles) {
        if (roles.contains("controller"))
            return node.config.nodeId() + "@localhost:" + getControllerPort();
        var voter = node.shared.controllerQuorumVotersFuture().join().entrySet().iterator().next();
        return voter.getKey() + "@localhost:" + voter.getValue().getPort();
    }

    int getControllerPort() {
        return node.ports.get(
                node.config.controllerListenerNames().get(0).toUpperCase(Locale.ROOT));
    }

    private static String format(Object value) {
        if (value instanceof Password password) return password.value();
        if (value instanceof Class<?> type) return type.getName();
        if (value instanceof Collection<?> list)
            return list.stream().map(NodeSettings::format).collect(Collectors.joining(","));
        return value.toString();
    }
}

package jackdaw;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kafka.server.ControllerMutationQuotaTest;

/**
 * Jackdaw can't load the principal builders of Kafka's tests. It gets settings that give clients
 * the same names.
 */
final class Principals {
    private static final String BUILDER = "principal.builder.class";

    static void replaceBuilder(Properties settings, Node node) {
        switch (settings.getProperty(BUILDER, "").replaceAll(".*\\.", "")) {
            case "AlterCredentialsTest$TestPrincipalBuilderReturningAuthorized",
                    "DescribeCredentialsTest$TestPrincipalBuilderReturningAuthorized" ->
                    settings.remove("authorizer.class.name");
            case "SslEndToEndAuthorizationTest$TestPrincipalBuilder" ->
                    settings.put(
                            "ssl.principal.mapping.rules",
                            "RULE:^O=A server,CN=.*$/server/,RULE:^O=A .*,CN=super-user$/server/,DEFAULT");
            case "AbstractAuthorizerIntegrationTest$PrincipalBuilder" -> {
                // This builder names a client after its listener.
                requireLogins(
                        settings,
                        node,
                        List.of("BROKER", "CLIENT", "CONTROLLER"),
                        List.of("broker", "client"));
                addRelay(settings, node, "BROKER", () -> "broker");
                addRelay(settings, node, "CLIENT", () -> "client");
            }
            case "ControllerMutationQuotaTest$TestPrincipalBuilder" -> {
                requireLogins(
                        settings,
                        node,
                        List.of("PLAINTEXT"),
                        List.of("ANONYMOUS", "ThrottledPrincipal", "UnboundedPrincipal"));
                settings.remove("security.inter.broker.protocol");
                settings.put("inter.broker.listener.name", "PLAINTEXT");
                addRelay(
                        settings,
                        node,
                        "PLAINTEXT",
                        () -> ControllerMutationQuotaTest.principal().getName());
            }
            default -> {
                return;
            }
        }
        settings.remove(BUILDER);
    }

    /** Turns on SASL for the listeners. Nodes log in as the first user. */
    private static void requireLogins(
            Properties settings, Node node, List<String> listeners, List<String> users) {
        var protocols = new TreeMap<>(Map.of("CONTROLLER", "PLAINTEXT"));
        String login =
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\" %s;"
                        .formatted(
                                users.get(0),
                                Relay.PASSWORD,
                                users.stream()
                                        .map(
                                                user ->
                                                        "user_%s=\"%s\""
                                                                .formatted(user, Relay.PASSWORD))
                                        .collect(Collectors.joining(" ")));
        for (String listener : listeners) {
            protocols.put(listener, "SASL_PLAINTEXT");
            if (!node.ports.containsKey(listener) && !listener.equals("CONTROLLER")) continue;
            settings.put(
                    "listener.name."
                            + listener.toLowerCase(Locale.ROOT)
                            + ".plain.sasl.jaas.config",
                    login);
        }
        settings.put(
                "listener.security.protocol.map",
                protocols.entrySet().stream()
                        .map(entry -> entry.getKey() + ":" + entry.getValue())
                        .collect(Collectors.joining(",")));
        for (String key :
                List.of(
                        "enabled.mechanisms",
                        "mechanism.inter.broker.protocol",
                        "mechanism.controller.protocol")) {
            settings.put("sasl." + key, "PLAIN");
        }
    }

    /** Moves the listener to another port, behind a relay on the port that the test knows. */
    private static void addRelay(
            Properties settings, Node node, String listener, Supplier<String> user) {
        Integer port = node.ports.get(listener);
        if (port == null) return;
        int hiddenPort = node.relays.computeIfAbsent(port, unused -> Relay.start(port, user));
        settings.put(
                "listeners",
                settings.getProperty("listeners").replace(":" + port, ":" + hiddenPort));
    }
}

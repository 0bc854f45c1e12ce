package jackdaw;

import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.isStatic;
import static net.bytebuddy.matcher.ElementMatchers.nameContains;
import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.not;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import kafka.api.QuotaTestClients;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.test.KafkaClusterTestKit;
import org.apache.kafka.server.common.MetadataVersion;
import scala.Tuple2;

/** The behaviour that the harness changes in Kafka's classes. No test method is among it. */
final class Rewrites {
    private static final Swap.Replacement SKIP = call -> null;

    static void install() {
        rewriteForBothBrokers();
        if (Node.COMMAND == null) return;
        replaceServers();
        replaceMetrics();
    }

    private static void rewriteForBothBrokers() {
        Swap.replace(
                "org.apache.kafka.server.ServerSocketFactory$KafkaServerSocketFactory",
                "ServerSocketFactory",
                named("openServerSocket"),
                call -> {
                    call.args()[1] = Ports.allocate((InetSocketAddress) call.args()[1]);
                    return call.proceed();
                });
        // The checks for threads that outlive a test judge Java code, including the harness.
        Swap.replace(
                "org.apache.kafka.common.test.junit.ClusterTestExtensions",
                "ClusterInstanceParameterResolver",
                namedOneOf("provideTestTemplateInvocationContexts", "afterEach"),
                call ->
                        call.method().getName().equals("afterEach")
                                ? null
                                : dropCombinedRuns(((Stream<?>) call.proceed()).toList()));
        Swap.replace(
                "kafka.server.QuorumTestHarness$",
                "Server",
                named("verifyNoUnexpectedThreads"),
                SKIP);
    }

    /** Where a test offers both types of cluster, it only runs with separate controllers. */
    private static Stream<?> dropCombinedRuns(List<?> runs) {
        List<Object> separate =
                runs.stream().filter(run -> !isCombined(run)).map(Rewrites::getConfig).toList();
        return runs.stream()
                .filter(
                        run ->
                                !isCombined(run)
                                        || separate.stream()
                                                .noneMatch(config -> config == getConfig(run)));
    }

    private static boolean isCombined(Object run) {
        return (boolean) StandIns.readField(run, "isCombined");
    }

    private static Object getConfig(Object run) {
        return StandIns.readField(run, "clusterConfig");
    }

    /** Each of Kafka's harnesses starts its nodes through BrokerServer and ControllerServer. */
    private static void replaceServers() {
        var ownMethods =
                isPublic()
                        .and(not(isStatic()))
                        .and(not(nameContains("$")))
                        .and(not(nameStartsWith("logIdent")));
        Swap.replace("kafka.server.BrokerServer", "Server", ownMethods, Server::answer);
        Swap.replace("kafka.server.ControllerServer", "Server", ownMethods, Server::answer);
        Swap.replace(
                "org.apache.kafka.common.test.KafkaClusterTestKit",
                "TestKitNode",
                named("close"),
                call -> {
                    Node.discard((KafkaClusterTestKit) call.self());
                    return call.proceed();
                });
        Swap.replace(
                "kafka.network.DynamicConnectionQuotaTest",
                "SocketServer",
                named("reconfigureServers"),
                Rewrites::choosePorts);
        // The tests ask for a metadata.version that their own release doesn't support in
        // production.
        Swap.replace(
                "org.apache.kafka.metadata.storage.Formatter",
                "FormatterException",
                named("setReleaseVersion"),
                call -> {
                    if (call.args()[0] instanceof MetadataVersion version
                            && !version.isProduction())
                        call.args()[0] = MetadataVersion.LATEST_PRODUCTION;
                    return call.proceed();
                });
        // Jackdaw serves no unreleased version of an API.
        Swap.replace(
                "kafka.server.GroupCoordinatorBaseRequestTest",
                "Server",
                named("isUnstableApiEnabled"),
                call -> false);
    }

    /**
     * Helpers that read a metric or a field of the Java broker, in tests that also check what
     * clients see. They get the value from elsewhere, or are left out.
     */
    private static void replaceMetrics() {
        Swap.replace(
                "kafka.api.EndToEndAuthorizationTest",
                "SaslSetup",
                named("confirmReauthenticationMetrics"),
                SKIP);
        Swap.replace(
                "org.apache.kafka.clients.consumer.ShareConsumerTest",
                "Consumer",
                named("verifyYammerMetricCount"),
                SKIP);
        Swap.replace(
                "org.apache.kafka.server.BootstrapControllersIntegrationTest",
                "ServerSocketFactory",
                nameStartsWith("verifySocketServer"),
                SKIP);
        Swap.replace(
                "org.apache.kafka.server.UncleanLeaderElectionTest",
                "ServerSocketFactory",
                named("getLeaderElectionCount"),
                call ->
                        Node.listRunning().stream()
                                .mapToLong(node -> node.metadata.countUncleanElections())
                                .max()
                                .orElseThrow());
        Swap.replace(
                "kafka.server.ControllerMutationQuotaTest",
                "Server",
                named("waitUserQuota"),
                call -> awaitMetadata());
        Swap.replace(
                "kafka.api.QuotaTestClients",
                "SaslSetup",
                namedOneOf(
                        "waitForQuotaUpdate",
                        "throttleMetric",
                        "verifyThrottleTimeMetric",
                        "verifyThrottleTimeRequestChannelMetric"),
                call ->
                        switch (call.method().getName()) {
                            case "waitForQuotaUpdate" -> awaitMetadata();
                            case "throttleMetric" ->
                                    findThrottleMetric(
                                            (QuotaTestClients) call.self(),
                                            call.args()[0].toString());
                            default -> null;
                        });
    }

    /** A change of `listeners` has port 0, but the harness has to know the ports. */
    private static Object choosePorts(Swap.Call call) {
        var changes = (Properties) ((Properties) call.args()[0]).clone();
        if (!changes.containsKey("listeners")) return call.proceed();
        String listeners =
                Node.listRunning()
                        .get(0)
                        .findBroker()
                        .choosePorts(changes.getProperty("listeners"));
        changes.put("listeners", listeners);
        call.args()[0] = changes;
        if (((Tuple2<?, ?>) call.args()[2])._1().equals("listeners"))
            call.args()[2] = new Tuple2<>("listeners", listeners);
        return call.proceed();
    }

    /** The client's metric of the throttle times that the broker has sent to it. */
    private static Metric findThrottleMetric(QuotaTestClients clients, String quotaType) {
        boolean isProducer = quotaType.equalsIgnoreCase("produce");
        var metrics = isProducer ? clients.producer().metrics() : clients.consumer().metrics();
        String name = (isProducer ? "produce" : "fetch") + "-throttle-time-max";
        return metrics.values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Object awaitMetadata() throws InterruptedException {
        List<Node> nodes = Node.listRunning();
        long newest =
                nodes.stream()
                        .mapToLong(node -> node.metadata.getImage().offset())
                        .max()
                        .orElseThrow();
        for (Node node : nodes)
            while (node.metadata.getImage().offset() < newest) Thread.sleep(Node.POLL_MS);
        return null;
    }
}

package jackdaw;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import kafka.network.ConnectionQuotas;
import kafka.network.SocketServer;
import kafka.raft.KafkaRaftManager;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaApis;
import kafka.server.KafkaConfig;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.BrokerLifecycleManager;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.storage.internals.log.LogManager;
import scala.Option;

/**
 * Stands in for BrokerServer and ControllerServer, whose method names it has. Everything it returns
 * comes from the node's files and responses. To make a test apply, add the method that it needs.
 */
record Server(Swap.Call call, Node node, String role) {
    static Object answer(Swap.Call call) throws Throwable {
        Method own = StandIns.findMethod(Server.class, call.method());
        if (own == null) {
            // Fields that the constructor sets are real. The others would be set by startup().
            Object field = call.proceed();
            if (field == null && call.method().getReturnType() != void.class)
                throw new CannotApply("the server's " + call.method().getName());
            return field;
        }
        Server server =
                call.self() instanceof BrokerServer broker
                        ? new Server(call, Node.get(broker.sharedServer()), "broker")
                        : new Server(
                                call,
                                Node.get(((ControllerServer) call.self()).sharedServer()),
                                "controller");
        return StandIns.invoke(own, server, call.args());
    }

    @SuppressWarnings("unchecked")
    void startup() throws Exception {
        node.shared.loader_$eq(
                StandIns.create(
                        MetadataLoader.class,
                        new Object() {
                            long lastAppliedOffset() {
                                return node.metadata.getImage().offset();
                            }
                        }));
        node.shared.raftManager_$eq(raftManager());
        node.start(role);
        if (call.self() instanceof ControllerServer controller) {
            controller
                    .socketServerFirstBoundPortFuture()
                    .complete(node.settings.getControllerPort());
        }
    }

    void shutdown() throws Exception {
        node.stop(role);
        // Tests don't wait for the metadata of a node without a loader.
        if (node.roles.isEmpty()) node.shared.loader_$eq(null);
    }

    void shutdown(Object timeout) throws Exception {
        shutdown();
    }

    void awaitShutdown() {
        synchronized (node) {
            // A shutdown holds this lock until the process has ended.
        }
    }

    boolean isShutdown() {
        return !node.roles.contains(role);
    }

    BrokerState brokerState() {
        return isShutdown() ? BrokerState.SHUTTING_DOWN : BrokerState.RUNNING;
    }

    int boundPort(ListenerName listener) {
        return node.ports.get(listener.value().toUpperCase(Locale.ROOT));
    }

    KafkaConfig config() {
        return node.settings.refresh((KafkaConfig) call.proceed());
    }

    Object metadataCache() {
        return node.metadata.createCache();
    }

    Object metrics() {
        throw new CannotApply("the server's metrics");
    }

    Object kafkaYammerMetrics() {
        return metrics();
    }

    Object logManager() {
        return StandIns.create(LogManager.class, new Logs(node));
    }

    Object replicaManager() {
        return StandIns.create(ReplicaManager.class, new Replicas(node));
    }

    Object controller() {
        return StandIns.create(Controller.class, new Quorum(node));
    }

    @SuppressWarnings("rawtypes")
    KafkaRaftManager raftManager() {
        return StandIns.create(KafkaRaftManager.class, new Quorum(node));
    }

    Object authorizerPlugin() {
        if (node.config.getString("authorizer.class.name").isEmpty()) return Option.empty();
        var authorizer = StandIns.create(Authorizer.class, new Acls(node));
        return Option.apply(Plugin.wrapInstance(authorizer, null, "authorizer.class.name"));
    }

    Object lifecycleManager() {
        return StandIns.create(
                BrokerLifecycleManager.class,
                new Object() {
                    Object initialUnfenceFuture() {
                        return completedFuture(null);
                    }

                    long brokerEpoch() {
                        return node.metadata.getImage().cluster().brokerEpoch(node.config.nodeId());
                    }
                });
    }

    Object socketServer() {
        return StandIns.create(
                SocketServer.class,
                new Object() {
                    int boundPort(ListenerName listener) {
                        return Server.this.boundPort(listener);
                    }

                    int connectionCount(InetAddress client) throws IOException {
                        return node.countConnections();
                    }

                    Object connectionQuotas() {
                        return StandIns.create(
                                ConnectionQuotas.class,
                                new Object() {
                                    int connectionRateForIp(InetAddress client) {
                                        return findConnectionRate(client);
                                    }

                                    int maxConnectionsPerIpForIp(InetAddress client) {
                                        return refreshConfig().maxConnectionsPerIp();
                                    }

                                    Object maxConnectionsPerIpOverrideForIp(InetAddress client) {
                                        var limits = refreshConfig().maxConnectionsPerIpOverrides();
                                        return Option.apply(limits.get("localhost"));
                                    }
                                });
                    }
                });
    }

    private KafkaConfig refreshConfig() {
        return node.settings.refresh(node.config);
    }

    private int findConnectionRate(InetAddress client) {
        var quotas = node.metadata.getImage().clientQuotas().entities();
        for (String ip : Arrays.asList(client.getHostAddress(), null)) {
            var quota =
                    quotas.get(
                            new ClientQuotaEntity(
                                    Collections.singletonMap(ClientQuotaEntity.IP, ip)));
            if (quota != null) return quota.quotas().get("connection_creation_rate").intValue();
        }
        return Integer.MAX_VALUE;
    }

    Object dataPlaneRequestProcessor() {
        return StandIns.create(
                KafkaApis.class,
                new Object() {
                    int brokerId() {
                        return node.config.nodeId();
                    }

                    Object clusterId() {
                        return node.shared.clusterId();
                    }

                    Object metadataCache() {
                        return node.metadata.createCache();
                    }

                    Object authorizerPlugin() {
                        return Server.this.authorizerPlugin();
                    }

                    boolean isConsumerGroupProtocolEnabled() {
                        return node.config
                                        .getList("group.coordinator.rebalance.protocols")
                                        .contains("consumer")
                                && node.metadata
                                        .getImage()
                                        .features()
                                        .finalizedVersions()
                                        .containsKey("group.version");
                    }
                });
    }

    Object groupCoordinator() {
        return StandIns.create(
                GroupCoordinator.class,
                new Object() {
                    Object groupMetadataTopicConfigs() {
                        return Map.of(
                                "cleanup.policy",
                                "compact",
                                "compression.type",
                                "producer",
                                "segment.bytes",
                                node.config.getInt("offsets.topic.segment.bytes").toString());
                    }
                });
    }

    DelegationTokenCache tokenCache() {
        var cache = new DelegationTokenCache(ScramMechanism.mechanismNames());
        for (var token : node.metadata.getImage().delegationTokens().tokens().values()) {
            var information = token.tokenInformation();
            cache.updateCache(
                    new DelegationToken(information, information.tokenId().getBytes()), Map.of());
        }
        return cache;
    }

    Object credentialProvider() {
        var provider = new CredentialProvider(ScramMechanism.mechanismNames(), tokenCache());
        node.metadata
                .getImage()
                .scram()
                .mechanisms()
                .forEach(
                        (mechanism, users) ->
                                users.forEach(
                                        (user, data) ->
                                                provider.updateCredential(
                                                        mechanism, user, data.toCredential())));
        return provider;
    }
}

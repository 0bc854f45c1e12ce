package jackdaw;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Starts a cluster for each application context of a {@link JackdawTest}, and closes it with the
 * context. Contexts can't share a cluster: the listeners of a cached one would stay in their groups
 * and take the records of the others.
 */
final class SpringCustomizerFactory implements ContextCustomizerFactory {
  static final String CLUSTER_BEAN = "jackdawSharedCluster";

  private static final int HEARTBEAT_INTERVAL_MS = 200;

  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    JackdawTest options =
        TestContextAnnotationUtils.findMergedAnnotation(testClass, JackdawTest.class);
    return options == null
        ? null
        : new Customizer(options, TestClasses.findPreparingClass(testClass));
  }

  /**
   * Equal customizers share a cached context. A class that changes the baseline of its cluster in a
   * {@code @BeforeAll} method is the {@code owner} of a separate one.
   */
  private record Customizer(JackdawTest options, Class<?> owner) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      boolean inherits =
          context.getParent() != null && context.getParent().containsBean(CLUSTER_BEAN);
      SharedCluster cluster =
          inherits
              ? context.getParent().getBean(CLUSTER_BEAN, SharedCluster.class)
              : register(context.getBeanFactory());
      MutablePropertySources sources = context.getEnvironment().getPropertySources();
      sources.addFirst(new MapPropertySource("jackdaw", listProperties(cluster.kafka)));
      if (!cluster.kafka.isExisting()) {
        // With "latest", a consumer skips the records that a test produced before starting it.
        Map<String, Object> defaults =
            Map.of("spring.kafka.consumer.auto-offset-reset", "earliest");
        sources.addLast(new MapPropertySource("jackdawDefaults", defaults));
      }
    }

    private SharedCluster register(ConfigurableListableBeanFactory beans) {
      SharedCluster cluster = new SharedCluster(options, shortenHeartbeats(options));
      beans.registerSingleton(CLUSTER_BEAN, cluster);
      beans.registerSingleton("jackdaw", cluster.kafka);
      // Beans are destroyed in reverse order, so the cluster outlives its clients.
      ((DefaultSingletonBeanRegistry) beans).registerDisposableBean(CLUSTER_BEAN, cluster::close);
      return cluster;
    }
  }

  /**
   * Members of KIP-848 and share groups learn of a new assignment only at a heartbeat. At Kafka's
   * interval of 5 seconds, moving a partition between two listeners takes up to 10.
   */
  private static Jackdaw.Builder shortenHeartbeats(JackdawTest options) {
    Jackdaw.Builder builder = Jackdaw.builder();
    for (String prefix : List.of("group.consumer.", "group.share.")) {
      boolean isConfigured =
          Arrays.stream(options.config())
              .anyMatch(entry -> entry.strip().startsWith(prefix) && entry.contains("heartbeat"));
      if (!isConfigured && ExistingCluster.findAddress() == null) {
        builder.config(prefix + "min.heartbeat.interval.ms", HEARTBEAT_INTERVAL_MS);
        builder.config(prefix + "heartbeat.interval.ms", HEARTBEAT_INTERVAL_MS);
      }
    }
    return builder;
  }

  /** Also covers the client-specific properties, which could point to a production cluster. */
  private static Map<String, Object> listProperties(Jackdaw kafka) {
    Map<String, Object> client = kafka.clientProperties();
    Object servers = client.get("bootstrap.servers");
    Map<String, Object> properties = new HashMap<>();
    properties.put("jackdaw.bootstrap-servers", servers);
    properties.put("spring.cloud.stream.kafka.binder.brokers", servers);
    properties.put("spring.cloud.stream.kafka.streams.binder.brokers", servers);
    kafka
        .findSchemaRegistryUrl()
        .ifPresent(
            url -> {
              properties.put("jackdaw.schema-registry-url", url);
              client.put("schema.registry.url", url);
            });
    for (String scope : List.of("", "consumer.", "producer.", "streams.", "admin.")) {
      String prefix = "spring.kafka." + scope;
      if (!scope.equals("admin.")) {
        properties.put(prefix + "bootstrap-servers", servers);
      }
      properties.put(prefix + "security.protocol", client.get("security.protocol"));
      client.forEach((name, value) -> properties.put(prefix + "properties." + name, value));
    }
    return properties;
  }
}

package jackdaw;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each test of a JUnit class a Kafka cluster in a clean state. The cluster is injected into
 * parameters and unassigned fields of type {@link Jackdaw}.
 *
 * <p>Classes with the same options share a cluster, which is {@link #reset} between tests. Tests
 * that run in parallel get separate clusters. Whatever a {@code @BeforeAll} method does to the
 * cluster is kept for all tests of its class, which then take turns.
 *
 * <p>In a Spring test, each application context has its own cluster, and the {@code spring.kafka}
 * properties point to it. Tests that share a context take turns.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(JackdawExtension.class)
public @interface JackdawTest {
  /** The number of brokers. */
  int brokers() default 1;

  /**
   * The port of the first broker, or 0 for free ports. Further brokers take the following ports.
   * Only one cluster can have a port, so such tests can't run in parallel.
   */
  int port() default 0;

  /** The port of the schema registry, or 0 for a free one. */
  int registryPort() default 0;

  /** Topics to create. */
  String[] topics() default {};

  /** The number of partitions of each of the {@link #topics}. By default, the broker decides. */
  int partitions() default -1;

  /** The replication factor of each of the {@link #topics}. By default, the broker decides. */
  int replicas() default -1;

  /** Broker settings, each as {@code name=value}. */
  String[] config() default {};

  /** The path of a topic file with topics and records to create, as for {@code jackdaw apply}. */
  String apply() default "";

  /** Whether to add {@code SASL_SSL} listeners. Spring's clients then use them. */
  boolean secure() default false;

  /** How to restore the clean state between tests. */
  Reset reset() default Reset.ROLLBACK;
}

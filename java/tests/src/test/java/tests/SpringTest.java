package tests;

import static org.assertj.core.api.Assertions.assertThat;
import static tests.Runs.listValues;
import static tests.Runs.run;

import jackdaw.Jackdaw;
import jackdaw.JackdawTest;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.ClassMode;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

class SpringTest {
  private static final Set<Jackdaw> CLUSTERS = ConcurrentHashMap.newKeySet();

  @BeforeEach
  void forgetClusters() {
    CLUSTERS.clear();
  }

  /** The listener's topic is created automatically, and the other one by a bean. */
  @SpringBootConfiguration
  @EnableAutoConfiguration
  static class Application {
    @Bean
    NewTopic declared() {
      return new NewTopic("declared", 2, (short) 1);
    }

    @KafkaListener(topics = "orders", groupId = "billing")
    @SendTo("invoices")
    String bill(String order) {
      return "invoice for " + order;
    }
  }

  @JackdawTest
  @SpringBootTest(
      properties = {
        "spring.main.banner-mode=off",
        "spring.kafka.consumer.bootstrap-servers=127.0.0.1:1"
      })
  abstract static class Base {
    @Autowired KafkaTemplate<String, String> template;

    @Value("${spring.kafka.properties.schema.registry.url}")
    String registryUrl;

    @RepeatedTest(3)
    void listenerSeesOnlyThisTestsRecord(Jackdaw kafka) {
      CLUSTERS.add(kafka);
      String order = UUID.randomUUID().toString();
      template.send("orders", order).join();
      assertThat(listValues(kafka.records("invoices", 1, Runs.TIMEOUT)))
          .containsExactly("invoice for " + order);
      assertThat(template.partitionsFor("declared")).hasSize(2);
      assertThat(listValues(kafka.records("declared"))).containsExactly(listSeeds());
      assertThat(registryUrl).isEqualTo(kafka.schemaRegistryUrl());
    }

    String[] listSeeds() {
      return new String[0];
    }
  }

  static class First extends Base {}

  static class Second extends Base {
    @Autowired
    Second(Jackdaw kafka) {
      CLUSTERS.add(kafka);
    }

    @Nested
    class Inner {
      @Test
      void test(@Autowired Jackdaw bean, Jackdaw parameter) {
        assertThat(bean).isSameAs(parameter);
      }
    }
  }

  @DirtiesContext
  @JackdawTest(secure = true)
  @TestPropertySource(properties = "spring.kafka.consumer.auto-offset-reset=latest")
  static class Secure extends Base {}

  static class Seeded extends Base {
    @BeforeAll
    static void seed(Jackdaw kafka) {
      kafka.produce("declared", "seed");
    }

    @Override
    String[] listSeeds() {
      return new String[] {"seed"};
    }
  }

  /** JUnit calls Jackdaw's extension first, and then Spring's, which closes the context. */
  @JackdawTest(topics = "orders")
  @SpringJUnitConfig(Dirtied.Empty.class)
  @DirtiesContext(classMode = ClassMode.BEFORE_EACH_TEST_METHOD)
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class Dirtied {
    static Jackdaw fromStaticField;
    Jackdaw fromField;
    @Autowired Environment environment;

    static class Empty {}

    @BeforeEach
    void prepare() {
      fromField.produce("orders", "prepared");
    }

    @Test
    void test(Jackdaw kafka) {
      assertThat(kafka).isSameAs(fromField).isSameAs(fromStaticField);
      assertThat(environment.getProperty("jackdaw.bootstrap-servers"))
          .isEqualTo(kafka.bootstrapServers());
      assertThat(listValues(kafka.records("orders"))).containsExactly("prepared");
    }
  }

  @Test
  void testsGetTheClusterOfTheContextThatReplacesADirtyOne() {
    run(Dirtied.class).assertPassed(1);
    assertThat(Dirtied.fromStaticField).isNull();
  }

  @JackdawTest
  @SpringJUnitConfig(Dirtied.Empty.class)
  abstract static class Contract {
    @BeforeAll
    static void seed(Jackdaw kafka) {
      kafka.produce("orders", "seed");
    }

    @Nested
    class Inner {
      @Test
      void test(Jackdaw kafka) {
        assertThat(kafka.records("orders")).hasSize(1);
      }
    }
  }

  static class Implementation extends Contract {}

  @Test
  void inheritedNestedClassThatWouldMissItsSetupIsRefused() {
    assertThat(run(Implementation.class).failures)
        .singleElement()
        .satisfies(failure -> assertThat(failure).hasMessageContaining("inherited @Nested"));
  }

  @Test
  void cachedContextSurvivesOtherContexts() {
    run(First.class, Secure.class, Seeded.class, Second.class).assertPassed(13);
    assertThat(CLUSTERS).hasSize(3).filteredOn(kafka -> kafka.home().toFile().exists()).hasSize(1);
  }

  @Test
  void parallelTestsOfOneContextTakeTurns() {
    run(Runs.PARALLEL, First.class, Second.class).assertPassed(7);
    assertThat(CLUSTERS).hasSize(1);
  }
}

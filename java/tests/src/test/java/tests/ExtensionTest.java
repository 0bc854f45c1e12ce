package tests;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static tests.Runs.listValues;
import static tests.Runs.run;

import jackdaw.Jackdaw;
import jackdaw.JackdawTest;
import jackdaw.RequestFault;
import java.lang.invoke.MethodHandles;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ExtensionTest {
  private static final Set<Jackdaw> CLUSTERS = ConcurrentHashMap.newKeySet();

  @BeforeEach
  void forgetClusters() {
    CLUSTERS.clear();
  }

  private static void expectOnly(Jackdaw kafka, String... values) {
    CLUSTERS.add(kafka);
    assertThat(listValues(kafka.records("orders"))).containsExactly(values);
    kafka.produce("orders", "left behind");
    assertThat(kafka.records("orders")).hasSize(values.length + 1);
  }

  @JackdawTest(topics = "orders")
  abstract static class Base {}

  static class Injected extends Base {
    private final Jackdaw fromConstructor;
    private Jackdaw fromField;

    Injected(Jackdaw kafka) {
      fromConstructor = kafka;
    }

    @RepeatedTest(2)
    void test(Jackdaw kafka) {
      assertThat(kafka).isSameAs(fromConstructor).isSameAs(fromField);
      expectOnly(kafka);
    }

    @Nested
    class Inner {
      @Test
      void test() {
        expectOnly(fromField);
      }
    }
  }

  static class Vandal extends Base {
    static Jackdaw kafka;

    @RepeatedTest(2)
    void test() {
      expectOnly(kafka);
      kafka.fail(RequestFault.on("Produce").error("INVALID_RECORD"));
      kafka.pauseBroker(1);
    }
  }

  static class Parameterized extends Base {
    static List<String> listAddresses(Jackdaw kafka) {
      return List.of(kafka.bootstrapServers(), kafka.bootstrapServers());
    }

    @ParameterizedTest
    @MethodSource("listAddresses")
    void test(String address, Jackdaw kafka) {
      assertThat(kafka.bootstrapServers()).isEqualTo(address);
      expectOnly(kafka);
    }
  }

  @Test
  void classesShareOneCleanClusterThatEndsWithTheRun() {
    run(Injected.class, Vandal.class, Parameterized.class).assertPassed(7);
    assertThat(CLUSTERS).hasSize(1).map(Jackdaw::home).allSatisfy(ExtensionTest::expectDeleted);
  }

  private static void expectDeleted(Path home) {
    assertThat(home).doesNotExist();
  }

  static class Seeded extends Base {
    @BeforeAll
    static void seed(Jackdaw kafka) {
      kafka.produce("orders", "seed");
    }

    @RepeatedTest(3)
    void test(Jackdaw kafka) {
      expectOnly(kafka, "seed");
    }
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class SeededByInstance extends Base {
    Jackdaw kafka;

    @BeforeAll
    void seed() {
      kafka.produce("orders", "other seed");
    }

    @RepeatedTest(2)
    void test() {
      expectOnly(kafka, "other seed");
      assertThatThrownBy(kafka::checkpoint).hasMessageContaining("@BeforeAll");
    }
  }

  static class Spoiler extends Base {
    @Test
    void takesCheckpoint(Jackdaw kafka) {
      expectOnly(kafka);
      kafka.checkpoint();
    }

    @Test
    void closes(Jackdaw kafka) {
      expectOnly(kafka);
      kafka.close();
    }
  }

  @Test
  void setupOfOneClassOrTestNeverReachesAnother() {
    run(Vandal.class, Seeded.class, SeededByInstance.class, Spoiler.class, Injected.class)
        .assertPassed(12);
  }

  static class Simultaneous extends Base {
    static final CyclicBarrier BOTH_RUNNING = new CyclicBarrier(2);

    @RepeatedTest(2)
    void test(Jackdaw kafka) throws Exception {
      BOTH_RUNNING.await(60, SECONDS);
      expectOnly(kafka);
    }
  }

  @Test
  void parallelTestsGetSeparateClustersOrTakeTurns() {
    run(Runs.PARALLEL, Simultaneous.class).assertPassed(2);
    assertThat(CLUSTERS).hasSize(2);
    run(Runs.PARALLEL, Seeded.class, Injected.class).assertPassed(6);
  }

  static class Failing extends Base {
    @Test
    void test(Jackdaw kafka) {
      kafka.records("orders", 1, Duration.ofMillis(200));
    }
  }

  @JackdawTest(config = "num.partitions=many")
  static class Misconfigured {
    @Test
    void test() {}
  }

  @Test
  void failuresAreExplained() {
    Runs results = run(Failing.class, Misconfigured.class);
    assertThat(results.failures).hasSize(2);
    assertThat(results.failures.get(0).getSuppressed()[0])
        .hasMessageStartingWith("jackdaw why orders:\n");
    assertThat(results.failures.get(1)).hasMessageContaining("num.partitions");
  }

  abstract static class OnChosenPorts {
    @RepeatedTest(2)
    void test(Jackdaw kafka) {
      JackdawTest options = getClass().getAnnotation(JackdawTest.class);
      assertThat(kafka.bootstrapServers()).endsWith(":" + options.port());
      assertThat(kafka.schemaRegistryUrl()).endsWith(":" + options.registryPort());
      expectOnly(kafka);
    }
  }

  /** An annotation only takes constants, and the free ports aren't known until the test runs. */
  private static Class<?> compileSample(Path directory, String name, String options)
      throws Exception {
    String source =
        "package tests; @jackdaw.JackdawTest(%s) class %s extends ExtensionTest.OnChosenPorts {}";
    Path file = directory.resolve(name + ".java");
    Files.writeString(file, source.formatted(options, name));
    var compiler = ToolProvider.getSystemJavaCompiler();
    assertThat(compiler.run(null, null, null, "-proc:none", file.toString())).isZero();
    byte[] compiled = Files.readAllBytes(directory.resolve(name + ".class"));
    return MethodHandles.lookup().defineClass(compiled);
  }

  @Test
  void classesWithDifferentOptionsTakeTurnsOnTheSamePorts(@TempDir Path directory)
      throws Exception {
    Class<?> first;
    Class<?> second;
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    try (var broker = new ServerSocket(0, 1, loopback);
        var registry = new ServerSocket(0, 1, loopback)) {
      String options =
          "topics = \"orders\", port = %s, registryPort = %s"
              .formatted(broker.getLocalPort(), registry.getLocalPort());
      first = compileSample(directory, "OnePartition", options);
      second = compileSample(directory, "TwoPartitions", options + ", partitions = 2");
    }
    run(first, second).assertPassed(4);
    assertThat(CLUSTERS).hasSize(2);
  }

  @JackdawTest(brokers = 3)
  static class Replicated {
    @Test
    void test() {}
  }

  @Test
  void existingClusterKeepsItsRecordsAndSkipsTestsThatNeedControl() {
    try (Jackdaw existing = Jackdaw.builder().topics("orders").start()) {
      existing.produce("orders", "old");
      System.setProperty("jackdaw.existing.cluster", existing.bootstrapServers());
      Runs results =
          run(Seeded.class, Injected.class, Vandal.class, Replicated.class, Misconfigured.class);

      results.assertPassed(6);
      assertThat(String.join("\n", results.skipReasons))
          .hasLineCount(4)
          .contains("\"fail\" requires", "3 brokers", "broker settings");
      assertThat(listValues(existing.records("orders"))).hasSize(10).startsWith("old", "seed");
    } finally {
      System.clearProperty("jackdaw.existing.cluster");
    }
  }
}

package tests;

import static org.assertj.core.api.Assertions.assertThat;

import jackdaw.KafkaRecord;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs sample test classes in a JUnit launcher of their own. */
public final class Runs implements TestExecutionListener {
  /** Long enough for a busy machine. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  static final Map<String, String> PARALLEL =
      Map.of(
          "junit.jupiter.execution.parallel.enabled", "true",
          "junit.jupiter.execution.parallel.mode.default", "concurrent",
          "junit.jupiter.execution.parallel.config.strategy", "fixed",
          "junit.jupiter.execution.parallel.config.fixed.parallelism", "4");

  public final List<Throwable> failures = new CopyOnWriteArrayList<>();
  final List<String> skipReasons = new CopyOnWriteArrayList<>();
  private final List<String> passed = new CopyOnWriteArrayList<>();

  /** Runs the classes one after the other, in this order. */
  public static Runs run(Class<?>... classes) {
    return run(Map.of(), classes);
  }

  static Runs run(Map<String, String> configuration, Class<?>... classes) {
    Runs results = new Runs();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(Arrays.stream(classes).map(DiscoverySelectors::selectClass).toList())
                .configurationParameters(configuration)
                .build(),
            results);
    return results;
  }

  static List<String> listValues(List<KafkaRecord> records) {
    return records.stream().map(KafkaRecord::value).toList();
  }

  Runs assertPassed(int count) {
    if (!failures.isEmpty()) {
      throw new AssertionError("A sample test failed", failures.get(0));
    }
    assertThat(passed).hasSize(count);
    return this;
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    skipReasons.add(reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    switch (result.getStatus()) {
      case FAILED -> failures.add(result.getThrowable().orElseThrow());
      case ABORTED -> skipReasons.add(result.getThrowable().orElseThrow().getMessage());
      default -> {
        if (test.isTest()) {
          passed.add(test.getDisplayName());
        }
      }
    }
  }
}

package jackdaw;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.springframework.context.ApplicationContext;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.util.ClassUtils;

/** The calls from {@link JackdawExtension} into Spring, which is optional. */
final class SpringSupport {
  private static final boolean HAS_SPRING_KAFKA =
      ClassUtils.isPresent(
          "org.springframework.kafka.listener.MessageListenerContainer",
          SpringSupport.class.getClassLoader());

  private static final boolean HAS_STREAMS =
      ClassUtils.isPresent(
          "org.apache.kafka.streams.KafkaStreams", SpringSupport.class.getClassLoader());

  private SpringSupport() {}

  static SharedCluster findCluster(ExtensionContext context) {
    ApplicationContext application = SpringExtension.getApplicationContext(context);
    if (!application.containsBean(SpringCustomizerFactory.CLUSTER_BEAN)) {
      throw new JackdawException(
          "The Spring context was loaded without @JackdawTest. Put the annotation on the class"
              + " that configures the context.");
    }
    return application.getBean(SpringCustomizerFactory.CLUSTER_BEAN, SharedCluster.class);
  }

  /** JUnit fails if two extensions offer to resolve a parameter. */
  static boolean resolves(ParameterContext parameter, ExtensionContext context) {
    return new SpringExtension().supportsParameter(parameter, context);
  }

  /** Returns whether the application has share consumers. */
  static boolean awaitListeners(ExtensionContext context, boolean isRolledBack) {
    if (!HAS_SPRING_KAFKA) {
      return false;
    }
    ApplicationContext application = SpringExtension.getApplicationContext(context);
    if (HAS_STREAMS) {
      SpringStreams.awaitRunning(application);
    }
    return SpringListeners.awaitReady(application, findCluster(context).kafka, isRolledBack);
  }

  /** Closes the context of a test class, and removes it from Spring's cache. */
  static void evictContext(Class<?> testClass) {
    TestContext context = new TestContextManager(testClass).getTestContext();
    context.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
  }
}

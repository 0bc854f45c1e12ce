package jackdaw;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/**
 * Implements {@link JackdawTest}. A cluster belongs to a Spring context, to a class that asks for
 * it outside a test, or else to a single test. The last two borrow it from the pool.
 */
final class JackdawExtension
    implements ExecutionCondition,
        BeforeAllCallback,
        TestInstancePostProcessor,
        BeforeEachCallback,
        BeforeTestExecutionCallback,
        ParameterResolver,
        InvocationInterceptor,
        TestExecutionExceptionHandler {
  private static final Namespace NAMESPACE = Namespace.create(JackdawExtension.class);

  /** A value that JUnit closes with its context. JUnit before 5.13 ignores AutoCloseable. */
  @SuppressWarnings("deprecation")
  private record Scoped<T>(T value, Runnable cleanup)
      implements Store.CloseableResource, AutoCloseable {
    @Override
    public void close() {
      cleanup.run();
    }
  }

  /** Attached to a test's failure, so that reports and IDEs show it with the stack trace. */
  private static final class Diagnosis extends Exception {
    private static final long serialVersionUID = 1L;

    Diagnosis(String findings) {
      super(findings, null, false, false);
    }

    @Override
    public String toString() {
      return getMessage();
    }
  }

  /** Lets a constructor get the cluster of its test. JUnit before 5.12 doesn't call this. */
  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  /** Decides before Spring loads a context, where an aborted start would count as a failure. */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (ExistingCluster.findAddress() != null && context.getTestMethod().isEmpty()) {
      try {
        ClusterPool pool = getPool(context);
        pool.release(pool.take(findOptions(context)));
      } catch (TestAbortedException e) {
        return ConditionEvaluationResult.disabled(e.getMessage());
      }
    }
    return ConditionEvaluationResult.enabled("The cluster suits the test");
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    Class<?> testClass = context.getRequiredTestClass();
    if (usesSpring(context)) {
      context
          .getParent()
          .flatMap(ExtensionContext::getTestClass)
          .ifPresent(outer -> TestClasses.ensureSameOwner(testClass, outer));
    }
    for (Field field : TestClasses.findClusterFields(testClass, true)) {
      StaticFields.Claim claim = StaticFields.claim(field, findCluster(context).kafka);
      context.getStore(NAMESPACE).put(field, new Scoped<>(claim, claim::release));
    }
    if (usesSpring(context) && TestClasses.findPreparingClass(testClass) == testClass) {
      // No other class can use this context: see SpringCustomizerFactory.
      Runnable cleanup = () -> SpringSupport.evictContext(testClass);
      context.getStore(NAMESPACE).put(SpringSupport.class, new Scoped<>(testClass, cleanup));
    }
  }

  @Override
  public void postProcessTestInstance(Object instance, ExtensionContext context)
      throws IllegalAccessException {
    if (context.getTestInstanceLifecycle().equals(Optional.of(Lifecycle.PER_CLASS))
        && context.getTestMethod().isEmpty()) {
      injectFields(instance, context);
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IllegalAccessException {
    prepareTest(context);
  }

  /** With {@code @DirtiesContext}, Spring's callback may have replaced the cluster after ours. */
  @Override
  public void interceptBeforeEachMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    prepareTest(context);
    invocation.proceed();
  }

  @Override
  public void beforeTestExecution(ExtensionContext context) throws IllegalAccessException {
    prepareTest(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Jackdaw.class
        && !(usesSpring(context) && SpringSupport.resolves(parameter, context));
  }

  @Override
  public Jackdaw resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return provide(context);
  }

  @Override
  public void interceptBeforeAllMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    boolean prepares =
        TestClasses.canReachCluster(method.getExecutable(), context.getRequiredTestClass())
            && (usesSpring(context) || findBorrowed(context) != null);
    if (!prepares) {
      invocation.proceed();
      return;
    }
    SharedCluster cluster = findCluster(context);
    refreshStaticFields(context, cluster);
    if (context.getTestInstance().isPresent()) {
      injectFields(context.getRequiredTestInstance(), context);
    }
    cluster.beginTurn(findClients(context), true);
    try {
      invocation.proceed();
      cluster.keepChanges();
    } finally {
      cluster.endTurn();
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    if (!(failure instanceof TestAbortedException)) {
      try {
        Jackdaw kafka = beginTest(context).kafka;
        String topic = kafka.awaitedTopic;
        failure.addSuppressed(
            new Diagnosis(
                topic == null
                    ? "jackdaw why:\n" + kafka.why()
                    : "jackdaw why " + topic + ":\n" + kafka.why(topic)));
      } catch (JackdawException e) {
        failure.addSuppressed(new Diagnosis(e.getMessage()));
      }
    }
    throw failure;
  }

  private static void prepareTest(ExtensionContext context) throws IllegalAccessException {
    refreshStaticFields(context, beginTest(context));
    for (Object instance : context.getRequiredTestInstances().getAllInstances()) {
      injectFields(instance, context);
    }
  }

  private static void refreshStaticFields(ExtensionContext context, SharedCluster cluster) {
    streamClasses(context)
        .flatMap(type -> TestClasses.findClusterFields(type, true).stream())
        .forEach(field -> StaticFields.refresh(field, cluster.kafka));
  }

  private static void injectFields(Object instance, ExtensionContext context)
      throws IllegalAccessException {
    for (Field field : TestClasses.findClusterFields(instance.getClass(), false)) {
      field.setAccessible(true);
      if (field.get(instance) == null || Jackdaw.isStale(field.get(instance))) {
        field.set(instance, provide(context));
      }
    }
  }

  private static Jackdaw provide(ExtensionContext context) {
    return (isSingleTest(context) ? beginTest(context) : findCluster(context)).kafka;
  }

  /** A {@code @MethodSource} runs in the context of a template, which contains several tests. */
  private static boolean isSingleTest(ExtensionContext context) {
    boolean isTemplate =
        AnnotationSupport.isAnnotated(context.getTestMethod(), TestTemplate.class)
            && context.getParent().flatMap(ExtensionContext::getTestMethod).isEmpty();
    return context.getTestMethod().isPresent() && !isTemplate;
  }

  /** Gives the test its turn on a cluster, unless it already has it. */
  private static SharedCluster beginTest(ExtensionContext context) {
    Store store = context.getStore(NAMESPACE);
    SharedCluster begun = unwrap(store.get(SharedCluster.class), SharedCluster.class);
    if (begun != null) {
      if (begun.kafka.isRunning() || !usesSpring(context) || findCluster(context) == begun) {
        return begun;
      }
      ((Scoped<?>) store.remove(SharedCluster.class)).close();
    }
    if (usesSpring(context) || findBorrowed(context) != null) {
      SharedCluster cluster = findCluster(context);
      cluster.beginTurn(findClients(context), false);
      store.put(SharedCluster.class, new Scoped<>(cluster, cluster::endTurn));
      return cluster;
    }
    ClusterPool pool = getPool(context);
    SharedCluster cluster = pool.take(findOptions(context));
    try {
      cluster.beginTurn(SharedCluster.Clients.NONE, true);
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
    Runnable cleanup =
        () -> {
          cluster.endTurn();
          pool.release(cluster);
        };
    store.put(SharedCluster.class, new Scoped<>(cluster, cleanup));
    return cluster;
  }

  /** Returns the cluster that all tests of the class use. */
  private static SharedCluster findCluster(ExtensionContext context) {
    if (usesSpring(context)) {
      return SpringSupport.findCluster(context);
    }
    // Before JUnit 5.12, the constructors of parallel tests all run in the context of their class.
    synchronized (context) {
      SharedCluster borrowed = findBorrowed(context);
      return borrowed == null ? borrow(context) : borrowed;
    }
  }

  private static SharedCluster borrow(ExtensionContext context) {
    ClusterPool pool = getPool(context);
    SharedCluster cluster = pool.take(findOptions(context));
    context
        .getStore(NAMESPACE)
        .put(cluster.options, new Scoped<>(cluster, () -> pool.release(cluster)));
    // The class must not see what the previous test left, or add to the baseline by accident.
    cluster.beginTurn(SharedCluster.Clients.NONE, false);
    cluster.endTurn();
    return cluster;
  }

  /** A store also finds the values of enclosing contexts. */
  private static SharedCluster findBorrowed(ExtensionContext context) {
    return unwrap(context.getStore(NAMESPACE).get(findOptions(context)), SharedCluster.class);
  }

  private static SharedCluster.Clients findClients(ExtensionContext context) {
    return usesSpring(context)
        ? isRolledBack -> SpringSupport.awaitListeners(context, isRolledBack)
        : SharedCluster.Clients.NONE;
  }

  private static ClusterPool getPool(ExtensionContext context) {
    Object scoped =
        context
            .getRoot()
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(
                ClusterPool.class,
                key -> {
                  ClusterPool pool = new ClusterPool();
                  return new Scoped<>(pool, pool::closeAll);
                });
    return unwrap(scoped, ClusterPool.class);
  }

  private static <T> T unwrap(Object scoped, Class<T> type) {
    return scoped == null ? null : type.cast(((Scoped<?>) scoped).value());
  }

  private static JackdawTest findOptions(ExtensionContext context) {
    return streamClasses(context)
        .flatMap(type -> AnnotationSupport.findAnnotation(type, JackdawTest.class).stream())
        .findFirst()
        .orElseThrow(() -> new ExtensionConfigurationException("@JackdawTest is missing"));
  }

  private static boolean usesSpring(ExtensionContext context) {
    return streamClasses(context).anyMatch(TestClasses::usesSpring);
  }

  /** The test class, followed by those that it is nested in. */
  private static Stream<Class<?>> streamClasses(ExtensionContext context) {
    return Stream.iterate(context, Objects::nonNull, child -> child.getParent().orElse(null))
        .flatMap(ancestor -> ancestor.getTestClass().stream());
  }
}

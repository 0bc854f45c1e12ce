package jackdaw;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** What the annotations and members of a test class say about its cluster. */
final class TestClasses {
  private static final String SPRING_EXTENSION =
      "org.springframework.test.context.junit.jupiter.SpringExtension";

  private TestClasses() {}

  /** Returns whether Spring's extension is registered, without loading any class of Spring. */
  static boolean usesSpring(Class<?> testClass) {
    return AnnotationSupport.findRepeatableAnnotations(testClass, ExtendWith.class).stream()
        .flatMap(annotation -> Arrays.stream(annotation.value()))
        .flatMap(
            extension ->
                Stream.<Class<?>>iterate(extension, Objects::nonNull, Class::getSuperclass))
        .anyMatch(extension -> extension.getName().equals(SPRING_EXTENSION));
  }

  static List<Field> findClusterFields(Class<?> testClass, boolean isStatic) {
    return ReflectionSupport.findFields(
        testClass,
        field ->
            field.getType() == Jackdaw.class
                && !Modifier.isFinal(field.getModifiers())
                && Modifier.isStatic(field.getModifiers()) == isStatic,
        HierarchyTraversalMode.TOP_DOWN);
  }

  /** Returns whether a {@code @BeforeAll} method has access to the cluster or to Spring beans. */
  static boolean canReachCluster(Method method, Class<?> testClass) {
    return !Modifier.isStatic(method.getModifiers())
        || method.getParameterCount() > 0
        || listEnclosing(testClass).stream()
            .anyMatch(type -> !findClusterFields(type, true).isEmpty());
  }

  /**
   * Returns the top-level test class if it or one of its nested classes may prepare the cluster in
   * a {@code @BeforeAll} method, and otherwise null.
   */
  static Class<?> findPreparingClass(Class<?> testClass) {
    List<Class<?>> enclosing = listEnclosing(testClass);
    Class<?> outermost = enclosing.get(enclosing.size() - 1);
    return prepares(outermost) ? outermost : null;
  }

  /**
   * Spring configures an inherited nested class from the class that declares it. So it wouldn't get
   * the separate context of the subclass that runs it, and would use another cluster.
   */
  static void ensureSameOwner(Class<?> nested, Class<?> outer) {
    if (findPreparingClass(nested) != findPreparingClass(outer)) {
      throw new JackdawException(
          "In Spring tests, @JackdawTest can't combine @BeforeAll with the inherited @Nested class "
              + nested.getName()
              + ". Use @BeforeEach instead, or declare the nested class in "
              + outer.getName()
              + ".");
    }
  }

  private static boolean prepares(Class<?> testClass) {
    return AnnotationSupport.findAnnotatedMethods(
                testClass, BeforeAll.class, HierarchyTraversalMode.TOP_DOWN)
            .stream()
            .anyMatch(method -> canReachCluster(method, testClass))
        || Arrays.stream(testClass.getDeclaredClasses())
            .anyMatch(member -> isInner(member) && prepares(member));
  }

  /** Returns the class, followed by the classes that it is nested in. */
  private static List<Class<?>> listEnclosing(Class<?> testClass) {
    List<Class<?>> classes = new ArrayList<>(List.of(testClass));
    for (Class<?> type = testClass; isInner(type); type = type.getEnclosingClass()) {
      classes.add(type.getEnclosingClass());
    }
    return classes;
  }

  private static boolean isInner(Class<?> type) {
    return type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
  }
}

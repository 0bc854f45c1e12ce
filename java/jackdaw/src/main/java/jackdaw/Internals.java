package jackdaw;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.util.ReflectionUtils;

/** Reads the private fields of other libraries' objects. A missing field is never an error. */
final class Internals {
  private Internals() {}

  /** Returns the object behind Spring's proxies. */
  static Object unwrap(Object bean) {
    Object target = AopProxyUtils.getSingletonTarget(bean);
    return target == null ? bean : unwrap(target);
  }

  /** Returns null if the owner is null or has no such field. */
  static Object readField(Object owner, String name) {
    Field field = owner == null ? null : ReflectionUtils.findField(owner.getClass(), name);
    return field == null ? null : read(owner, field);
  }

  /** Returns the non-null values of the instance fields that are declared with this type. */
  static <T> List<T> readFields(Object bean, Class<T> type) {
    Object owner = unwrap(bean);
    List<T> values = new ArrayList<>();
    ReflectionUtils.doWithFields(
        owner.getClass(),
        field -> {
          Object value = read(owner, field);
          if (value != null) {
            values.add(type.cast(value));
          }
        },
        field ->
            type.isAssignableFrom(field.getType()) && !Modifier.isStatic(field.getModifiers()));
    return values;
  }

  private static Object read(Object owner, Field field) {
    return field.trySetAccessible() ? ReflectionUtils.getField(field, owner) : null;
  }
}

package jackdaw;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/** Injects static fields, which several test classes may inherit from one base class. */
final class StaticFields {
  private static final List<Claim> CLAIMS = new ArrayList<>();

  /** A test class's use of a field. */
  record Claim(Field field, Jackdaw kafka) {
    void release() {
      synchronized (CLAIMS) {
        CLAIMS.remove(this);
        boolean isClaimed = CLAIMS.stream().anyMatch(other -> other.field.equals(field));
        if (!isClaimed && read(field) instanceof Jackdaw current && current.managed) {
          write(field, null);
        }
      }
    }
  }

  private StaticFields() {}

  /** Assigns the field, unless the test's own code has done so. */
  static Claim claim(Field field, Jackdaw kafka) {
    synchronized (CLAIMS) {
      if (CLAIMS.stream().anyMatch(other -> other.field.equals(field) && other.kafka != kafka)) {
        throw new JackdawException(
            "Test classes with different clusters are running at once, and share the static field "
                + field.getDeclaringClass().getName()
                + "."
                + field.getName()
                + ". Use an instance field or a parameter instead.");
      }
      field.setAccessible(true);
      if (read(field) == null) {
        write(field, kafka);
      }
      Claim claim = new Claim(field, kafka);
      CLAIMS.add(claim);
      return claim;
    }
  }

  /** Points the field to the cluster of a new Spring context, if the previous one was closed. */
  static void refresh(Field field, Jackdaw kafka) {
    synchronized (CLAIMS) {
      field.setAccessible(true);
      if (Jackdaw.isStale(read(field))) {
        write(field, kafka);
      }
    }
  }

  private static Object read(Field field) {
    try {
      return field.get(null);
    } catch (IllegalAccessException e) {
      throw new JackdawException("Can't read " + field, e);
    }
  }

  private static void write(Field field, Jackdaw kafka) {
    try {
      field.set(null, kafka);
    } catch (IllegalAccessException e) {
      throw new JackdawException("Can't assign " + field, e);
    }
  }
}

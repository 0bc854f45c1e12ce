package jackdaw;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.mockito.MockMakers;
import org.mockito.Mockito;

/**
 * A stand-in is any object with methods that are named like those of one of Kafka's classes. A test
 * that calls a method which the stand-in lacks isn't applicable.
 */
final class StandIns {
    static <T> T create(Class<T> type, Object standIn) {
        String maker =
                Modifier.isFinal(type.getModifiers()) ? MockMakers.INLINE : MockMakers.SUBCLASS;
        var settings = Mockito.withSettings().mockMaker(maker).stubOnly();
        return Mockito.mock(
                type,
                settings.defaultAnswer(
                        call -> {
                            String name = call.getMethod().getName();
                            // Scala compiles a default argument to a method.
                            if (name.contains("$default$")) return call.callRealMethod();
                            if (name.equals("toString")) return type.getSimpleName();
                            Method own = findMethod(standIn.getClass(), call.getMethod());
                            if (own == null)
                                throw new CannotApply(type.getSimpleName() + "." + name);
                            return invoke(own, standIn, call.getRawArguments());
                        }));
    }

    /** The method with the same name and number of parameters as Kafka's, or null. */
    static Method findMethod(Class<?> standIn, Method wanted) {
        for (Method own : standIn.getDeclaredMethods()) {
            if (own.getName().equals(wanted.getName())
                    && own.getParameterCount() == wanted.getParameterCount()) return own;
        }
        return null;
    }

    static Object invoke(Method method, Object standIn, Object[] args) throws Throwable {
        try {
            method.setAccessible(true);
            return method.invoke(standIn, args);
        } catch (InvocationTargetException error) {
            throw error.getCause();
        }
    }

    /** Reads a private field of the object's class or of one of its superclasses. */
    static Object readField(Object object, String name) {
        for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!field.getName().equals(name)) continue;
                try {
                    field.setAccessible(true);
                    return field.get(object);
                } catch (IllegalAccessException error) {
                    throw new IllegalStateException(error);
                }
            }
        }
        throw new IllegalStateException(object.getClass() + " has no field " + name);
    }
}

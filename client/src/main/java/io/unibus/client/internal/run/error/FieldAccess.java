package io.unibus.client.internal.run.error;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Creates an error without its constructor, and reads and sets its fields, also in a module that is not open. It uses the module {@code
 * jdk.unsupported}, by reflection because the compiler warns of it. No stream is read, and no {@code readObject} runs.
 */
final class FieldAccess {
    private static final String FACTORY = "sun.reflect.ReflectionFactory";

    /** From Java 24 on, the factory reaches fields, and {@code Unsafe} warns. Java 26 also warns if reflection sets a final field. */
    private static final boolean FACTORY_HAS_FIELDS = Runtime.version().feature() >= 24;

    private FieldAccess() {}

    /** Returns a constructor that creates a subclass, and initializes it only as its superclass. */
    static Constructor<?> borrow(Class<?> subclass, Constructor<?> ofSuperclass) throws ReflectiveOperationException {
        return (Constructor<?>) Class.forName(FACTORY)
                .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory(), subclass, ofSuperclass);
    }

    /** Returns the value of a field. Throws if it is transient, and its module is not open. */
    static @Nullable Object get(Throwable error, Field field) throws ReflectiveOperationException {
        if (field.trySetAccessible()) {
            return field.get(error);
        }
        if (!FACTORY_HAS_FIELDS) {
            Object unsafe = unsafe();
            return unsafe.getClass()
                    .getMethod("get" + kindOf(field), Object.class, long.class)
                    .invoke(unsafe, error, offsetOf(field));
        }
        Map<String, @Nullable Object> values = new HashMap<>();
        transfer(
                "defaultWriteObjectForSerialization",
                field.getDeclaringClass(),
                error,
                () -> SerialFields.into(values));
        if (!values.containsKey(field.getName())) {
            throw new NoSuchFieldException(field.getName());
        }
        return values.get(field.getName());
    }

    /** Sets fields that one class declares to values of their types, and returns the names of those that it could not set. */
    static Set<String> set(Throwable error, Class<?> owner, Map<String, Object> values)
            throws ReflectiveOperationException {
        Map<String, Object> left = new HashMap<>(values);
        if (FACTORY_HAS_FIELDS) {
            transfer("defaultReadObjectForSerialization", owner, error, () -> SerialFields.from(owner, left));
        }
        for (Field field : owner.getDeclaredFields()) {
            Object value = left.get(field.getName());
            if (value != null && set(error, field, value)) {
                left.remove(field.getName());
            }
        }
        return left.keySet();
    }

    private static boolean set(Throwable error, Field field, Object value) throws ReflectiveOperationException {
        if (FACTORY_HAS_FIELDS && (Modifier.isFinal(field.getModifiers()) || !field.trySetAccessible())) {
            return false;
        }
        if (field.trySetAccessible()) {
            field.set(error, value);
        } else {
            Object unsafe = unsafe();
            Class<?> type = field.getType().isPrimitive() ? field.getType() : Object.class;
            unsafe.getClass()
                    .getMethod("put" + kindOf(field), Object.class, long.class, type)
                    .invoke(unsafe, error, offsetOf(field), value);
        }
        return true;
    }

    private static void transfer(String direction, Class<?> owner, Throwable error, Callable<Object> stream)
            throws ReflectiveOperationException {
        if (Class.forName(FACTORY).getMethod(direction, Class.class).invoke(factory(), owner)
                instanceof MethodHandle handle) {
            try {
                handle.invokeWithArguments(error, stream.call());
            } catch (Throwable e) {
                throw new InvocationTargetException(e);
            }
        }
    }

    private static Object factory() throws ReflectiveOperationException {
        return Class.forName(FACTORY).getMethod("getReflectionFactory").invoke(null);
    }

    private static Object unsafe() throws ReflectiveOperationException {
        Field instance = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        return instance.get(null);
    }

    private static Object offsetOf(Field field) throws ReflectiveOperationException {
        Object unsafe = unsafe();
        return unsafe.getClass().getMethod("objectFieldOffset", Field.class).invoke(unsafe, field);
    }

    /** Returns the end of the names of the methods of {@code Unsafe} for a field, such as {@code Int}. */
    private static String kindOf(Field field) {
        String name = field.getType().isPrimitive() ? field.getType().getName() : "Object";
        return Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }
}

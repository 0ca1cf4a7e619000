package io.unibus.client.internal.run.error;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates an error without its constructor, and sets its fields. It uses {@code sun.reflect.ReflectionFactory} of the module {@code
 * jdk.unsupported}, by reflection because the compiler warns of that package. No stream is read, and no {@code readObject} runs.
 */
final class FieldAccess {
    private static final String FACTORY = "sun.reflect.ReflectionFactory";

    /** From Java 24 on, the factory sets final fields. Java 26 warns if reflection does that. */
    private static final boolean FACTORY_SETS_FIELDS = Runtime.version().feature() >= 24;

    private FieldAccess() {}

    /** Returns a constructor that creates a subclass, and initializes it only as its superclass. */
    static Constructor<?> borrow(Class<?> subclass, Constructor<?> ofSuperclass) throws ReflectiveOperationException {
        return (Constructor<?>) Class.forName(FACTORY)
                .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory(), subclass, ofSuperclass);
    }

    private static Object factory() throws ReflectiveOperationException {
        return Class.forName(FACTORY).getMethod("getReflectionFactory").invoke(null);
    }

    /** Sets fields that one class declares, and returns the names of those that it could not set. */
    static Set<String> set(Throwable error, Class<?> owner, Map<String, Object> values)
            throws ReflectiveOperationException {
        Map<String, Object> left = new HashMap<>(values);
        if (FACTORY_SETS_FIELDS) {
            setByFactory(error, owner, left);
        }
        for (Field field : owner.getDeclaredFields()) {
            boolean wouldWarn = FACTORY_SETS_FIELDS && Modifier.isFinal(field.getModifiers());
            if (left.containsKey(field.getName()) && !wouldWarn && field.trySetAccessible()) {
                field.set(error, left.remove(field.getName()));
            }
        }
        return left.keySet();
    }

    private static void setByFactory(Throwable error, Class<?> owner, Map<String, Object> left)
            throws ReflectiveOperationException {
        Object setter = Class.forName(FACTORY)
                .getMethod("defaultReadObjectForSerialization", Class.class)
                .invoke(factory(), owner);
        if (setter instanceof MethodHandle handle) {
            try {
                handle.invokeWithArguments(error, new FieldSource(new GivenFields(owner, left)));
            } catch (Throwable e) {
                throw new InvocationTargetException(e);
            }
        }
    }

    private static final class FieldSource extends ObjectInputStream {
        private final GetField fields;

        FieldSource(GetField fields) throws IOException {
            this.fields = fields;
        }

        @Override
        public GetField readFields() {
            return fields;
        }
    }

    /** Removes each value that it gives from its map. */
    private static final class GivenFields extends ObjectInputStream.GetField {
        private final Class<?> owner;
        private final Map<String, Object> left;

        GivenFields(Class<?> owner, Map<String, Object> left) {
            this.owner = owner;
            this.left = left;
        }

        private <T> T take(String name, Class<T> type, T absent) {
            Object value = left.remove(name);
            return value == null ? absent : type.cast(value);
        }

        @Override
        public ObjectStreamClass getObjectStreamClass() {
            return ObjectStreamClass.lookupAny(owner);
        }

        @Override
        public boolean defaulted(String name) {
            return !left.containsKey(name);
        }

        @Override
        public boolean get(String name, boolean absent) {
            return take(name, Boolean.class, absent);
        }

        @Override
        public byte get(String name, byte absent) {
            return take(name, Byte.class, absent);
        }

        @Override
        public char get(String name, char absent) {
            return take(name, Character.class, absent);
        }

        @Override
        public short get(String name, short absent) {
            return take(name, Short.class, absent);
        }

        @Override
        public int get(String name, int absent) {
            return take(name, Integer.class, absent);
        }

        @Override
        public long get(String name, long absent) {
            return take(name, Long.class, absent);
        }

        @Override
        public float get(String name, float absent) {
            return take(name, Float.class, absent);
        }

        @Override
        public double get(String name, double absent) {
            return take(name, Double.class, absent);
        }

        @Override
        public @Nullable Object get(String name, @Nullable Object absent) {
            return left.containsKey(name) ? left.remove(name) : absent;
        }
    }
}

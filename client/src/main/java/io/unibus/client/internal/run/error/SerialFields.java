package io.unibus.client.internal.run.error;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutput;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Passes the values of fields between a map and the JDK, which takes and gives them only through the types of its object streams. */
final class SerialFields {
    private SerialFields() {}

    /** Returns a stream that only gives the fields of a class, and removes each from the map. */
    static ObjectInputStream from(Class<?> owner, Map<String, Object> left) throws IOException {
        return new ObjectInputStream() {
            @Override
            public GetField readFields() {
                return new GivenFields(owner, left);
            }
        };
    }

    /** Returns a stream that only puts fields into a map. */
    static ObjectOutputStream into(Map<String, @Nullable Object> values) throws IOException {
        return new ObjectOutputStream() {
            @Override
            public PutField putFields() {
                return new TakenFields(values);
            }

            @Override
            public void writeFields() {}
        };
    }

    private static final class TakenFields extends ObjectOutputStream.PutField {
        private final Map<String, @Nullable Object> values;

        TakenFields(Map<String, @Nullable Object> values) {
            this.values = values;
        }

        @Override
        public void put(String name, boolean value) {
            values.put(name, value);
        }

        @Override
        public void put(String name, byte value) {
            values.put(name, value);
        }

        @Override
        public void put(String name, char value) {
            values.put(name, value);
        }

        @Override
        public void put(String name, short value) {
            values.put(name, value);
        }

        @Override
        public void put(String name, int value) {
            values.put(name, value);
        }

        @Override
        public void put(String name, long value) {
            values.put(name, value);
        }

        @Override
        public void put(String name, float value) {
            values.put(name, value);
        }

        @Override
        public void put(String name, double value) {
            values.put(name, value);
        }

        @Override
        public void put(String name, @Nullable Object value) {
            values.put(name, value);
        }

        @Override
        @SuppressWarnings("deprecation") // it is abstract
        public void write(ObjectOutput out) {}
    }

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

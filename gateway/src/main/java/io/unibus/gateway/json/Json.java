package io.unibus.gateway.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.OptionalLong;

/** A JSON value. Immutable and equal by value; numbers keep their digits. {@code toString} returns it as one line of JSON. */
public sealed interface Json permits JsonMap, Json.Array, Json.Text, Json.Decimal, Json.Bool, Json.Null {
    /** The value {@code null}. */
    Json NULL = new Null();

    /** Parses one value, like {@link #parse(byte[])}. */
    static Json parse(String text) {
        return parse(text.getBytes(UTF_8));
    }

    /**
     * Parses one value in UTF-8.
     *
     * @throws MalformedJsonException also when an object has a name twice, or the value is deeper than 128 levels or has more
     *     than 500,000 values in it
     */
    static Json parse(byte[] bytes) {
        return JsonCodec.read(bytes);
    }

    static Json of(String text) {
        return new Text(text);
    }

    static Json of(long number) {
        return new Decimal(Long.toString(number));
    }

    static Json of(boolean truth) {
        return new Bool(truth);
    }

    static Json array(List<? extends Json> values) {
        return new Array(List.copyOf(values));
    }

    /** Returns the object without fields. */
    static JsonMap object() {
        return JsonMap.EMPTY;
    }

    /** Returns it in UTF-8, without any line feed. */
    default byte[] toBytes() {
        return JsonCodec.write(this);
    }

    /** An array. */
    record Array(List<Json> values) implements Json {
        public Array {
            values = List.copyOf(values);
        }

        @Override
        public String toString() {
            return new String(toBytes(), UTF_8);
        }
    }

    /** A string. */
    record Text(String value) implements Json {
        @Override
        public String toString() {
            return new String(toBytes(), UTF_8);
        }
    }

    /** A number, as it was written. */
    record Decimal(String literal) implements Json {
        /** Returns its value; empty when it has a fraction or an exponent, or is too large. */
        public OptionalLong asLong() {
            try {
                return OptionalLong.of(Long.parseLong(literal));
            } catch (NumberFormatException e) {
                return OptionalLong.empty();
            }
        }

        @Override
        public String toString() {
            return literal;
        }
    }

    /** The value {@code true} or {@code false}. */
    record Bool(boolean value) implements Json {
        @Override
        public String toString() {
            return Boolean.toString(value);
        }
    }

    /** The type of {@link #NULL}. */
    final class Null implements Json {
        private Null() {}

        @Override
        public String toString() {
            return "null";
        }
    }
}

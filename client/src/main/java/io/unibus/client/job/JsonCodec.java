package io.unibus.client.job;

/**
 * Turns the values of one type into JSON and back, with the JSON library of your program. Python and TypeScript read and write the same
 * JSON. It must be thread-safe.
 *
 * <pre>{@code
 * static <T> JsonCodec<T> json(Class<T> type) {
 *     return JsonCodec.of(MAPPER::writeValueAsBytes, bytes -> MAPPER.readValue(bytes, type));
 * }
 * }</pre>
 */
public interface JsonCodec<T> {
    /** Writes a value as JSON. */
    @FunctionalInterface
    interface Encoder<T> {
        byte[] encode(T value) throws Exception;
    }

    /** Reads a value from JSON. */
    @FunctionalInterface
    interface Decoder<T> {
        T decode(byte[] json) throws Exception;
    }

    /** Returns the JSON of a value, in UTF-8. */
    byte[] encode(T value) throws Exception;

    /** Returns the value of JSON in UTF-8. */
    T decode(byte[] json) throws Exception;

    /** Returns a codec of two functions. */
    static <T> JsonCodec<T> of(Encoder<? super T> encoder, Decoder<? extends T> decoder) {
        return new JsonCodec<>() {
            @Override
            public byte[] encode(T value) throws Exception {
                return encoder.encode(value);
            }

            @Override
            public T decode(byte[] json) throws Exception {
                return decoder.decode(json);
            }
        };
    }
}

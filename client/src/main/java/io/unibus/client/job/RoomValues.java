package io.unibus.client.job;

import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The named values of a queue. A value has at most 64 KiB, and stays until it is deleted. A name has 1 to 256
 * characters. Each read sees all writes that were acknowledged before it began. Thread-safe.
 *
 * <p>In an older queue that lacks values, each method throws a {@link ProblemException} with {@code queue-not-upgraded}. A write needs the
 * right {@code send}. It can fail as {@code queue-full}, and with an {@link OutcomeUnknownException}.
 */
public interface RoomValues {
    /** The version of a name that has no value. */
    long ABSENT = 0;

    /** A value without its content. */
    record ValueInfo(String name, long version, Endpoint writer, Optional<MemberName> writerName) {}

    Optional<SharedValue> get(String name);

    /** Stores text whatever the name holds, and returns its version. */
    default long put(String name, String text) {
        return put(name, MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8), OptionalLong.empty());
    }

    /** Stores text if the name has this version, like {@link #put(String, MessageType, byte[], OptionalLong)}. */
    default long put(String name, String text, long ifVersion) {
        return put(name, MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8), OptionalLong.of(ifVersion));
    }

    /**
     * Stores a value, and returns its version.
     *
     * @throws ProblemException {@code value-changed} if a version is given, and the name has another
     */
    long put(String name, MessageType type, byte[] bytes, OptionalLong ifVersion);

    /** Deletes a value, and returns false if there is none. */
    default boolean delete(String name) {
        return delete(name, OptionalLong.empty());
    }

    /**
     * Deletes a value, and returns false if there is none.
     *
     * @throws ProblemException {@code value-changed} if a version is given, and the name has another
     */
    boolean delete(String name, OptionalLong ifVersion);

    /** Returns the values whose names begin with a prefix, sorted by name. */
    List<ValueInfo> list(String prefix);

    /** Watches the values whose names begin with a prefix. The caller closes the result. */
    ValueWatch watch(String prefix);
}

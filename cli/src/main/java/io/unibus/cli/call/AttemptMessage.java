package io.unibus.cli.call;

import io.unibus.client.job.JobRequest;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * A request to an {@link AttemptSocket}, or its response. Only this program reads and writes the format.
 *
 * @param name the name of a step, or the code of an error
 * @param value the value of a step, or text in UTF-8; not copied
 */
@SuppressWarnings("ArrayRecordComponent") // handed on, never compared
public record AttemptMessage(Kind kind, String name, Duration time, byte[] value) {
    /** The kinds of messages. The last four are responses. */
    public enum Kind {
        PROGRESS,
        /** Names the step from which the following request comes. */
        INSIDE,
        /** Begins a step. After the response {@code NO_VALUE}, the connection carries {@code STORE_STEP}, {@code NO_VALUE} or {@code FAIL}. */
        STEP,
        STORE_STEP,
        SLEEP,
        FAIL,
        RETRY_AFTER,
        OK,
        NO_VALUE,
        MALFORMED,
        ERROR
    }

    public AttemptMessage(Kind kind, String name, Duration time, String text) {
        this(kind, name, time, text.getBytes(StandardCharsets.UTF_8));
    }

    public AttemptMessage(Kind kind, String name, String text) {
        this(kind, name, Duration.ZERO, text);
    }

    public String text() {
        return new String(value, StandardCharsets.UTF_8);
    }

    public void writeTo(SocketChannel channel) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
        out.writeUTF(kind.name());
        out.writeUTF(name);
        out.writeLong(time.toMillis());
        out.writeInt(value.length);
        out.write(value);
        out.flush();
    }

    /** Reads a message, and throws if it is truncated. */
    public static AttemptMessage readFrom(SocketChannel channel) throws IOException {
        DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
        String word = in.readUTF();
        Kind kind = Stream.of(Kind.values())
                .filter(known -> known.name().equals(word))
                .findAny()
                .orElseThrow(() -> new IOException("the other side is another version of unibus"));
        String name = in.readUTF();
        Duration time = Duration.ofMillis(in.readLong());
        int length = in.readInt();
        if (length < 0 || length > JobRequest.MAX_BYTES) {
            throw new IOException("a value has at most " + JobRequest.MAX_BYTES + " bytes");
        }
        byte[] value = new byte[length];
        in.readFully(value);
        return new AttemptMessage(kind, name, time, value);
    }
}

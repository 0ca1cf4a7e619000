package io.unibus.cli.attempt;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
    public static final AttemptMessage OK = new AttemptMessage(Kind.OK, "", "");

    /** The size of the largest value, which is that of a step. */
    public static final int MAX_BYTES = 16 << 20;

    private static final int PIECE_BYTES = 64 << 10;

    /** The kinds of messages. The last four are responses. */
    public enum Kind {
        PROGRESS,
        /** Names the step from which the following request comes. */
        INSIDE,
        /** Begins a step. After the response {@code NO_VALUE}, the connection carries {@code STORE_STEP}, {@code NO_VALUE} or {@code FAIL}. */
        STEP,
        /** Begins a step that keeps its failure. */
        KEEPING_STEP,
        STORE_STEP,
        SLEEP,
        FAIL,
        RETRY_AFTER,
        EMIT,
        /** Is followed by the child's body. */
        SPAWN,
        JOIN,
        WAIT,
        ASK,
        /** Carries a piece of a body, or of what the command prints. The first message of another kind ends the pieces. */
        PIECE,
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

    /** Writes a stream as pieces, and closes it. */
    public static void writePieces(InputStream content, SocketChannel channel) throws IOException {
        try (content) {
            for (byte[] piece = content.readNBytes(PIECE_BYTES);
                    piece.length > 0;
                    piece = content.readNBytes(PIECE_BYTES)) {
                new AttemptMessage(Kind.PIECE, "", Duration.ZERO, piece).writeTo(channel);
            }
        }
    }

    /** Copies pieces to a stream, and returns the message after them. */
    public static AttemptMessage readPieces(SocketChannel channel, OutputStream target) throws IOException {
        AttemptMessage next = readFrom(channel);
        while (next.kind == Kind.PIECE) {
            target.write(next.value);
            next = readFrom(channel);
        }
        return next;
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
        if (length < 0 || length > MAX_BYTES) {
            throw new IOException("a value has at most " + MAX_BYTES + " bytes");
        }
        byte[] value = new byte[length];
        in.readFully(value);
        return new AttemptMessage(kind, name, time, value);
    }
}

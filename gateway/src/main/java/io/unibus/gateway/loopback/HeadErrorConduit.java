package io.unibus.gateway.loopback;

import io.undertow.util.StatusCodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xnio.StreamConnection;
import org.xnio.conduits.AbstractStreamSinkConduit;
import org.xnio.conduits.StreamSinkConduit;

/**
 * Adds a problem document to the 400 with which Undertow answers a request whose head it refuses. No handler is asked
 * about those, so the answer is recognized by its bytes: it has no body, and closes the connection, while each 400 of a
 * node's handler has a body. Used by the thread that writes to the connection.
 */
public final class HeadErrorConduit extends AbstractStreamSinkConduit<StreamSinkConduit> {
    private static final int MAX_BYTES = 1024;
    private static final Pattern BARE = Pattern.compile(
            "HTTP/1\\.[01] 400 (?<reason>[^\r]*)\r\n(?=.*Content-Length: 0\r\n)(?=.*Connection: close\r\n).*\r\n\r\n",
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    private static final String UNREADABLE = "The head of the request cannot be read. Its path needs valid"
            + " percent-encoding, its fields the form \"Name: value\"; it has at most ";

    private final String limits;
    private final Function<String, byte[]> document;

    /** The rest of the answer that is sent instead of the bare one. */
    private @Nullable ByteBuffer instead;

    /** True while the next bytes continue the body of an answer, which could look like a bare one. */
    private boolean midway;

    private volatile boolean off;

    private HeadErrorConduit(StreamSinkConduit next, String limits, Function<String, byte[]> document) {
        super(next);
        this.limits = limits;
        this.document = document;
    }

    /**
     * Installs the conduit. Nothing may have been written to the connection.
     *
     * @param limits what a head has at most, in words
     * @param document returns the problem document with a given detail
     */
    public static HeadErrorConduit install(
            StreamConnection connection, String limits, Function<String, byte[]> document) {
        HeadErrorConduit conduit =
                new HeadErrorConduit(connection.getSinkChannel().getConduit(), limits, document);
        connection.getSinkChannel().setConduit(conduit);
        return conduit;
    }

    /** Passes the further bytes on unchanged, since they may be anything. */
    public void switchOff() {
        off = true;
    }

    void switchOn() {
        off = false;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        if (instead == null && !midway && !off) {
            instead = replacement(source);
        }
        if (instead == null) {
            int count = super.write(source);
            midway = source.hasRemaining();
            return count;
        }
        super.write(instead);
        if (instead.hasRemaining()) {
            return 0; // Undertow comes again with the same bytes when the socket takes more
        }
        instead = null;
        int count = source.remaining();
        source.position(source.limit());
        return count;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        long count = super.write(sources, offset, length);
        midway = sources[offset + length - 1].hasRemaining();
        return count;
    }

    /** Returns the answer with a problem document, if the source is a bare one; otherwise null. */
    private @Nullable ByteBuffer replacement(ByteBuffer source) {
        if (source.remaining() > MAX_BYTES) {
            return null;
        }
        Matcher bare = BARE.matcher(StandardCharsets.ISO_8859_1.decode(source.duplicate()));
        return bare.matches() ? ByteBuffer.wrap(answer(bare.group("reason"))) : null;
    }

    private byte[] answer(String reason) {
        String detail = reason.equals(StatusCodes.BAD_REQUEST_STRING)
                ? UNREADABLE + limits + "."
                : "The field Host is refused: " + reason + ".";
        byte[] body = document.apply(detail);
        String head = String.join(
                "\r\n",
                "HTTP/1.1 400 " + StatusCodes.BAD_REQUEST_STRING,
                "Connection: close",
                "Cache-Control: no-store",
                "X-Content-Type-Options: nosniff",
                "Content-Type: " + HttpProblem.CONTENT_TYPE,
                "Content-Length: " + body.length,
                "",
                "");
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        answer.writeBytes(head.getBytes(StandardCharsets.ISO_8859_1));
        answer.writeBytes(body);
        return answer.toByteArray();
    }
}

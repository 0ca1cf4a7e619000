package io.unibus.gateway.port.http;

import io.unibus.gateway.forward.ForwardRequest;
import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.loopback.HttpProblem;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.impl.io.AbstractMessageParser;
import org.apache.hc.core5.http.io.SessionInputBuffer;
import org.apache.hc.core5.http.message.LazyLineParser;
import org.apache.hc.core5.http.message.RequestLine;
import org.apache.hc.core5.util.CharArrayBuffer;

/**
 * The head of a request as a local client has sent it.
 *
 * @param length the size of the body, or {@link ForwardRequest#UNKNOWN_LENGTH}
 */
record ClientRequest(String method, String target, boolean isHttp11, List<HttpField> fields, long length) {
    static final int MAX_HEAD_BYTES = 64 << 10;
    static final int MAX_FIELDS = 256;

    private static final Pattern LENGTH = Pattern.compile("\\d{1,18}");

    /**
     * Reads a head. It does not use HttpCore's request parser, which would normalize the target.
     *
     * @throws HttpProblem when the head is malformed or too large
     */
    static ClientRequest read(SessionInputBuffer buffer, InputStream socket) throws IOException {
        InputStream input = new FramedInput(socket, MAX_HEAD_BYTES);
        try {
            CharArrayBuffer text = new CharArrayBuffer(128);
            while (text.isEmpty()) {
                buffer.readLine(text, input);
            }
            RequestLine line = LazyLineParser.INSTANCE.parseRequestLine(text);
            if (line.getProtocolVersion().getMajor() != 1) {
                throw new HttpProblem(505, "http-version", "Use HTTP/1.1, or expose the server as a TCP port.");
            }
            List<HttpField> fields = Stream.of(AbstractMessageParser.parseHeaders(
                            buffer, input, MAX_FIELDS + 1, MAX_HEAD_BYTES, LazyLineParser.INSTANCE))
                    .map(header -> new HttpField(header.getName(), header.getValue()))
                    .toList();
            return new ClientRequest(
                    line.getMethod(),
                    line.getUri(),
                    line.getProtocolVersion().getMinor() > 0,
                    fields,
                    lengthOf(fields));
        } catch (MessageConstraintException e) {
            throw new HttpProblem(
                    431,
                    "too-large",
                    "A request can have " + MAX_FIELDS + " headers, with " + MAX_HEAD_BYTES + " bytes in all.");
        } catch (HttpException | IllegalArgumentException e) {
            throw new HttpProblem(
                    400, "bad-request", "The request is not valid HTTP/1: use a URL that begins with http://.");
        }
    }

    /** Accepts only a framing that has one meaning (RFC 9112, section 6.3). */
    private static long lengthOf(List<HttpField> fields) {
        Optional<String> length = HttpField.joined(fields, "content-length");
        Optional<String> coding = HttpField.joined(fields, "transfer-encoding");
        if (coding.isEmpty() && LENGTH.matcher(length.orElse("0")).matches()) {
            return Long.parseLong(length.orElse("0"));
        }
        if (length.isEmpty() && coding.orElse("").equalsIgnoreCase("chunked")) {
            return ForwardRequest.UNKNOWN_LENGTH;
        }
        throw new HttpProblem(400, "bad-request", "Send either one Content-Length or Transfer-Encoding: chunked.");
    }

    Optional<String> field(String name) {
        return HttpField.joined(fields, name);
    }

    boolean isPersistent() {
        return isHttp11 && !lists("connection", "close");
    }

    boolean isWebSocket() {
        return isHttp11 && length == 0 && lists("connection", "upgrade") && lists("upgrade", "websocket");
    }

    boolean expectsContinue() {
        return isHttp11 && lists("expect", "100-continue");
    }

    private boolean lists(String name, String element) {
        return HttpField.elements(fields, name).contains(element);
    }

    /** Limits a head, and fails at the end of the stream, which the parsers would take for the end of a head or of a chunk's length. */
    static final class FramedInput extends FilterInputStream {
        private long left;

        FramedInput(InputStream input, long most) {
            super(input);
            this.left = most;
        }

        @Override
        public int read(byte[] bytes, int offset, int most) throws IOException {
            if (left == 0) {
                throw new MessageConstraintException("the head is too large");
            }
            int length = in.read(bytes, offset, (int) Math.min(most, left));
            if (length < 0) {
                throw new EOFException("the client has closed the connection");
            }
            left -= length;
            return length;
        }
    }
}

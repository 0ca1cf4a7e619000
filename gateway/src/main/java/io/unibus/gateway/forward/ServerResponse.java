package io.unibus.gateway.forward;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;
import org.apache.hc.core5.http.impl.io.ContentLengthInputStream;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.apache.hc.core5.http.impl.io.IdentityInputStream;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import org.apache.hc.core5.http.io.SessionInputBuffer;

/** The final response on a connection, with its body delimited as RFC 9112, section 6.3 says. */
record ServerResponse(int status, String reason, List<HttpField> fields, InputStream body) {
    static final int SWITCHING_PROTOCOLS = 101;

    /** The limit for the head and all interim responses before it together. */
    private static final int MAX_HEAD_BYTES = 384 << 10;

    private static final int BUFFER_BYTES = 8 << 10;
    private static final Http1Config LIMITS = Http1Config.custom()
            .setMaxLineLength(MAX_HEAD_BYTES)
            .setMaxHeaderCount(1_000)
            .build();
    private static final Pattern LENGTH = Pattern.compile("\\d{1,18}");

    static ServerResponse read(InputStream input, ForwardRequest request) throws IOException {
        SessionInputBuffer buffer = new SessionInputBufferImpl(BUFFER_BYTES, MAX_HEAD_BYTES);
        try {
            HttpResponse head = finalHead(buffer, new FramedInput(input, MAX_HEAD_BYTES));
            if (head.getCode() == SWITCHING_PROTOCOLS && request.upgrade().isEmpty()) {
                throw new ProtocolException("the server has switched protocols without being asked");
            }
            return delimit(head, request.method(), buffer, input);
        } catch (HttpException | IllegalArgumentException e) {
            // The parser's text would repeat a line, which may hold a secret.
            throw new ProtocolException("the server's response is not valid HTTP/1");
        }
    }

    private static HttpResponse finalHead(SessionInputBuffer buffer, InputStream input)
            throws IOException, HttpException {
        DefaultHttpResponseParser parser = new DefaultHttpResponseParser(LIMITS);
        while (true) {
            HttpResponse head = parser.parse(buffer, input);
            if (head.getCode() < 100 || head.getCode() > 999) {
                throw new ProtocolException("the server's status does not have three digits");
            }
            if (head.getCode() >= 200 || head.getCode() == SWITCHING_PROTOCOLS) {
                return head;
            }
        }
    }

    private static ServerResponse delimit(
            HttpResponse head, String method, SessionInputBuffer buffer, InputStream input) throws IOException {
        int status = head.getCode();
        List<HttpField> all = Arrays.stream(head.getHeaders())
                .map(header -> new HttpField(header.getName(), header.getValue()))
                .toList();
        List<HttpField> fields = new ArrayList<>(HttpField.endToEnd(all));
        fields.removeIf(field -> field.is("content-length"));
        InputStream body = new IdentityInputStream(buffer, input);
        if (status == SWITCHING_PROTOCOLS) {
            all.stream().filter(field -> field.is("upgrade")).forEach(fields::add);
        } else if (isChunked(all)) {
            body = new ChunkedInputStream(buffer, new FramedInput(input, Long.MAX_VALUE), LIMITS);
        } else if (status != 204 && head.containsHeader("content-length")) {
            long length = lengthOf(all);
            fields.add(new HttpField("Content-Length", Long.toString(length)));
            body = new ContentLengthInputStream(buffer, input, length);
        }
        boolean isEmpty = method.equals("HEAD") || status == 204 || status == 304;
        return new ServerResponse(
                status,
                Objects.requireNonNullElse(head.getReasonPhrase(), ""),
                List.copyOf(fields),
                isEmpty ? InputStream.nullInputStream() : body);
    }

    private static boolean isChunked(List<HttpField> fields) throws ProtocolException {
        Set<String> codings = HttpField.elements(fields, "transfer-encoding");
        if (!Set.of("chunked", "identity").containsAll(codings)) {
            throw new ProtocolException("the server uses a transfer coding other than chunked");
        }
        return codings.contains("chunked");
    }

    private static long lengthOf(List<HttpField> fields) throws ProtocolException {
        List<String> lengths = List.copyOf(HttpField.elements(fields, "content-length"));
        if (lengths.size() != 1 || !LENGTH.matcher(lengths.get(0)).matches()) {
            throw new ProtocolException("the server's Content-Length is not one number");
        }
        return Long.parseLong(lengths.get(0));
    }

    /** Fails at the end of the stream, which the parsers would take for the end of a head or of a chunk's length. */
    private static final class FramedInput extends FilterInputStream {
        private long left;

        FramedInput(InputStream input, long most) {
            super(input);
            this.left = most;
        }

        @Override
        public int read(byte[] bytes, int offset, int most) throws IOException {
            if (left <= 0) {
                throw new ProtocolException("the server's headers have more than " + MAX_HEAD_BYTES + " bytes");
            }
            int length = in.read(bytes, offset, most);
            if (length < 0) {
                throw new EOFException("the server has closed the connection before the end of its response");
            }
            left -= length;
            return length;
        }
    }
}

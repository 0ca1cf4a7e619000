package io.unibus.cluster.node;

import io.unibus.client.Identity;
import io.unibus.protocol.ContentDigest;
import io.unibus.protocol.RequestSignature;
import io.unibus.protocol.SignedRequest;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Turns valid requests into requests that no honest client sends. Used by one thread. */
final class RequestDamage {
    private static final List<String> METHODS = List.of(
            "GET", "HEAD", "POST", "PUT", "PATCH", "OPTIONS", "TRACE", "PRI", "get", "M-SEARCH", "A".repeat(300));

    private static final List<String> SEGMENTS = List.of(
            "",
            ".",
            "..",
            "%2e%2e",
            "%00",
            "%2F",
            "%2f%2F",
            "%F0%9F%98%80",
            "a%0d%0aSet-Cookie:%20x",
            ";jsessionid=1",
            "a;b=c",
            "*",
            "+",
            "rooms",
            "U" + "A".repeat(55),
            "a".repeat(3_000));

    /** Path segments that cannot be decoded. The node closes the connection after each. */
    private static final List<String> UNDECODABLE =
            List.of("%", "%z1", "%4", "%c0%af", "%ed%a0%80", "%ff", "{room}", "\u00e9", "\u00c0\u00af", "a b", "\"");

    private static final List<String> TARGETS = List.of(
            "*",
            "/",
            "//",
            "/?",
            "//livez",
            "/livez/",
            "/./livez",
            "/livez#a",
            "http://127.0.0.1/livez",
            "http://elsewhere.example/livez",
            "http://",
            "http:///livez",
            "127.0.0.1:80",
            "livez",
            "/%",
            "/livez?%",
            "/livez?%zz=%");

    private static final List<String> QUERIES = List.of(
            "limit=-1",
            "limit=0",
            "limit=99999999999999999999",
            "limit=1&limit=2",
            "limit=%31",
            "limit=1%",
            "limit=\u00b2",
            "cursor=",
            "cursor=%ff%fe",
            "cursor=AAAA",
            "cursor=" + "A".repeat(2_000),
            "from=0",
            "from=9223372036854775807",
            "after=9223372036854775806",
            "after=9223372036854775807",
            "after=-1",
            "epoch=0",
            "epoch=99999999999",
            "epoch=+1",
            "verbose",
            "=",
            "&&&",
            "=a&=b",
            "a=b;c=d",
            "?",
            "%=%",
            "a&".repeat(100));

    private static final List<String> FIELDS = List.of(
            "Host: elsewhere.example",
            "Host: localhost:99999",
            "Host: [::1",
            "Host: ",
            "Host: 127.0.0.1:80, localhost",
            "Unibus-Endpoint: ",
            "Unibus-Endpoint: nobody",
            "Unibus-Endpoint: U" + "A".repeat(55),
            "Accept: application/x-ndjson",
            "Accept: \u00ff",
            "Accept-Encoding: gzip, br;q=\u00e9",
            "Content-Encoding: gzip",
            "Content-Type: text/plain; charset=nonsense",
            "Expect: 100-continue",
            "Expect: 200-ok",
            "Connection: keep-alive, Content-Length",
            "Connection: close",
            "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAAQAAP__",
            "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: AAAA\r\nSec-WebSocket-Version: 13",
            "Cookie: a=b; =; \u00ff=\"; $Version=1",
            "Range: bytes=-1,99999999999999999999-",
            "If-None-Match: *",
            "Forwarded: for=\"[::1",
            "X-Forwarded-For: 127.0.0.1",
            "X-HTTP-Method-Override: DELETE",
            "Authorization: Bearer \u00ff",
            "Authorization: Basic ====",
            "Date: never",
            "X: " + "a".repeat(20_000),
            "X: a\r\n".repeat(80) + "X: a");

    private static final List<String> LENGTHS = List.of(
            "-1",
            "+2",
            "0x2",
            "2,2",
            "2 2",
            "",
            "1e3",
            "00000000000000000002",
            "1048577",
            "2147483648",
            "999999999999999",
            "9223372036854775808",
            "18446744073709551618",
            "\u00b2");

    private static final List<String> CODINGS = List.of(
            "chunked",
            "Chunked",
            " chunked",
            "chunked ",
            "xchunked",
            "identity",
            "gzip, chunked",
            "chunked, chunked",
            "");

    private static final List<String> CHUNK_SIZES = List.of(
            "",
            "-1",
            "+5",
            "0x5",
            "5g",
            "5 ",
            " 5",
            "5;a=b",
            "5;\"",
            "FFFFFFFF",
            "FFFFFFFFFFFFFFFF",
            "00000000000000005");

    private static final List<String> VERSIONS = List.of(
            "",
            " HTTP/0.9",
            " HTTP/1.0",
            " HTTP/1.2",
            " HTTP/2.0",
            " HTTP/11",
            " http/1.1",
            " HTTP/1.1 ",
            "  HTTP/1.1",
            " X");

    private static final List<String> LINE_ENDS =
            List.of("\n", "\r", "\r\r\n", "\n\r", "\r\n ", "\r\n\t", "\0\r\n", " \r\n");

    private static final List<String> LINES = List.of(
            " folded",
            "\tfolded",
            ": no name",
            "no colon",
            "a b: c",
            "a : b",
            "\u00e9: a",
            "a\0b: c",
            "a: \0",
            "a: \u007f\u0001",
            "Content-Length : 5",
            "Transfer-Encoding\t: chunked");

    /** Beginnings of connections that speak another protocol, or none. */
    private static final List<String> STRANGERS = List.of(
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0",
            "\u0016\u0003\u0001\u0002\0\u0001\0\u0001\u00fc\u0003\u0003",
            "CONNECT {}\r\nPING\r\n",
            "GET /livez\r\n",
            "GET\r\n\r\n",
            "\r\n\r\n\r\n",
            "\0\0\0\0",
            "PROXY TCP4 127.0.0.1 127.0.0.1 1 2\r\n",
            " ");

    private final Random random;
    private final TextDamage damage;
    private final RouteSamples samples;
    private final Identity caller;
    private final String host;
    private final int signsOneOf;

    /** @param signsOneOf the number of requests of which one is signed */
    RequestDamage(RouteSamples samples, Identity caller, String host, int signsOneOf, Random random) {
        this.signsOneOf = signsOneOf;
        this.samples = samples;
        this.caller = caller;
        this.host = host;
        this.random = random;
        this.damage = new TextDamage(random);
    }

    /** Returns a request with something wrong in it, but with a definite end. */
    RequestText next() {
        RequestText request = samples.next(random);
        for (int times = 1 + random.nextInt(2); times > 0; times--) {
            request = changed(request);
        }
        return random.nextInt(signsOneOf) == 0 ? signed(request) : request;
    }

    private RequestText changed(RequestText request) {
        return switch (random.nextInt(20)) {
            case 0 -> request.withMethod(damage.any(METHODS));
            case 1 -> request.withTarget(damage.any(TARGETS));
            case 2 -> request.withTarget(withOtherSegment(request.target(), damage.any(UNDECODABLE)));
            case 3, 4, 5 -> request.withTarget(withOtherSegment(request.target(), damage.any(SEGMENTS)));
            case 6, 7 -> withQuery(request);
            case 8 -> request.withField(damage.any(FIELDS));
            case 9 -> withOtherField(request);
            default -> request.body().isEmpty() ? withQuery(request) : request.withBody(damage.ofJson(request.body()));
        };
    }

    private RequestText withQuery(RequestText request) {
        return request.withTarget(
                request.target() + (request.target().contains("?") ? "&" : "?") + damage.any(QUERIES));
    }

    /** Replaces the last segment of a path, or the one before. */
    private String withOtherSegment(String target, String other) {
        String[] segments = target.split("/", -1);
        int last = segments.length - 1;
        segments[last > 2 && random.nextBoolean() ? last - 1 : last] = other;
        String path = String.join("/", segments);
        return path.startsWith("/") ? path : "/" + path;
    }

    private RequestText withOtherField(RequestText request) {
        List<String> fields = new ArrayList<>(request.fields());
        int which = random.nextInt(fields.size());
        switch (random.nextInt(3)) {
            case 0 -> fields.remove(which);
            case 1 -> fields.add(fields.get(which));
            default -> fields.set(which, damage.any(FIELDS));
        }
        return request.withFields(fields);
    }

    /** Adds a signature, which is sometimes damaged. */
    private RequestText signed(RequestText request) {
        byte[] body = request.body().getBytes(StandardCharsets.ISO_8859_1);
        Optional<String> digest = body.length == 0 ? Optional.empty() : Optional.of(ContentDigest.of(body));
        String nonce = Long.toHexString(random.nextLong() | Long.MIN_VALUE) + Long.toHexString(random.nextLong());
        RequestSignature form = RequestSignature.of(caller.endpoint(), Instant.now(), nonce, body.length > 0);
        String[] target = request.target().split("\\?", 2);
        byte[] base = form.base(SignedRequest.of(
                request.method(), "http", host, target[0], target.length == 1 ? "" : target[1], digest));
        List<String> fields = new ArrayList<>();
        digest.ifPresent(value -> fields.add(ContentDigest.FIELD + ": " + value));
        fields.add(RequestSignature.INPUT_FIELD + ": " + form.inputField());
        fields.add(RequestSignature.SIGNATURE_FIELD + ": " + RequestSignature.signatureField(caller.sign(base)));
        if (random.nextInt(4) == 0) {
            int which = random.nextInt(fields.size());
            fields.set(which, inOneLine(damage.of(fields.get(which))));
        }
        List<String> all = new ArrayList<>(request.fields());
        all.addAll(fields);
        return request.withFields(all);
    }

    private static String inOneLine(String text) {
        return text.replace('\r', ';').replace('\n', '=');
    }

    /** Returns a request whose beginning, end or lines are in doubt. */
    String nextBroken() {
        RequestText request = random.nextBoolean() ? samples.next(random) : next();
        String text = request.text();
        return switch (random.nextInt(12)) {
            case 0 -> withLengths(request, damage.any(LENGTHS));
            case 1 -> withLengths(request, request.body().length() + "\r\nContent-Length: " + damage.any(LENGTHS));
            case 2 ->
                withLengths(
                        request,
                        Integer.toString(random.nextInt(2 * request.body().length() + 2)));
            case 3, 4 -> chunked(request);
            case 5 -> text.replaceFirst(" HTTP/1.1", damage.any(VERSIONS));
            case 6 -> text.replace("\r\n", damage.any(LINE_ENDS));
            case 7 -> text.replaceFirst("\r\n", "\r\n" + damage.any(LINES) + "\r\n");
            case 8 -> damage.any(STRANGERS) + text;
            case 9 -> text + text.substring(random.nextInt(text.length()));
            default -> damage.of(text);
        };
    }

    private static String withLengths(RequestText request, String length) {
        return request.head() + "Content-Length: " + length + "\r\n\r\n" + request.body();
    }

    private String chunked(RequestText request) {
        StringBuilder text = new StringBuilder(request.head());
        text.append("Transfer-Encoding: ")
                .append(random.nextInt(3) == 0 ? damage.any(CODINGS) : "chunked")
                .append("\r\n");
        if (random.nextInt(4) == 0) {
            text.append("Content-Length: ").append(request.body().length()).append("\r\n");
        }
        text.append("\r\n");
        String rest = request.body();
        while (!rest.isEmpty()) {
            int size = 1 + random.nextInt(rest.length());
            String announced = random.nextInt(6) == 0 ? damage.any(CHUNK_SIZES) : Integer.toHexString(size);
            text.append(announced).append("\r\n").append(rest, 0, size).append("\r\n");
            rest = rest.substring(size);
        }
        return text
                + damage.any(
                        List.of("0\r\n\r\n", "0\r\n\r\n", "0\r\n\r\n", "0\r\nA: b\r\n\r\n", "0\r\n", "00\n\n", ""));
    }
}

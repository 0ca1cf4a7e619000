package io.unibus.gateway.port;

import io.unibus.gateway.loopback.LoopbackAddress;
import java.net.ProtocolException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses a connection to a TCP port whose first HTTP request comes from a web page of another host. It holds no byte back, so no
 * other protocol waits for it. A refused request never reaches the server with the end of its head. Used by one thread.
 */
final class WebPageGuard {
    /** The part of a line that is kept. It has room for any name of a host. */
    private static final int MAX_LINE = 512;

    private static final int HTTP_PORT = 80;
    private static final Pattern REQUEST = Pattern.compile("\\S+ /\\S* http/1\\.1");
    private static final Pattern FIELD = Pattern.compile("([\\w!#$%&'*+.^`|~-]+):\\s*(.*)", Pattern.DOTALL);
    private static final Pattern WEB_ORIGIN = Pattern.compile("https?://(.*)");
    private static final Pattern BELOW_LOCALHOST = Pattern.compile(".+\\.localhost(:\\d+)?");

    private final int port;
    private final StringBuilder line = new StringBuilder();
    private boolean isFirstLine = true;
    private boolean isDone;
    private String origin = "";
    private String site = "";

    /** Takes the port of the listener. */
    WebPageGuard(int port) {
        this.port = port;
    }

    /** Returns whether the connection is admitted, so that further bytes need no inspection. */
    boolean isDone() {
        return isDone;
    }

    /** Inspects the client's next bytes before they are sent on. */
    void inspect(byte[] bytes) throws ProtocolException {
        for (int i = 0; i < bytes.length && !isDone; i++) {
            char next = (char) Byte.toUnsignedInt(bytes[i]);
            if (next == '\n') {
                endLine(line.toString().strip().toLowerCase(Locale.ROOT));
                line.setLength(0);
            } else if (isFirstLine && next < '\t') {
                isDone = true; // a binary protocol
            } else if (line.length() < MAX_LINE) {
                line.append(next);
            }
        }
    }

    private void endLine(String text) throws ProtocolException {
        Matcher field = FIELD.matcher(text);
        if (isFirstLine) {
            // A page chooses the length of its request line.
            isDone = line.length() < MAX_LINE && !REQUEST.matcher(text).matches();
            isFirstLine = false;
        } else if (!field.matches()) {
            if (isOfForeignPage()) {
                throw new ProtocolException("its request comes from a web page of another host");
            }
            isDone = true;
        } else if (field.group(1).equals("host") && mayBeRebound(field.group(2))) {
            throw new ProtocolException("its header Host does not name this machine, as after DNS rebinding");
        } else if (field.group(1).equals("origin")) {
            origin = field.group(2);
        } else if (field.group(1).equals("sec-fetch-site")) {
            site = field.group(2);
        }
    }

    /** Detects a foreign name with the listener's port. A browser always names the port to which it connects. */
    private boolean mayBeRebound(String host) {
        return !isLocal(host) && (port == HTTP_PORT || host.endsWith(":" + port));
    }

    /** Detects also links and images, since a page could reuse their connection. No page can send an origin like {@code app://local}. */
    private boolean isOfForeignPage() {
        Matcher web = WEB_ORIGIN.matcher(origin);
        return switch (origin) {
            case "" -> site.equals("cross-site");
            case "null" -> !site.equals("same-origin");
            default -> web.matches() && !isLocal(web.group(1));
        };
    }

    private static boolean isLocal(String authority) {
        return LoopbackAddress.isLoopback(authority)
                || BELOW_LOCALHOST.matcher(authority).matches();
    }
}

package io.unibus.mcp.http;

import io.unibus.mcp.McpService;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The random name of one exposing process, which offers a service with its tag and puts the tag before the ids of its sessions. The
 * client's end therefore needs no table. The id of an instance would not do, since a process begins a new instance daily.
 *
 * <p>Released clients call that service, whereas the {@link io.unibus.gateway.port.ProcessTag} of a port is only looked up.
 */
record WorkerTag(String value) {
    /** The most that a service's name has left after the longest name of a server. */
    private static final int LENGTH = 6;

    private static final Pattern MARKED = Pattern.compile("[A-Za-z0-9_-]{" + LENGTH + "}\\..+");

    static WorkerTag random() {
        byte[] bytes = new byte[LENGTH];
        new SecureRandom().nextBytes(bytes);
        return new WorkerTag(Base64.getUrlEncoder().encodeToString(bytes).substring(0, LENGTH));
    }

    /** Returns the tag in the id of a session, as clients know it. */
    static Optional<WorkerTag> in(String session) {
        return MARKED.matcher(session).matches()
                ? Optional.of(new WorkerTag(session.substring(0, LENGTH)))
                : Optional.empty();
    }

    String mark(String serversSession) {
        return value + "." + serversSession;
    }

    /** Returns the id that the server knows; empty if the session is another worker's. */
    Optional<String> unmark(String session) {
        return in(session).filter(this::equals).map(same -> session.substring(LENGTH + 1));
    }

    String serviceOf(McpService server) {
        return server.service() + "/" + value;
    }
}

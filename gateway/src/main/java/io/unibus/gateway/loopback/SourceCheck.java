package io.unibus.gateway.loopback;

import java.util.Optional;

/** Refuses the requests of foreign web pages with an {@link HttpProblem}. */
public final class SourceCheck {
    private SourceCheck() {}

    /** Keeps web pages out: one whose name was rebound to this machine shows in Host, any other in Origin. */
    public static void require(String host, Optional<String> origin) {
        if (!LoopbackAddress.isLoopback(host)) {
            throw new HttpProblem(
                    403, "foreign-host", "The header Host must name this machine: 127.0.0.1, [::1] or localhost.");
        }
        if (!origin.map(("http://" + host)::equalsIgnoreCase).orElse(true)) {
            throw new HttpProblem(403, "foreign-origin", "Web pages of another origin may not use this server.");
        }
    }
}

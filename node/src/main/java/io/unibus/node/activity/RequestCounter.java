package io.unibus.node.activity;

import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/** Counts HTTP requests, without those that only watch the node, and refusals of any request. Thread-safe. */
public final class RequestCounter {
    private static final Set<String> WATCHING = Set.of("/", "/livez", "/readyz", "/status", "/metrics", "/peers");

    private final LongAdder requests = new LongAdder();
    private final LongAdder refusals = new LongAdder();

    /** Counts an answer to a request for the route with this template. */
    public void count(String route, int status) {
        boolean watches = WATCHING.contains(route) || route.startsWith("/console/") || route.startsWith("/overview/");
        if (!watches) {
            requests.increment();
        }
        // To a probe or an open console, 503 only says how the node is.
        if (status == 401 || status == 403 || status == 429 || (status == 503 && !watches)) {
            refusals.increment();
        }
    }

    public long requests() {
        return requests.sum();
    }

    public long refusals() {
        return refusals.sum();
    }
}

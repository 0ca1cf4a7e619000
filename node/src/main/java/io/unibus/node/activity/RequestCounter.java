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
        if (!WATCHING.contains(route) && !route.startsWith("/console/") && !route.startsWith("/overview/")) {
            requests.increment();
        }
        if (status == 401 || status == 403 || status == 429) {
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

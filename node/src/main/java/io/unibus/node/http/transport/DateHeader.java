package io.unibus.node.http.transport;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.DateUtils;
import io.undertow.util.Headers;
import java.time.Instant;
import java.util.Date;

/**
 * Sets the {@code Date} by which clients check their clocks. Undertow's own comes from a static cache, which a timer of the last
 * server clears. If that server stops first, all servers of the process keep sending the old date. Thread-safe.
 */
final class DateHeader implements HttpHandler {
    private record Formatted(long second, String text) {}

    private final HttpHandler next;
    private volatile Formatted last = new Formatted(-1, "");

    DateHeader(HttpHandler next) {
        this.next = next;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        Instant now = Instant.now();
        Formatted date = last;
        if (date.second() != now.getEpochSecond()) {
            date = new Formatted(now.getEpochSecond(), DateUtils.toDateString(Date.from(now)));
            last = date;
        }
        exchange.getResponseHeaders().put(Headers.DATE, date.text());
        next.handleRequest(exchange);
    }
}

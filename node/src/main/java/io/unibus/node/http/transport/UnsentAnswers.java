package io.unibus.node.http.transport;

import io.undertow.server.HttpServerExchange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;

/**
 * Limits the time and the memory of answers that clients have not read yet. When an answer exceeds its time, its
 * connection is closed; when memory is short, that of the oldest answer is. Thread-safe.
 */
public final class UnsentAnswers {
    private static final long BUDGET_BYTES =
            Math.min(64L * 1024 * 1024, Runtime.getRuntime().maxMemory() / 8);

    private final Duration limit;
    private final long budget;
    /** The size of each answer in bytes, oldest first. */
    private final Map<HttpServerExchange, Integer> lengths = new LinkedHashMap<>();

    private long bytes;

    public UnsentAnswers(Duration limit) {
        this(limit, BUDGET_BYTES);
    }

    UnsentAnswers(Duration limit, long budget) {
        this.limit = limit;
        this.budget = budget;
    }

    /** Registers an answer that is about to be sent, until its exchange is complete. */
    public void add(HttpServerExchange exchange, int length) {
        XnioExecutor.Key deadline =
                exchange.getIoThread().executeAfter(() -> close(exchange), limit.toMillis(), TimeUnit.MILLISECONDS);
        exchange.addExchangeCompleteListener((done, proceed) -> {
            deadline.remove();
            remove(done);
            proceed.proceed();
        });
        removeOldest(exchange, length).forEach(UnsentAnswers::close);
    }

    private synchronized List<HttpServerExchange> removeOldest(HttpServerExchange exchange, int length) {
        List<HttpServerExchange> oldest = new ArrayList<>();
        Iterator<Map.Entry<HttpServerExchange, Integer>> present =
                lengths.entrySet().iterator();
        while (bytes + length > budget && present.hasNext()) {
            Map.Entry<HttpServerExchange, Integer> entry = present.next();
            oldest.add(entry.getKey());
            bytes -= entry.getValue();
            present.remove();
        }
        lengths.put(exchange, length);
        bytes += length;
        return oldest;
    }

    private synchronized void remove(HttpServerExchange exchange) {
        Integer length = lengths.remove(exchange);
        bytes -= length == null ? 0 : length;
    }

    private static void close(HttpServerExchange exchange) {
        IoUtils.safeClose(exchange.getConnection());
    }
}

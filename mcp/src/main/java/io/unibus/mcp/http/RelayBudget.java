package io.unibus.mcp.http;

import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.loopback.HttpProblem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.Semaphore;

/**
 * Limits the bodies of all requests under way. It refuses instead of waiting, since a request may last as long as its server likes.
 * Thread-safe.
 */
final class RelayBudget {
    /** A body is held three times until its exchange ends, which fits into the launcher's heap. */
    private static final int MAX_BYTES = 2 * RelayedRequestHead.MAX_BODY_BYTES;

    /** The length up to which a body is not counted, so that large ones cannot keep out their own cancellations. */
    private static final int FREE_BYTES = 8 << 10;

    private final Semaphore space = new Semaphore(MAX_BYTES);

    Share shareOf(Exchange exchange) {
        return new Share(exchange);
    }

    /** The space of one body. Used by the thread of its exchange, which closes it at the end. */
    final class Share implements AutoCloseable {
        private final Exchange exchange;
        private int held;

        private Share(Exchange exchange) {
            this.exchange = exchange;
        }

        /**
         * Reads the body.
         *
         * @throws HttpProblem when there is no space for it; before it is read, if the request names its length
         */
        byte[] read() throws IOException {
            int announced = exchange.header("Transfer-Encoding").isPresent()
                    ? 0
                    : exchange.header("Content-Length").map(Integer::parseInt).orElse(0);
            growTo(announced);
            ByteArrayOutputStream body = new ByteArrayOutputStream(announced);
            byte[] piece = new byte[FREE_BYTES];
            for (int count; (count = exchange.body().read(piece)) >= 0; ) {
                growTo(body.size() + count);
                body.write(piece, 0, count);
            }
            return body.toByteArray();
        }

        private void growTo(int length) {
            if (length <= Math.max(held, FREE_BYTES)) {
                return;
            }
            if (!space.tryAcquire(length - held)) {
                exchange.setHeader("Retry-After", "1");
                throw new HttpProblem(
                        503,
                        "busy",
                        "The request was not sent, since the bodies of all open ones may have " + (MAX_BYTES >> 20)
                                + " MiB together: send it again when others have been answered.");
            }
            held = length;
        }

        @Override
        public void close() {
            space.release(held);
            held = 0;
        }
    }
}

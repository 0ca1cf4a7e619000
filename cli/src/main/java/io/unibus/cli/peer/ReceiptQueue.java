package io.unibus.cli.peer;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.ClientException;
import io.unibus.client.Receipt;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The receipts that {@code unibus send} waits for, in the order of their messages. Not thread-safe. */
final class ReceiptQueue {
    private static final Duration RECEIPT_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_PENDING = 1_024;

    private record Pending(long line, CompletableFuture<Receipt> receipt) {}

    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final Optional<PrintWriter> out;

    /** @param out where each receipt is printed, before the next message is sent */
    ReceiptQueue(Optional<PrintWriter> out) {
        this.out = out;
    }

    /** Adds the receipt of the message in a line of the input. Waits while too many are pending, and throws if one has failed. */
    void add(long line, CompletableFuture<Receipt> receipt) {
        pending.add(new Pending(line, receipt));
        while (!pending.isEmpty()
                && (out.isPresent()
                        || pending.size() > MAX_PENDING
                        || pending.element().receipt().isDone())) {
            awaitFirst();
        }
    }

    /** Waits for all receipts, and throws the first failure. */
    void awaitAll() {
        while (!pending.isEmpty()) {
            awaitFirst();
        }
    }

    /** Returns the first line whose receipt has failed or was not awaited. */
    OptionalLong firstUnconfirmed() {
        return pending.stream().mapToLong(Pending::line).findFirst();
    }

    private void awaitFirst() {
        OptionalLong position = await(pending.element().receipt()).position();
        pending.remove();
        out.ifPresent(printer -> {
            printer.println(position.isPresent() ? "stored at " + position.getAsLong() : "handed to the bus");
            printer.flush();
        });
    }

    private static Receipt await(CompletableFuture<Receipt> receipt) {
        try {
            return receipt.get(RECEIPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    "no receipt within " + RECEIPT_TIMEOUT.toSeconds() + " s: the message may or may not have been"
                            + " sent; check `unibus status` on a node, and the room with `unibus listen`",
                    e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ClientException known) {
                throw known;
            }
            throw new IllegalStateException("the message was not sent", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FatalException(ExitCode.UNEXPECTED, "interrupted before the receipt came", e);
        }
    }
}

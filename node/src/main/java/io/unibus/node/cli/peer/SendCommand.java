package io.unibus.node.cli.peer;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientException;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.node.host.ExitCode;
import io.unibus.node.host.FatalException;
import io.unibus.protocol.frame.MessageType;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus send}: sends messages to a room. */
@Command(
        name = "send",
        description = {
            "Send a message to a room: the given text, or each line of standard input.",
            "",
            "The command ends when the bus has accepted all messages or, in a room with history, when a quorum has"
                    + " stored them."
        },
        footer = {
            "",
            "Examples:",
            "  unibus send --identity alice.seed team.chat Hello, Bob",
            "  unibus send --identity ci.seed builds -- \"$TEXT\"",
            "  tail -f build.log | unibus send --identity ci.seed builds"
        })
public final class SendCommand extends BusCommand {
    private static final Duration RECEIPT_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_PENDING = 1_024;

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "TEXT",
            description = "The message; words are joined by a space.")
    private List<String> words = List.of();

    @Option(names = "--wait", description = "Print the receipt of each message.")
    private boolean wait;

    private final ArrayDeque<CompletableFuture<Receipt>> pending = new ArrayDeque<>();

    @Override
    void run(UnibusClient bus, BusRoom room, StderrNotices notices) {
        if (words.isEmpty()) {
            sendLines(room);
        } else {
            pending.add(room.publish(String.join(" ", words)));
        }
        while (!pending.isEmpty()) {
            awaitReceipt(pending.remove());
        }
    }

    private void sendLines(BusRoom room) {
        InputStream input = new BufferedInputStream(System.in);
        try {
            for (Optional<byte[]> line = readLine(input); line.isPresent(); line = readLine(input)) {
                pending.add(room.publish(MessageType.TEXT, line.get()));
                while (pending.size() > MAX_PENDING
                        || (!pending.isEmpty() && (wait || pending.peek().isDone()))) {
                    awaitReceipt(pending.remove());
                }
            }
        } catch (IOException e) {
            throw new FatalException(ExitCode.UNEXPECTED, "standard input cannot be read: " + e.getMessage(), e);
        }
    }

    /** Returns the bytes up to the next line feed, without a carriage return before it; empty at the end. */
    private static Optional<byte[]> readLine(InputStream input) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int next = input.read();
        if (next < 0) {
            return Optional.empty();
        }
        for (; next >= 0 && next != '\n'; next = input.read()) {
            line.write(next);
        }
        byte[] bytes = line.toByteArray();
        boolean hasReturn = bytes.length > 0 && bytes[bytes.length - 1] == '\r';
        return Optional.of(hasReturn ? Arrays.copyOf(bytes, bytes.length - 1) : bytes);
    }

    private void awaitReceipt(CompletableFuture<Receipt> receipt) {
        try {
            Receipt received = receipt.get(RECEIPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (wait) {
                out().println(
                                received.position().isPresent()
                                        ? "stored at " + received.position().getAsLong()
                                        : "handed to the bus");
                out().flush();
            }
        } catch (TimeoutException e) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    "no receipt within " + RECEIPT_TIMEOUT.toSeconds() + " s: the message may or may not have been"
                            + " sent; check `unibus status` on a node, and the room with `unibus listen`",
                    e);
        } catch (java.util.concurrent.ExecutionException | CompletionException e) {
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

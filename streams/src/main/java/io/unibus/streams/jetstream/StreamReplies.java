package io.unibus.streams.jetstream;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.unibus.store.kv.Deadline;
import io.unibus.store.nats.ApiAnswer;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An inbox for the replies to several requests that are under way at once. Used by one thread, which closes it.
 *
 * <p>A request without a reply may be lost, or only slow. So it is sent again, and the copy that is answered first counts.
 */
final class StreamReplies implements AutoCloseable {
    private final Connection connection;
    private final String inbox;
    private final Subscription replies;
    private final Supplier<Duration> limit;
    private final Duration resendAfter;
    private final Deadline deadline;

    /** Publishes each request that has no reply yet, given a reply subject. */
    private final Map<Integer, Consumer<String>> unanswered = new LinkedHashMap<>();

    /** The numbers of the requests, by the reply subjects that count. */
    private final Map<String, Integer> copies = new HashMap<>();

    private int sent;

    /**
     * @param limit returns the time limit for the next reply
     * @param resendAfter the silence after which requests without a reply are sent again
     * @param deadline extends the limit while a request has no reply
     */
    StreamReplies(Connection connection, Supplier<Duration> limit, Duration resendAfter, Deadline deadline) {
        this.connection = connection;
        this.inbox = connection.createInbox();
        this.replies = connection.subscribe(inbox + ".*");
        this.limit = limit;
        this.resendAfter = resendAfter;
        this.deadline = deadline;
    }

    /** Sends a request. Replies to an earlier one with the same number no longer count. */
    void send(int request, String subject, @Nullable Headers headers, byte[] body) {
        begin(request, replyTo -> connection.publish(subject, replyTo, headers, body));
    }

    ApiAnswer ask(String subject, byte[] body) throws IOException, InterruptedException {
        send(0, subject, null, body);
        return ApiAnswer.of(next());
    }

    /** Lets a writer publish by itself, with a reply subject of this inbox. */
    void sendBy(BiConsumer<Connection, String> writer) {
        begin(0, replyTo -> writer.accept(connection, replyTo));
    }

    private void begin(int request, Consumer<String> publisher) {
        ignoreReplies(request);
        unanswered.put(request, publisher);
        sendCopy(request, publisher);
    }

    /** Drops further replies to all copies of a request. */
    void ignoreReplies(int request) {
        copies.values().removeIf(number -> number == request);
    }

    private void sendCopy(int request, Consumer<String> publisher) {
        String replyTo = inbox + "." + sent++;
        copies.put(replyTo, request);
        publisher.accept(replyTo);
    }

    Message next() throws IOException, InterruptedException {
        Duration usual = limit.get();
        boolean isExtended = !unanswered.isEmpty() && deadline.left().compareTo(usual) > 0;
        Deadline end = isExtended ? deadline : Deadline.in(usual, deadline.clock());
        for (Duration left = end.left(); !left.isZero(); left = end.left()) { // jnats takes zero for no limit
            boolean isLastWait = left.compareTo(resendAfter) <= 0;
            @Nullable Message reply = replies.nextMessage(isLastWait ? left : resendAfter);
            if (reply == null && isLastWait) {
                break;
            } else if (reply == null) {
                unanswered.forEach(this::sendCopy);
            } else if (copies.containsKey(reply.getSubject())) {
                keepOnlyCopyOf(reply);
                return reply;
            }
        }
        throw new IOException("the stream does not answer");
    }

    /** Ignores the other copies of a request from now on, so that the batches of two replicas do not mix. */
    private void keepOnlyCopyOf(Message reply) {
        int request = requestOf(reply);
        if (unanswered.remove(request) != null) {
            ignoreReplies(request);
            copies.put(reply.getSubject(), request);
        }
    }

    /** Returns the number of the request that a reply answers. During an election, a request can get two replies. */
    int requestOf(Message reply) {
        return Objects.requireNonNull(copies.get(reply.getSubject()));
    }

    @Override
    public void close() {
        if (replies.isActive()) {
            replies.unsubscribe();
        }
    }
}

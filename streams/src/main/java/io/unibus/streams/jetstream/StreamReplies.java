package io.unibus.streams.jetstream;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An inbox for the replies to several requests that are under way at once. Used by one thread, which closes it. */
final class StreamReplies implements AutoCloseable {
    private final Connection connection;
    private final String inbox;
    private final Subscription replies;
    private final Supplier<Duration> limit;

    /** @param limit returns the time limit for the next reply */
    StreamReplies(Connection connection, Supplier<Duration> limit) {
        this.connection = connection;
        this.inbox = connection.createInbox();
        this.replies = connection.subscribe(inbox + ".*");
        this.limit = limit;
    }

    private String subjectOf(int request) {
        return inbox + "." + request;
    }

    void send(int request, String subject, @Nullable Headers headers, byte[] body) {
        connection.publish(subject, subjectOf(request), headers, body);
    }

    ApiAnswer ask(String subject, byte[] body) throws IOException, InterruptedException {
        send(0, subject, null, body);
        return ApiAnswer.of(next());
    }

    /** Lets a writer publish by itself, with a reply subject of this inbox. */
    void sendBy(BiConsumer<Connection, String> writer) {
        writer.accept(connection, subjectOf(0));
    }

    Message next() throws IOException, InterruptedException {
        Duration left = limit.get();
        @Nullable Message reply = left.isZero() ? null : replies.nextMessage(left); // jnats takes zero for no limit
        if (reply == null) {
            throw new IOException("the stream does not answer");
        }
        return reply;
    }

    /** Returns the number of the request that a reply answers. During an election, a request can get two replies. */
    int requestOf(Message reply) {
        return Integer.parseInt(reply.getSubject().substring(inbox.length() + 1));
    }

    @Override
    public void close() {
        if (replies.isActive()) {
            replies.unsubscribe();
        }
    }
}

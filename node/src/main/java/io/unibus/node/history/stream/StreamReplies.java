package io.unibus.node.history.stream;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An inbox for the replies to several requests that are under way at once. Used by one thread, which closes it. */
public final class StreamReplies implements AutoCloseable {
    private final Connection connection;
    private final String inbox;
    private final Subscription replies;
    private final Duration limit;

    /** @param limit for each reply */
    public StreamReplies(Connection connection, Duration limit) {
        this.connection = connection;
        this.inbox = connection.createInbox();
        this.replies = connection.subscribe(inbox + ".*");
        this.limit = limit;
    }

    public String subjectOf(int request) {
        return inbox + "." + request;
    }

    public void send(int request, String subject, @Nullable Headers headers, byte[] body) {
        connection.publish(subject, subjectOf(request), headers, body);
    }

    public Message next() throws IOException, InterruptedException {
        @Nullable Message reply = replies.nextMessage(limit);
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

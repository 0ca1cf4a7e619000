package io.unibus.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import io.unibus.store.records.Bucket;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JetStreamReaderTest {
    private static final KvBucket BUCKET = Bucket.ROOMS;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long BETWEEN_MESSAGES = Duration.ofMillis(900).toNanos();
    private static final int ENTRIES = 20;

    private final AtomicLong nanos = new AtomicLong();
    private int sent;

    /** A page that is given up is asked for again, while the busy server still sends the first one. */
    @Test
    void pageIsReadToItsEndHoweverSlowlyItComes() {
        JetStreamReader reader = new JetStreamReader(this::slowServer, nanos::get, TIMEOUT, DamagedReplicas.NONE);
        BucketReader.Page page = reader.readPage(BUCKET, 1, 1_000);
        assertThat(page.entries()).extracting(BucketEntry::revision).hasSize(ENTRIES);
    }

    private Connection slowServer() {
        return stub(Connection.class, (method, arguments) -> switch (method) {
            case "getStatus" -> Connection.Status.CONNECTED;
            case "createInbox" -> "_INBOX.test";
            case "subscribe" ->
                stub(Subscription.class, (call, given) -> switch (call) {
                    case "isActive" -> false;
                    case "nextMessage" -> next((Duration) given[0]);
                    default -> throw new UnsupportedOperationException(call);
                });
            case "publish" -> null;
            default -> throw new UnsupportedOperationException(method);
        });
    }

    private @Nullable Message next(Duration timeout) {
        if (sent == ENTRIES || timeout.toNanos() < BETWEEN_MESSAGES) {
            nanos.addAndGet(timeout.toNanos());
            return null;
        }
        nanos.addAndGet(BETWEEN_MESSAGES);
        Headers headers = new Headers()
                .add("Nats-Stream", BUCKET.stream())
                .add("Nats-Subject", BUCKET.subject("key-" + sent))
                .add("Nats-Sequence", Integer.toString(sent + 1))
                .add("Nats-Last-Sequence", Integer.toString(sent))
                .add("Nats-Time-Stamp", "2026-12-23T20:00:00Z");
        sent++;
        return NatsMessage.builder().subject("_INBOX.test").headers(headers).build();
    }

    private interface Answer {
        @Nullable
        Object to(String method, Object[] arguments);
    }

    private static <T> T stub(Class<T> type, Answer answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answer.to(method.getName(), arguments)));
    }
}

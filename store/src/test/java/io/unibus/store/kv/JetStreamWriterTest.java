package io.unibus.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.impl.NatsMessage;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.records.Bucket;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what each answer of a server means for a write. */
final class JetStreamWriterTest {
    private static final KvBucket BUCKET = Bucket.ROOMS;

    @ParameterizedTest
    @ValueSource(ints = {10005, 10008, 10009, 10023, 10039, 10076, 10118, 10163, 10164, 10176, 10210})
    void writeIsRepeatedAfterATransientError(int number) {
        assertThat(put(error(503, number), "{\"stream\":\"" + BUCKET.stream() + "\",\"seq\":7}"))
                .hasValue(7);
    }

    @Test
    void falsePreconditionIsAConflict() {
        assertThat(put(error(400, 10071))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10037, 10054, 10058, 10059, 10074, 10130, 10201})
    void otherErrorIsARefusalUnlessTheServerHasFailed(int number) {
        assertThatThrownBy(() -> put(error(400, number)))
                .hasCauseExactlyInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("was not written: why (" + number + ")");
        assertThatThrownBy(() -> put(error(500, number))).hasCauseExactlyInstanceOf(OutcomeUnknownException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "{}", "{\"error\":{}}", "{\"stream\":\"other\",\"seq\":7}"})
    void unclearAnswerLeavesTheOutcomeUnknown(String answer) {
        assertThatThrownBy(() -> put(answer)).hasCauseExactlyInstanceOf(OutcomeUnknownException.class);
    }

    private static String error(int code, int number) {
        return "{\"error\":{\"code\":" + code + ",\"err_code\":" + number + ",\"description\":\"why\"}}";
    }

    /** Writes to a server that gives these answers in turn. Fails if the write is still open after the last one. */
    private static OptionalLong put(String... answers) {
        Iterator<String> next = List.of(answers).iterator();
        Connection server = (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> method.getName().equals("getStatus")
                        ? Connection.Status.CONNECTED
                        : CompletableFuture.completedFuture(
                                new NatsMessage("_INBOX.test", null, next.next().getBytes(StandardCharsets.UTF_8))));
        Queue<Runnable> tasks = new ArrayDeque<>();
        CompletableFuture<OptionalLong> result = new JetStreamWriter(
                        () -> server, (delay, task) -> tasks.add(task), () -> 0, Duration.ofSeconds(2))
                .put(BUCKET, "key", new byte[0], new Precondition.KeyAt(0));
        while (next.hasNext()) {
            tasks.remove().run();
        }
        assertThat(result).isDone();
        return result.join();
    }
}

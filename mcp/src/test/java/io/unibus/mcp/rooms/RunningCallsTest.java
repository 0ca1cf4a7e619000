package io.unibus.mcp.rooms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RunningCallsTest {
    private static final Json ID = Json.of(1);

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final AtomicLong nanos = new AtomicLong();
    private final RunningCalls calls = new RunningCalls(new RpcOutput(output), nanos::get);
    private final List<JsonMap> answers = new CopyOnWriteArrayList<>();
    private final CountDownLatch interrupted = new CountDownLatch(1);

    @AfterEach
    void close() {
        calls.close();
    }

    private void beginWait(Json id) throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        RunningCalls.Work work = clock -> {
            clock.allowWait(Duration.ofSeconds(50));
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.countDown();
            }
            return Json.object();
        };
        calls.begin(id, Optional.of(Json.of("token")), work, result -> result.ifPresent(answers::add));
        begun.await();
    }

    private void tickAt(int second) {
        nanos.set(TimeUnit.SECONDS.toNanos(second));
        calls.tick();
    }

    @Test
    void progressGrowsUntilAnOverdueCallIsAnsweredAndInterrupted() throws InterruptedException {
        beginWait(ID);

        List.of(1, 1, 57, 59, 60).forEach(this::tickAt);

        interrupted.await();
        calls.close();
        assertThat(output.toString(UTF_8).lines())
                .map(line -> ((JsonMap) Json.parse(line))
                        .object("params")
                        .orElseThrow()
                        .requiredInteger("progress"))
                .containsExactly(1L, 57L);
        assertThat(answers).singleElement().asString().contains("timeout", "\"isError\":true");
    }

    @Test
    void cancelledCallIsInterruptedAndSaysNoMore() throws InterruptedException {
        beginWait(ID);

        calls.cancel(ID);
        tickAt(5);

        interrupted.await();
        calls.close();
        assertThat(answers).isEmpty();
        assertThat(output.size()).isZero();
    }

    @Test
    void callOfAHostThatHasGoneIsCancelled() {
        List<Optional<JsonMap>> ends = new CopyOnWriteArrayList<>();
        RunningCalls.Work endless = clock -> {
            clock.allowWait(Duration.ofSeconds(10));
            new CountDownLatch(1).await();
            return Json.object();
        };
        calls.begin(ID, Optional.empty(), endless, ends::add);

        calls.abandon();

        assertThat(ends).containsExactly(Optional.empty());
    }

    @Test
    void callThatWaitsAtTheEndOfTheInputIsAnswered() {
        RunningCalls.Work slow = clock -> {
            clock.allowWait(Duration.ofSeconds(10));
            Thread.sleep(1_200);
            return Json.object();
        };
        calls.begin(ID, Optional.empty(), slow, result -> result.ifPresent(answers::add));

        calls.close();

        assertThat(answers).containsExactly(Json.object());
    }

    @Test
    void repeatedIdAndOneCallTooManyAreRefused() throws InterruptedException {
        for (int id = 1; id <= RunningCalls.MAX_CALLS; id++) {
            beginWait(Json.of(id));
        }

        assertThatThrownBy(() -> beginWait(ID)).isInstanceOf(RpcException.class);
        calls.begin(Json.of(0), Optional.empty(), clock -> Json.object(), result -> result.ifPresent(answers::add));

        assertThat(answers).singleElement().asString().contains("too-many-calls");
        IntStream.rangeClosed(1, RunningCalls.MAX_CALLS).forEach(id -> calls.cancel(Json.of(id)));
    }
}

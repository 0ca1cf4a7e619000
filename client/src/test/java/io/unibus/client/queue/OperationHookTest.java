package io.unibus.client.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.call.BusOperation;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OperationHook;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the hook and the time to drain, in simulated time. Dave has both, and serves himself. */
final class OperationHookTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final ThreadLocal<BusOperation> CURRENT = new ThreadLocal<>();

    private final QueueScene scene = new QueueScene();
    private final SimulatedPeer dave = scene.world.invite(scene.room, "dave");
    private final List<String> ended = new ArrayList<>();

    @AfterEach
    void close() {
        scene.close();
    }

    private BusRoom start(UnaryOperator<UnibusClientBuilder> options) {
        dave.options = options;
        return scene.started(dave).in(scene.room);
    }

    private OperationHook.EndListener trace(BusOperation operation) {
        if (operation.peer().isEmpty()) {
            operation.headers().put("trace", operation.kind().name());
        } else {
            CURRENT.set(operation);
        }
        return failure -> {
            if (operation.peer().isPresent()) {
                assertThat(CURRENT.get()).isSameAs(operation);
                CURRENT.remove();
            }
            ended.add(operation.kind() + " "
                    + failure.map(e -> e instanceof CallException known ? known.code() : "thrown")
                            .orElse("ok"));
        };
    }

    private static String currentTrace() {
        return Objects.requireNonNull(CURRENT.get()).headers().getOrDefault("trace", "none");
    }

    private void assertEnded(String... expected) {
        scene.world.time.pass(QueueScene.MOMENT);
        assertThat(ended).containsExactlyInAnyOrder(expected);
        ended.clear();
    }

    @Test
    void surroundsEachKindOfCall() {
        BusRoom room = start(builder -> builder.hook(this::trace).waitForWorkers());
        CallRequest ask = CallRequest.to("ask");
        CompletableFuture<CallReply> early = room.requestAsync(ask);
        room.requestAsync(ask).cancel(true);
        assertEnded("CALL thrown");

        room.serve("ask", call -> call.reply(currentTrace()));
        assertEnded("CALL ok", "SERVE ok");
        assertThat(early.join().text()).isEqualTo("CALL");
        assertThat(room.request(ask).text()).isEqualTo("CALL");
        assertThat(room.stream(ask).text()).isEqualTo("CALL");
        assertEnded("CALL ok", "SERVE ok", "CALL ok", "SERVE ok");
    }

    @Test
    void seesTheErrorAtTheEndOfAStream() {
        BusRoom room = start(builder -> builder.hook(this::trace));
        room.serve("talk", call -> {
            throw new CallException("tired", call.text());
        });
        try (OutgoingCall call = room.call(CallRequest.to("talk"))) {
            assertEnded();
            call.finish();
            assertEnded("CALL tired", "SERVE tired");
        }
    }

    @Test
    void surroundsSingleAndBulkJobs() {
        JobQueue jobs = start(builder -> builder.hook(this::trace)).jobs();
        jobs.work("work", job -> job.reply(currentTrace()));

        assertThat(jobs.submit(QueueScene.JOB).await(MINUTE).text()).isEqualTo("SUBMIT");
        assertThat(jobs.submitAll(List.of(QueueScene.JOB, QueueScene.JOB)))
                .map(job -> job.await(MINUTE).text())
                .containsExactly("SUBMIT", "SUBMIT");
        assertEnded("SUBMIT ok", "SUBMIT ok", "WORK ok", "WORK ok", "WORK ok");
    }

    @Test
    void failsAnOperationOnlyBeforeItsStart() {
        OperationHook faulty = operation -> {
            if (operation.service().equals("refused")) {
                throw new IllegalStateException("early");
            }
            return failure -> {
                throw new IllegalStateException("late");
            };
        };
        JobQueue jobs = start(builder -> builder.hook(faulty)).jobs();

        assertThatThrownBy(() -> jobs.submit("refused", "")).hasMessage("early");
        String id = jobs.submit("stored", "").id();
        assertThat(jobs.list()).map(JobInfo::id).containsExactly(id);
    }

    @Test
    void closingKeepsAJobBeyondItsLeaseAndTakesNoOther() {
        start(builder -> builder.drainOnClose(MINUTE.multipliedBy(2)));
        scene.work(dave, MINUTE);
        JobHandle running = scene.submit(QueueScene.JOB.text("drained"));
        scene.submit(QueueScene.JOB.delay(Duration.ofSeconds(20)));
        scene.world.time.pass(QueueScene.MOMENT);

        dave.stop();

        assertThat(running.await(QueueScene.MOMENT).text()).isEqualTo("drained");
        assertThat(scene.runs).containsExactly("dave 1");
    }
}

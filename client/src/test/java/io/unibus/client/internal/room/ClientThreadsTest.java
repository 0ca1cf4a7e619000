package io.unibus.client.internal.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.ThreadRuntime;
import io.unibus.protocol.RoomId;
import io.unibus.testsupport.HangLimit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs a client on real threads, without a network. */
final class ClientThreadsTest {
    private final Set<Thread> before = Thread.getAllStackTraces().keySet();
    private final ThreadRuntime runtime = new ThreadRuntime(Optional.empty());
    private final ScriptedClient client = new ScriptedClient(runtime, true);
    private final Semaphore mayReturn = new Semaphore(0);

    private List<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("unibus-") && !before.contains(thread))
                .toList();
    }

    @AfterEach
    void closingEndsAllThreads() throws InterruptedException {
        mayReturn.release(1_000);
        client.engine.close();
        for (Thread thread : threads()) {
            thread.join(HangLimit.MILLIS); // the last thread of a pool never ends by itself
        }
        assertThat(threads()).isEmpty();
    }

    private List<RoomId> startWithRooms(int count) {
        List<RoomId> rooms = IntStream.range(0, count)
                .mapToObj(i -> client.addJoined("room" + i))
                .toList();
        client.start();
        rooms.forEach(room -> client.directory.join(room).awaitGrant());
        return rooms;
    }

    @Test
    void aThousandRoomsShareAFewThreads() throws InterruptedException {
        CountDownLatch handled = new CountDownLatch(1_000);
        for (RoomId room : startWithRooms(1_000)) {
            client.subscribe(room, text -> handled.countDown());
            client.nodes.link().deliver(room.value(), "a");
        }

        handled.await();

        assertThat(threads()).hasSizeLessThanOrEqualTo(40);
    }

    @Test
    void threadThatCompletesReceiptsCannotWaitForAWriteAndSendsOn() {
        RoomId room = startWithRooms(1).get(0);
        List<Callable<Object>> waits = List.of(
                () -> client.publish(room, "a").join(),
                () -> client.publish(room, "b").thenApply(String::valueOf).get(),
                () -> BoundedWaits.awaitWrite(runtime, client.publish(room, "c"), 1, () -> true));

        for (Callable<Object> wait : waits) {
            FutureTask<Object> action = new FutureTask<>(wait);
            runtime.executor(ClientRuntime.Work.SENDING).execute(action);
            assertThat(action)
                    .failsWithin(HangLimit.DURATION)
                    .withThrowableThat()
                    .withCauseInstanceOf(OutcomeUnknownException.class)
                    .withMessageContaining("thenRunAsync");
        }

        assertThat(client.publish(room, "d")).succeedsWithin(HangLimit.DURATION);
    }

    @Test
    void blockedHandlersStopNeitherOtherRoomsNorSending() throws InterruptedException {
        List<RoomId> rooms = startWithRooms(20);
        CountDownLatch begun = new CountDownLatch(rooms.size());
        for (RoomId room : rooms) {
            client.subscribe(room, text -> {
                begun.countDown();
                mayReturn.acquireUninterruptibly();
            });
            client.nodes.link().deliver(room.value(), "a");
        }

        begun.await();

        assertThat(client.publish(rooms.get(0), "b")).succeedsWithin(HangLimit.DURATION);
    }
}

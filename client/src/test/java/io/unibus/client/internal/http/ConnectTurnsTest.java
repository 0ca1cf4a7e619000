package io.unibus.client.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ConnectTurnsTest {
    /** Longer than the test waits, so that no caller goes on only because its time is up. */
    private static final Duration FOR_EVER = Duration.ofHours(1);

    private final ConnectTurns turns = new ConnectTurns();
    private final List<Thread> threads = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();

    /** A thread whose attempt to connect ends when the test says so. */
    private final class Caller {
        final CompletableFuture<Optional<IOException>> failure = new CompletableFuture<>();
        volatile boolean hasTurn;
        final Future<String> result = start(() -> turns.take(FOR_EVER, () -> {
            hasTurn = true;
            Optional<IOException> thrown = failure.join();
            if (thrown.isPresent()) {
                throw thrown.get();
            }
            return "connection";
        }));
    }

    @AfterEach
    void stop() throws InterruptedException {
        callers.forEach(caller -> caller.failure.complete(Optional.empty()));
        for (Thread thread : threads) {
            thread.interrupt();
            thread.join(HangLimit.MILLIS);
        }
    }

    @Test
    void allConnectAtOnceWhileNothingHasTimedOut() {
        assertThatThrownBy(() -> fail(new ConnectException("refused"))).hasMessage("refused");

        call(8);

        awaitTurns(8, 0);
    }

    @Test
    void oneConnectsAfterATimeOutAndEachSuccessAdmitsOneMore() throws Exception {
        timeOut();
        call(8);
        awaitTurns(1, 7);

        Caller first = callers.stream().filter(each -> each.hasTurn).findFirst().orElseThrow();
        first.failure.complete(Optional.empty());

        assertThat(first.result.get(HangLimit.SECONDS, TimeUnit.SECONDS)).isEqualTo("connection");
        awaitTurns(3, 5);
    }

    @Test
    void thoseThatWaitFailWithTheAttemptBeforeThem() {
        timeOut();
        call(4);
        awaitTurns(1, 3);

        callers.forEach(caller -> caller.failure.complete(Optional.of(new ConnectTimeoutException())));

        for (Caller caller : callers) {
            assertThatThrownBy(() -> caller.result.get(HangLimit.SECONDS, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(ConnectTimeoutException.class);
        }
        assertThat(callers).filteredOn(caller -> caller.hasTurn).hasSize(1);
    }

    @Test
    void attemptsFromBeforeATimeOutNeitherHoldUpNorFailLaterOnes() {
        call(1);
        awaitTurns(1, 0);
        Caller old = callers.get(0);
        timeOut();
        call(2);
        awaitTurns(2, 1);

        old.failure.complete(Optional.of(new ConnectTimeoutException()));
        await("the old attempt to end", old.result::isDone);
        callers.forEach(caller -> caller.failure.complete(Optional.empty()));

        awaitTurns(3, 0);
    }

    @Test
    void waitForATurnIsLimited() {
        timeOut();
        call(1);
        awaitTurns(1, 0);

        assertThatThrownBy(() -> turns.take(Duration.ofMillis(10), () -> "connection"))
                .isInstanceOf(ConnectTimeoutException.class);
    }

    @Test
    void poolBeginsOneHandshakeWithANodeThatWasTooSlow() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getAllByName("127.0.0.1")[0])) {
            URI url = URI.create("https://127.0.0.1:" + silent.getLocalPort());
            ConnectionPool pool = new ConnectionPool(url, Optional.empty(), Optional.empty(), FOR_EVER, FOR_EVER);
            NodeRequest hasty = new NodeRequest("GET", url, Map.of(), new byte[0], Duration.ofMillis(100));
            assertThatThrownBy(() -> pool.send(hasty)).isInstanceOf(ConnectTimeoutException.class);

            for (int i = 0; i < 4; i++) {
                var unused = start(() -> pool.send(new NodeRequest("GET", url, Map.of(), new byte[0], FOR_EVER)));
            }

            await("three threads to wait for the fourth", () -> waiting() == 3);
        }
    }

    private void timeOut() {
        assertThatThrownBy(() -> fail(new ConnectTimeoutException())).isInstanceOf(ConnectTimeoutException.class);
    }

    private void fail(IOException failure) throws IOException, InterruptedException {
        turns.take(FOR_EVER, () -> {
            throw failure;
        });
    }

    private void call(int count) {
        Stream.generate(Caller::new).limit(count).forEach(callers::add);
    }

    private <T> Future<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task);
        threads.add(thread);
        thread.start();
        return task;
    }

    private void awaitTurns(int begun, int waiting) {
        await(
                begun + " attempts and " + waiting + " threads that wait",
                () -> callers.stream().filter(caller -> caller.hasTurn).count() == begun && waiting() == waiting);
    }

    private long waiting() {
        return threads.stream()
                .filter(thread -> thread.getState() == Thread.State.TIMED_WAITING)
                .count();
    }

    private static void await(String what, Callable<Boolean> condition) {
        Polling.everyMillis(5).await(what, condition);
    }
}

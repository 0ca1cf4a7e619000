package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the order and the bounds of a listener's events. */
final class ListenerThreadTest {
    private final ListenerThread listener = new ListenerThread();
    private final List<Integer> heard = new ArrayList<>();

    @AfterEach
    void shutDown() {
        listener.shutDown();
    }

    @Test
    void blockedListenerHoldsUpNobodyAndGetsABoundedNumberOfEventsInOrder() {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        tell(released::join);

        List<Integer> accepted = IntStream.range(0, ListenerThread.MAX_EVENTS + 5)
                .filter(number -> tell(() -> heard.add(number)))
                .boxed()
                .toList();
        released.complete(true);
        listener.await(HangLimit.DURATION);

        assertThat(heard).isEqualTo(accepted).hasSize(ListenerThread.MAX_EVENTS - 1);
    }

    @Test
    void eventThatTheListenerCausesFollowsItsPresentOneEvenAfterItsOwnShutdown() throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        tell(() -> {
            tell(() -> heard.add(2));
            tell(ended::countDown);
            listener.await(HangLimit.DURATION);
            listener.shutDown();
            heard.add(1);
        });

        assertThat(ended.await(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(heard).containsExactly(1, 2);
    }

    @Test
    void shutdownInterruptsABlockedListenerAndPassesOnWhatItMisses() throws InterruptedException {
        CountDownLatch interrupted = new CountDownLatch(1);
        tell(() -> {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.countDown();
            }
        });
        listener.tell(() -> heard.add(1), () -> heard.add(-1));

        listener.shutDown();

        assertThat(heard).containsExactly(-1);
        assertThat(interrupted.await(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    private boolean tell(Runnable event) {
        return listener.tell(event, () -> {});
    }
}

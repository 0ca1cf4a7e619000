package io.unibus.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.UnreachableException;
import io.unibus.client.internal.relay.WriteWatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class WriteOrderTest {
    private final WriteOrder order = new WriteOrder();
    private final Queue<Runnable> held = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();

    private void write(String name, String... keys) {
        order.next(Set.of(keys)).execute(Runnable::run, () -> events.add(name));
    }

    @Test
    void writeWaitsOnlyUntilThoseOfItsKeysAreQueued() {
        WriteOrder.Turn first = order.next(Set.of("a"));
        first.execute(
                held::add,
                () -> first.write(3, () -> {
                    WriteWatch.queued(2);
                    events.add("first partly queued");
                    WriteWatch.queued(1);
                    return events.add("first stored");
                }));
        write("second", "a", "b");
        write("third", "b");
        write("of another key", "c");
        write("without keys");

        held.remove().run();

        assertThat(events)
                .containsExactly(
                        "of another key", "without keys", "first partly queued", "second", "third", "first stored");
    }

    @Test
    void turnLastsUntilATaskOnAnotherThreadHasFailed() {
        WriteOrder.Turn first = order.next(Set.of("a"));
        first.execute(
                Runnable::run,
                () -> first.execute(held::add, () -> {
                    throw new IllegalStateException("the upload has failed");
                }));
        write("second", "a");
        assertThat(events).isEmpty();

        held.remove().run();

        assertThat(events).containsExactly("second");
    }

    @Test
    void writesBehindAnOutageFailWithItAndLaterOnesTryAgain() {
        for (String name : List.of("first", "second", "third", "later")) {
            if (name.equals("later")) {
                held.remove().run();
            }
            WriteOrder.Turn turn = order.next(Set.of("a"));
            turn.execute(
                    name.equals("first") ? held::add : Runnable::run,
                    () -> turn.write(1, () -> {
                        events.add(name);
                        throw new UnreachableException("no node answers");
                    }));
        }

        assertThat(events).containsExactly("first", "later");
    }
}

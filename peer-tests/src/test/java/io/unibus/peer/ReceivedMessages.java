package io.unibus.peer;

import io.unibus.client.BusRoom;
import io.unibus.client.RoomMessage;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The messages that a handler was given, in their order. Thread-safe. */
final class ReceivedMessages implements Consumer<RoomMessage> {
    private static final Duration AGAIN = Duration.ofMillis(200);

    private final List<RoomMessage> messages = new ArrayList<>();

    @Override
    public synchronized void accept(RoomMessage message) {
        messages.add(message);
    }

    synchronized List<String> texts() {
        return messages.stream().map(RoomMessage::text).toList();
    }

    synchronized List<RoomMessage> messages() {
        return List.copyOf(messages);
    }

    synchronized void clear() {
        messages.clear();
    }

    RoomMessage last(String text) {
        List<RoomMessage> all = messages();
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).text().equals(text)) {
                return all.get(i);
            }
        }
        throw new AssertionError("no message " + text + " in " + texts());
    }

    /**
     * Publishes a text again and again until an answer is heard: a peer that was just invited hears the room only a
     * moment later.
     */
    void publishUntilAnswered(BusRoom room, String text, String answer) throws Exception {
        long deadline = System.nanoTime() + HangLimit.DURATION.toNanos();
        while (!texts().contains(answer)) {
            if (System.nanoTime() - deadline >= 0) {
                throw new AssertionError(answer + " was not heard, only " + texts());
            }
            var unused = room.publish(text);
            awaitAtMost(() -> texts().contains(answer), AGAIN);
        }
    }

    void await(int count, Duration limit) throws InterruptedException {
        awaitTrue(() -> texts().size() >= count, limit);
    }

    /** Requires that a condition holds for each text during a time. */
    void stays(Predicate<String> condition, Duration time) throws InterruptedException {
        if (Polling.everyMillis(10).holdsWithin(time, () -> !texts().stream().allMatch(condition))) {
            throw new AssertionError("heard " + texts());
        }
    }

    static void awaitTrue(BooleanSupplier condition, Duration limit) throws InterruptedException {
        if (!awaitAtMost(condition, limit)) {
            throw new AssertionError("not within " + limit);
        }
    }

    private static boolean awaitAtMost(BooleanSupplier condition, Duration limit) {
        return Polling.everyMillis(5).holdsWithin(limit, condition::getAsBoolean);
    }
}

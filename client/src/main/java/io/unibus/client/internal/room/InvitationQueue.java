package io.unibus.client.internal.room;

import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The invitations that wait to be verified. Anybody can send any number of them, so they take one thread, in turn with other
 * requests, and the newest comes first. Thread-safe.
 */
final class InvitationQueue {
    private record Waiting(MemberRoom room, Consumer<MemberRoom> verification) {}

    private static final Comparator<Waiting> NEWEST_FIRST = Comparator.comparing(
            Waiting::room, Comparator.comparing(MemberRoom::joinedAt).reversed().thenComparing(MemberRoom::roomId));

    private final ClientRuntime runtime;
    private final SerialTask task;

    // Guarded by this queue.
    private final Queue<Waiting> waiting = new PriorityQueue<>(NEWEST_FIRST);
    private final Set<RoomId> skipped = new HashSet<>();
    private boolean isVerifying;

    InvitationQueue(ClientRuntime runtime, Consumer<Throwable> onFatal) {
        this.runtime = runtime;
        this.task = new SerialTask(runtime, ClientRuntime.Work.REQUESTS, this::verifyNext, onFatal);
    }

    /** Replaces the waiting invitations that a new list covers by those that it has. */
    void replace(Predicate<RoomId> covered, List<MemberRoom> rooms, Consumer<MemberRoom> verify) {
        synchronized (this) {
            waiting.removeIf(each -> covered.test(each.room().roomId()));
            rooms.forEach(room -> waiting.add(new Waiting(room, verify)));
        }
        if (!rooms.isEmpty()) {
            task.request();
        }
    }

    /** Notes the invitations of a new list that nothing needs verified, and logs their number if there are new ones. */
    void skip(Predicate<RoomId> covered, List<MemberRoom> rooms) {
        Set<RoomId> ids = rooms.stream().map(MemberRoom::roomId).collect(Collectors.toSet());
        boolean hasNew;
        int count;
        synchronized (this) {
            hasNew = !skipped.containsAll(ids);
            skipped.removeIf(covered);
            skipped.addAll(ids);
            count = skipped.size();
        }
        if (hasNew) {
            ClientLog.info("invitations to encrypted rooms are waiting, {0} in all: join or leave the rooms", count);
        }
    }

    /** Waits until none is left, or the time is over. */
    void awaitEmpty(Duration limit) {
        runtime.await(this::isEmpty, limit);
    }

    private synchronized boolean isEmpty() {
        return waiting.isEmpty() && !isVerifying;
    }

    private void verifyNext() {
        Optional<Waiting> next;
        synchronized (this) {
            next = Optional.ofNullable(waiting.poll());
            isVerifying = next.isPresent();
        }
        if (next.isPresent()) {
            task.request(); // that run ends this verification, and comes after the requests that wait now
            next.get().verification().accept(next.get().room());
        }
    }
}

package io.unibus.client.internal.room;

import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The invitations that wait to be verified. Anybody can send any number of them, so they take one thread, in turn with other
 * requests, and the newest comes first. Thread-safe.
 */
final class InvitationQueue {
    private final ClientRuntime runtime;
    private final SerialTask task;

    // Guarded by this queue.
    private final Deque<MemberRoom> waiting = new ArrayDeque<>();
    private Consumer<MemberRoom> verification = room -> {};
    private Set<RoomId> skipped = Set.of();
    private boolean isVerifying;

    InvitationQueue(ClientRuntime runtime, Consumer<Throwable> onFatal) {
        this.runtime = runtime;
        this.task = new SerialTask(runtime, ClientRuntime.Work.REQUESTS, this::verifyNext, onFatal);
    }

    /** Replaces the waiting invitations by those of a new list. */
    void replace(List<MemberRoom> rooms, Consumer<MemberRoom> verify) {
        synchronized (this) {
            waiting.clear();
            rooms.stream()
                    .sorted(Comparator.comparing(MemberRoom::joinedAt).reversed())
                    .forEach(waiting::add);
            verification = verify;
        }
        if (!rooms.isEmpty()) {
            task.request();
        }
    }

    /** Notes the invitations of a new list that nothing needs verified, and logs their number if there are new ones. */
    void skip(List<MemberRoom> rooms) {
        Set<RoomId> ids = rooms.stream().map(MemberRoom::roomId).collect(Collectors.toSet());
        boolean hasNew;
        synchronized (this) {
            hasNew = !skipped.containsAll(ids);
            skipped = ids;
        }
        if (hasNew) {
            ClientLog.info(
                    "invitations to encrypted rooms are waiting, {0} in all: join or leave the rooms", ids.size());
        }
    }

    /** Waits until none is left, or the time is over. */
    void awaitEmpty(Duration limit) {
        boolean unused = runtime.await(this::isEmpty, limit);
    }

    private synchronized boolean isEmpty() {
        return waiting.isEmpty() && !isVerifying;
    }

    private void verifyNext() {
        Optional<MemberRoom> next;
        Consumer<MemberRoom> verify;
        synchronized (this) {
            next = Optional.ofNullable(waiting.poll());
            verify = verification;
            isVerifying = next.isPresent();
        }
        if (next.isPresent()) {
            task.request(); // that run ends this verification, and comes after the requests that wait now
            verify.accept(next.get());
        }
    }
}

package io.unibus.node.cli.dev;

import io.unibus.cli.gateway.ChatPage;
import io.unibus.client.ClientException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Profile;
import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Chooses the queue on which the page of {@code unibus dev} opens. An app names its queue only in its code, and creates it itself. */
final class PageQueue {
    private static final Duration WORKER_LIMIT = Duration.ofSeconds(30);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    private final ControlPlaneClient control;
    private final ChatPage page;

    PageQueue(Profile profile, ChatPage page) {
        this.control = ControlPlaneClient.of(profile.urls().get(0), profile.identity());
        this.page = page;
    }

    /** Returns the link to the queue that was created last. */
    String link() {
        return queues().stream().findFirst().map(page::linkTo).orElseGet(page::link);
    }

    /**
     * Waits until a queue has a worker, and returns the link to it. If none comes in time, it acts like {@link #link}.
     *
     * @return empty if the command ends first
     */
    Optional<String> awaitLinkToWorker(BooleanSupplier isOver) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < WORKER_LIMIT.toNanos()) {
            if (isOver.getAsBoolean()) {
                return Optional.empty();
            }
            Optional<RoomId> served = queues().stream().filter(this::hasWorker).findFirst();
            if (served.isPresent()) {
                return served.map(page::linkTo);
            }
            LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
        }
        return Optional.of(link());
    }

    /** Returns the developer's queues, the newest first. */
    private List<RoomId> queues() {
        return control.roomsOf(control.caller()).stream()
                .filter(room -> room.policy().isQueue())
                .sorted(Comparator.comparing(MemberRoom::joinedAt).reversed())
                .map(MemberRoom::roomId)
                .toList();
    }

    private boolean hasWorker(RoomId queue) {
        try {
            return page.seesWorkerIn(queue);
        } catch (ClientException | GatewayException e) { // the page itself tells why it cannot open a room
            return false;
        }
    }
}

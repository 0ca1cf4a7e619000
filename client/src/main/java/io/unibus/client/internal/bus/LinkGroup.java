package io.unibus.client.internal.bus;

import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The connections of a session to one server, which act as one link and end together. Most clients have only the first.
 *
 * <p>With bus-auth {@code enforce}, each further room of a connection costs its server a reload, and a connection holds about 3,600.
 * So a client that opens histories quickly, or very many, has them carried by {@link HistoryLinks}. Live messages, calls and hints
 * have no positions by which a move could be checked, and always stay on the first connection.
 *
 * <p>Thread-safe, except that only the session's task subscribes, unsubscribes and requests rooms.
 */
final class LinkGroup implements BusLink {
    /** The requests for new histories within {@link #PERIOD} that the first connection makes. For a few, a login does not pay. */
    static final int FEW_REQUESTS = 8;

    /** Also the time without further logins after one has failed. */
    static final Duration PERIOD = Duration.ofSeconds(10);

    /** The number of requested rooms from which the rest of the first connection is kept for live messages and calls. */
    static final int MAX_FIRST_ROOMS = 1_500;

    private final BusLink first;
    private final HistoryLinks histories;
    private final Runnable onPlaced;
    private final LongSupplier nanoTime;

    /** The histories that the first connection was denied since they were last requested. */
    private final Set<RoomId> deniedOnFirst;

    // Used by the session's task alone.
    private final Map<RoomId, Long> requestedOnFirst = new HashMap<>();
    private final Deque<Long> requestNanos = new ArrayDeque<>();
    private OptionalLong loginFailedAt = OptionalLong.empty();

    private LinkGroup(
            BusLink first,
            HistoryLinks histories,
            Set<RoomId> deniedOnFirst,
            Runnable onPlaced,
            LongSupplier nanoTime) {
        this.first = first;
        this.histories = histories;
        this.deniedOnFirst = deniedOnFirst;
        this.onPlaced = onPlaced;
        this.nanoTime = nanoTime;
    }

    /**
     * Makes the first connection, as {@link BusLink.Connector#connect} does.
     *
     * @param onPlaced called when denied subscriptions may have become possible without a hint
     */
    static LinkGroup connect(
            Connector connector,
            BusServers servers,
            Collection<RoomId> rooms,
            Events events,
            Runnable onPlaced,
            LongSupplier nanoTime)
            throws IOException, InterruptedException {
        AtomicReference<BusServers> server = new AtomicReference<>(servers);
        HistoryLinks histories = new HistoryLinks(
                named -> HistoryLink.connect(connector, Objects.requireNonNull(server.get()), named, events),
                events::denied);
        Set<RoomId> denied = ConcurrentHashMap.newKeySet();
        BusLink first = connector.connect(servers, rooms, new HistoryDenials(events, false, room -> {
            boolean isCarried = histories.carrierOf(room).isEmpty();
            if (isCarried) {
                denied.add(room);
            }
            return isCarried;
        }));
        server.set(servers.only(first.server()));
        return new LinkGroup(first, histories, denied, onPlaced, nanoTime);
    }

    @Override
    public String server() {
        return first.server();
    }

    @Override
    public boolean isOpen() {
        return first.isOpen() && (histories.isEmpty() || histories.findLost().isEmpty());
    }

    @Override
    public String reasonOfEnd() {
        return histories.findLost().filter(lost -> first.isOpen()).orElse(first).reasonOfEnd();
    }

    @Override
    public void subscribe(String subject) {
        Optional<RoomId> room = BusSubjects.roomOfHistorySubject(subject);
        room.flatMap(histories::carrierOf)
                .ifPresentOrElse(carrier -> carrier.subscribe(room.orElseThrow()), () -> first.subscribe(subject));
    }

    @Override
    public void unsubscribe(String subject) {
        first.unsubscribe(subject);
        BusSubjects.roomOfHistorySubject(subject).ifPresent(room -> {
            deniedOnFirst.remove(room);
            requestedOnFirst.remove(room);
            histories.drop(room);
        });
    }

    @Override
    public void requestRooms(List<RoomId> rooms) {
        List<RoomId> denied = rooms.stream().filter(deniedOnFirst::remove).toList();
        List<RoomId> fresh = denied.stream()
                .filter(room ->
                        !isAwaitedOnFirst(room) && histories.carrierOf(room).isEmpty())
                .toList();
        if (!fresh.isEmpty() && wantsLogin(fresh.size())) {
            tryPlace(fresh);
        }
        // A repeated denial can be that of a room which an earlier call has placed.
        Set<RoomId> placed = denied.stream()
                .filter(room -> histories.carrierOf(room).isPresent())
                .collect(Collectors.toSet());
        placed.forEach(room -> first.unsubscribe(BusSubjects.logged(room)));
        Map<BusLink, List<RoomId>> requests =
                rooms.stream().filter(room -> !placed.contains(room)).collect(Collectors.groupingBy(this::deniedLink));
        requests.getOrDefault(first, List.of()).stream()
                .limit(MAX_FIRST_ROOMS - requestedOnFirst.size())
                .forEach(room -> requestedOnFirst.putIfAbsent(room, nanoTime.getAsLong()));
        requests.forEach(BusLink::requestRooms);
        if (!placed.isEmpty()) {
            onPlaced.run();
        }
    }

    /** Returns whether the grant of a room is probably under way. After a longer time, the first connection may be full. */
    private boolean isAwaitedOnFirst(RoomId room) {
        Long since = requestedOnFirst.get(room);
        return since != null && nanoTime.getAsLong() - since < PERIOD.toNanos();
    }

    /** Counts a request for new histories, and returns whether further connections should carry them. */
    private boolean wantsLogin(int rooms) {
        long now = nanoTime.getAsLong();
        requestNanos.add(now);
        boolean isQuick = requestNanos.size() > FEW_REQUESTS && now - requestNanos.remove() < PERIOD.toNanos();
        return (isQuick || requestedOnFirst.size() + rooms > MAX_FIRST_ROOMS)
                && loginFailedAt.stream().noneMatch(at -> now - at < PERIOD.toNanos());
    }

    private void tryPlace(List<RoomId> rooms) {
        try {
            histories.place(rooms);
        } catch (IOException e) {
            loginFailedAt = OptionalLong.of(nanoTime.getAsLong());
            ClientLog.debug("no further connection to the bus for new rooms: {0}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the connection that needs a room. One whose history is granted was denied for its calls. */
    private BusLink deniedLink(RoomId room) {
        return histories
                .carrierOf(room)
                .filter(carrier -> carrier.takeDenial(room))
                .map(HistoryLink::link)
                .orElse(first);
    }

    @Override
    public boolean publish(String subject, String id, byte[] bytes) {
        Optional<HistoryLink> carrier = carrierOf(subject);
        if (carrier.isEmpty()) {
            return first.publish(subject, id, bytes);
        }
        // The history may have moved since the look-up.
        return carrier.get().publish(subject, id, bytes)
                || (!carrier.equals(carrierOf(subject)) && publish(subject, id, bytes));
    }

    private Optional<HistoryLink> carrierOf(String subject) {
        return histories.isEmpty()
                ? Optional.empty()
                : BusSubjects.roomOfHistorySubject(subject).flatMap(histories::carrierOf);
    }

    @Override
    public boolean request(String subject, String replyTo, byte[] bytes) {
        return first.request(subject, replyTo, bytes);
    }

    @Override
    public boolean flush() {
        return first.flush() && histories.flush();
    }

    @Override
    public void close() {
        first.close();
        histories.close();
    }
}

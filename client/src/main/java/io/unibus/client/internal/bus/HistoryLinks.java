package io.unibus.client.internal.bus;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The further connections of a {@link LinkGroup}, and which history each carries.
 *
 * <p>A login grants the rooms that it names, so a new room replaces the <em>newest</em> connection by one that has this room too.
 * A login names few rooms. Once the newest connection is full, its rooms are requested for a <em>large</em> one, with one reload for
 * all, and move there. During a move both connections listen. Readers drop the duplicates by their positions, and a sender has only
 * one frame under way, so nothing is lost or reordered.
 *
 * <p>Any thread may look up, flush and close; only the session's task places and drops rooms.
 */
final class HistoryLinks {
    /** So many ids of any length fit into a login. */
    static final int MAX_NEWEST_ROOMS = 50;

    /** A reload for any client refuses the logins that it meets. */
    private static final int LOGIN_ATTEMPTS = 3;

    /** Logs in for some rooms. */
    interface Login {
        HistoryLink connect(Collection<RoomId> rooms) throws IOException, InterruptedException;
    }

    private final Login login;
    private final Consumer<String> onDenied;
    private final Map<RoomId, HistoryLink> carriers = new ConcurrentHashMap<>();
    private final Set<HistoryLink> links = new CopyOnWriteArraySet<>();
    private volatile boolean isClosed;

    // Used by the session's task alone.
    private Optional<HistoryLink> newest = Optional.empty();

    /** The large connection for which the rooms of the newest were requested. */
    private Optional<HistoryLink> successor = Optional.empty();

    HistoryLinks(Login login, Consumer<String> onDenied) {
        this.login = login;
        this.onDenied = onDenied;
    }

    Optional<HistoryLink> carrierOf(RoomId room) {
        return Optional.ofNullable(carriers.get(room));
    }

    boolean isEmpty() {
        return links.isEmpty();
    }

    /**
     * Subscribes to the histories of rooms, each on a connection that has its grant or has asked for it.
     *
     * @throws IOException when a login fails; some of the rooms have no carrier then
     */
    void place(List<RoomId> rooms) throws IOException, InterruptedException {
        successor.ifPresent(this::tryHandOver);
        List<RoomId> named =
                Stream.concat(newestRooms().stream(), rooms.stream()).toList();
        if (successor.isEmpty() && named.size() <= MAX_NEWEST_ROOMS) {
            replaceNewest(named);
            return;
        }
        Map<HistoryLink, Set<RoomId>> requests = new HashMap<>();
        for (RoomId room : rooms) {
            HistoryLink large = largeWithSpaceFor(room);
            assign(List.of(room), large);
            large.subscribe(room);
            requests.computeIfAbsent(large, first -> new HashSet<>()).add(room);
            successor = newest.map(full -> large);
        }
        successor.map(requests::get).ifPresent(requested -> requested.addAll(newestRooms()));
        // After all logins, since a reload refuses those that it meets.
        requests.forEach((large, requested) -> large.link().requestRooms(List.copyOf(requested)));
    }

    private HistoryLink logIn(List<RoomId> rooms) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return login.connect(rooms);
            } catch (IOException e) {
                if (attempt == LOGIN_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private List<RoomId> newestRooms() {
        return newest.map(link -> List.copyOf(link.rooms())).orElse(List.of());
    }

    private void replaceNewest(List<RoomId> rooms) throws IOException, InterruptedException {
        HistoryLink next = logIn(rooms);
        rooms.forEach(next::subscribe);
        if (!next.flush()) {
            next.link().close();
            throw new IOException(next.link().reasonOfEnd());
        }
        assign(rooms, next);
        newest.ifPresent(this::retire);
        newest = Optional.of(next);
        rooms.stream().filter(next::isDenied).map(BusSubjects::logged).forEach(onDenied);
    }

    private HistoryLink largeWithSpaceFor(RoomId room) throws IOException, InterruptedException {
        Optional<HistoryLink> found = links.stream()
                .filter(link -> !newest.equals(Optional.of(link)) && link.hasSpaceFor(room))
                .findFirst();
        return found.isPresent() ? found.get() : logIn(List.of());
    }

    /** Moves the rooms of the newest connection, unless their grant is still under way. */
    private void tryHandOver(HistoryLink large) {
        List<RoomId> rooms = newestRooms();
        rooms.forEach(large::subscribe);
        if (large.flush() && rooms.stream().noneMatch(large::isDenied)) {
            assign(rooms, large);
            newest.ifPresent(this::retire);
        } else {
            rooms.forEach(large::drop);
        }
    }

    private void assign(List<RoomId> rooms, HistoryLink carrier) {
        links.add(carrier);
        if (isClosed) {
            carrier.link().close();
        }
        for (RoomId room : rooms) {
            carrier.adopt(room);
            carriers.put(room, carrier);
        }
    }

    /** Unsubscribes from a room's history, and closes a connection that has no other. */
    void drop(RoomId room) {
        HistoryLink carrier = carriers.remove(room);
        if (carrier != null) {
            carrier.drop(room);
            if (carrier.rooms().isEmpty()) {
                retire(carrier);
            }
        }
    }

    /** Closes a connection after what is under way on it. One that has broken stays, so that the session reads what it has missed. */
    private void retire(HistoryLink old) {
        if (old.rooms().isEmpty() || old.link().flush()) {
            links.remove(old);
        }
        old.link().close();
        newest = newest.filter(link -> !link.equals(old));
        successor = successor.filter(link -> newest.isPresent() && !link.equals(old));
    }

    /** Returns a connection that has ended, unless it is just being retired. */
    Optional<BusLink> findLost() {
        return links.stream()
                .filter(each -> !each.link().isOpen() && links.contains(each))
                .map(HistoryLink::link)
                .findFirst();
    }

    boolean flush() {
        return links.stream().allMatch(each -> each.flush() || !links.contains(each));
    }

    void close() {
        isClosed = true;
        links.forEach(each -> each.link().close());
    }
}

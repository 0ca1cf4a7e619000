package io.unibus.client.internal.bus;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.http.ControlPlane;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.HttpFileStorage;
import io.unibus.client.internal.http.QueueStorage;
import io.unibus.client.internal.runtime.CheckedClock;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomLinks;
import java.io.IOException;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/** Two nodes as one identity sees them, over HTTP and on the bus. The test sets their answers before it lets tasks run. */
public final class ScriptedNodes implements ControlPlane, BusLink.Connector {
    public static final String FIRST = "nats://a.invalid:4222";
    public static final String SECOND = "nats://b.invalid:4222";

    public final List<MemberRoom> rooms = new CopyOnWriteArrayList<>();
    public final List<RecordingLink> links = new CopyOnWriteArrayList<>();

    /** The failures of the next logins. */
    public final Queue<IOException> loginFailures = new ConcurrentLinkedQueue<>();

    public final AtomicInteger logins = new AtomicInteger();
    public final AtomicInteger listings = new AtomicInteger();
    public final AtomicInteger historyReads = new AtomicInteger();
    public volatile boolean isAnyReady = true;
    public volatile boolean isOnlyFirstReached;
    public Runnable onNodes = () -> {};

    /** Runs while a list of rooms is on its way to the client. */
    public Runnable onListing = () -> {};

    public volatile Function<RoomId, Room> onRoom = room -> {
        throw new ProblemException(404, "room-not-found", "There is no such room.");
    };

    public Consumer<RecordingLink> onLogin = link -> {};

    @Override
    public CheckedClock clock() {
        return CheckedClock.ofSystem();
    }

    public RecordingLink link() {
        return links.get(links.size() - 1);
    }

    @Override
    public BusLink connect(BusServers servers, Collection<RoomId> named, BusLink.Events events) throws IOException {
        logins.incrementAndGet();
        IOException failure = loginFailures.poll();
        if (failure != null) {
            throw failure;
        }
        RecordingLink link = new RecordingLink(
                isOnlyFirstReached ? FIRST : servers.addresses().get(0).toString(), events);
        link.named.add(List.copyOf(named));
        links.add(link);
        onLogin.accept(link);
        return link;
    }

    @Override
    public List<BusNode> nodes() {
        onNodes.run();
        return List.of(
                new BusNode("b", URI.create("http://b.invalid:8420"), URI.create(SECOND)),
                new BusNode("a", urls().get(0), URI.create(FIRST)));
    }

    @Override
    public void learn(List<URI> urls) {}

    @Override
    public List<URI> urls() {
        return List.of(URI.create("http://a.invalid:8420"));
    }

    @Override
    public long generation() {
        return 0;
    }

    @Override
    public void onNewGeneration(Runnable listener) {}

    @Override
    public void askUnlisted(List<URI> listed) {}

    @Override
    public boolean preferReady() {
        return isAnyReady;
    }

    @Override
    public List<MemberRoom> roomsOf(Endpoint member) {
        listings.incrementAndGet();
        List<MemberRoom> listed = List.copyOf(rooms);
        onListing.run();
        return listed;
    }

    @Override
    public List<MemberRoom> roomsOf(Endpoint member, Set<RoomId> named) {
        List<MemberRoom> listed =
                rooms.stream().filter(room -> named.contains(room.roomId())).toList();
        onListing.run();
        return listed;
    }

    @Override
    public Room room(RoomId room) {
        return onRoom.apply(room);
    }

    @Override
    public List<Member> members(RoomId room) {
        throw new AssertionError("a room without encryption needs no members");
    }

    @Override
    public RoomLinks links(RoomId room, long from) {
        throw new AssertionError("a room without encryption has no links");
    }

    @Override
    public HistoryPage history(RoomId room, long after, int limit) {
        historyReads.incrementAndGet();
        return new HistoryPage(List.of(), 0, 0, 0);
    }

    @Override
    public QueueStorage queue(RoomId room, ClientRuntime runtime) {
        throw new UnsupportedOperationException("these nodes have no queues");
    }

    @Override
    public HttpFileStorage files(RoomId room) {
        throw new UnsupportedOperationException("these nodes have no files");
    }
}

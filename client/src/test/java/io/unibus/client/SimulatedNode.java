package io.unibus.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.unibus.client.FakeRoutes.Answer;
import io.unibus.client.FakeRoutes.Request;
import io.unibus.client.internal.http.ClusterHttp;
import io.unibus.client.internal.http.NodeAnswer;
import io.unibus.client.internal.http.NodeHttp;
import io.unibus.client.internal.http.NodeRequest;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.runtime.CheckedClock;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.BusNodes;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Generation;
import io.unibus.protocol.Headers;
import io.unibus.protocol.RoomId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/** A node in simulated time: {@link FakeRoutes}, the histories of rooms, and a bus. Verifies no signature of a request. */
public final class SimulatedNode {
    public static final URI URL = URI.create("http://node.invalid:8420");
    static final URI BUS = URI.create("nats://node.invalid:4222");

    /** Few, so that short histories have several pages. */
    private static final int FRAMES_OF_PAGE = 4;

    /** The number of waiting tasks at which a request takes no time, which bounds the stack. */
    private static final int MAX_WAITING = 8;

    private static final Duration LONGEST_REVOCATION = Duration.ofSeconds(1);

    private final SimulatedTime time;
    private long generation;
    private final FakeRoutes routes = new FakeRoutes();
    private final Map<RoomId, SimulatedRoom> rooms = new LinkedHashMap<>();
    private final Map<RoomId, SimulatedQueue> queues = new HashMap<>();
    private final SimulatedBus bus;
    private int requests;

    /** Receives the length of each page of a history before it is sent. */
    public IntConsumer onPage = length -> {};

    /** The error of the time in its answers. */
    public Duration clockError = Duration.ZERO;

    SimulatedNode(SimulatedTime time) {
        this.time = time;
        this.bus = new SimulatedBus(time, rooms.values());
    }

    public SimulatedBus bus() {
        return bus;
    }

    public Collection<SimulatedRoom> rooms() {
        return rooms.values();
    }

    /** Returns the number of requests so far. */
    public int requests() {
        return requests;
    }

    SimulatedRoom add(FakeRoom control) {
        SimulatedRoom room = new SimulatedRoom(
                routes.add(control), control.view().policy(), new SimulatedHistory(time), new TreeSet<>());
        rooms.put(room.id(), room);
        if (room.policy().isQueue()) {
            queues.put(room.id(), new SimulatedQueue(time, room));
        }
        changed(room);
        return room;
    }

    public SimulatedQueue queue(SimulatedRoom room) {
        return Optional.ofNullable(queues.get(room.id())).orElseThrow();
    }

    /** Sends hints to the present and former members of a room, and adapts the permissions. */
    public void changed(SimulatedRoom room) {
        room.control().members().forEach(member -> room.granted().add(member.endpoint()));
        room.granted().forEach(bus::hint);
        time.after(time.upTo(LONGEST_REVOCATION), () -> room.granted().removeIf(peer -> !room.hasMember(peer)));
    }

    /** Returns a client of this node's routes whose requests cross a network. */
    ControlPlaneClient client(Endpoint caller, SimulatedNetwork network, SimulatedProcess process) {
        return new ControlPlaneClient(http(caller, network, process), caller);
    }

    public ClusterHttp http(Endpoint caller, SimulatedNetwork network, SimulatedProcess process) {
        NodeHttp.Transport transport = request -> InProcessResponse.dated(
                withGeneration(exchange(request, caller, network)),
                time.instant().plus(clockError));
        return new ClusterHttp(
                URL,
                url -> new NodeHttp(url, Optional.empty(), Duration.ofHours(1), transport),
                new CheckedClock(process, process::nanoTime));
    }

    void noteImport() {
        generation = Math.max(generation + 1, time.instant().plus(clockError).toEpochMilli());
        rooms.values().forEach(room -> room.history().noteImport());
    }

    private NodeAnswer withGeneration(NodeAnswer answer) {
        return InProcessResponse.with(answer, Headers.GENERATION, new Generation("simulated", generation));
    }

    private NodeAnswer exchange(NodeRequest sent, Endpoint caller, SimulatedNetwork network) throws IOException {
        requests++;
        travel(network);
        if (network.refusalOfChanges.isPresent() && !sent.method().equals("GET")) {
            return InProcessResponse.of(network.refusalOfChanges.get(), Map.of());
        }
        boolean fails = time.chance(network.requestFailure);
        if (fails && time.chance(0.4)) {
            throw new ConnectException("the node cannot be reached");
        }
        if (fails && time.chance(0.6)) {
            return InProcessResponse.of(Answer.problem(503, "store-unavailable"), Map.of());
        }
        NodeAnswer response = answer(Request.of(sent.method(), sent.uri(), caller, sent.body()));
        travel(network);
        if (fails) {
            throw new IOException("the answer was lost");
        }
        return response;
    }

    private void travel(SimulatedNetwork network) {
        if (time.depth() < MAX_WAITING) {
            time.pass(time.upTo(network.longestDelay));
        }
    }

    private NodeAnswer answer(Request request) {
        List<String> path = request.path();
        if (path.equals(List.of("nodes"))) {
            BusNodes nodes = new BusNodes(List.of(new BusNode("simulated", URL, BUS)));
            return InProcessResponse.of(Answer.object(200, nodes::writeFields), Map.of());
        }
        Optional<SimulatedRoom> room = Optional.of(path)
                .filter(parts -> parts.size() > 2 && parts.get(0).equals("rooms"))
                .map(parts -> rooms.get(new RoomId(parts.get(1))))
                .filter(named -> named.hasMember(request.caller()));
        if (room.isPresent() && path.get(2).equals("history")) {
            NodeAnswer page = page(room.get().history(), request.query());
            onPage.accept(page.body().length);
            return page;
        }
        if (room.filter(named -> named.policy().isQueue()).isPresent()
                && List.of("checkpoints", "frames", "files").contains(path.get(2))) {
            return queue(room.get()).answer(request);
        }
        Answer answer = routes.answer(request);
        if (!request.method().equals("GET") && answer.status() < 300) {
            room.ifPresent(this::changed);
        }
        return InProcessResponse.of(answer, Map.of());
    }

    /** @param query like {@code after=3&limit=1000} */
    private NodeAnswer page(SimulatedHistory history, String query) {
        String[] parts = query.split("[=&]", -1);
        long after = Math.max(Long.parseLong(parts[1]), history.first() - 1);
        List<StoredFrame> frames = history.kept().stream()
                .map(SimulatedHistory.Entry::frame)
                .filter(frame -> frame.position() > after)
                .limit(Math.min(FRAMES_OF_PAGE, Long.parseLong(parts[3])))
                .toList();
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        frames.stream()
                .filter(frame -> !history.damaged().contains(frame.position()))
                .filter(frame -> !history.withheld().contains(frame.position()))
                .forEach(frame -> records.writeBytes(encode(frame)));
        Map<String, Object> headers = new HashMap<>(Map.of(
                "Unibus-First-Sequence", history.first(),
                "Unibus-Last-Sequence", history.last(),
                "Unibus-Through-Sequence", after + frames.size()));
        if (generation > 0) {
            headers.put(Headers.RESTORED_SEQUENCE, history.imported());
        }
        history.damaged()
                .forEach(lost ->
                        headers.merge("Unibus-Lost-Sequences", lost + "-" + lost, (some, more) -> some + "," + more));
        return InProcessResponse.of(new Answer(200, "application/vnd.unibus.history", records.toByteArray()), headers);
    }

    static byte[] encode(StoredFrame frame) {
        byte[] id = frame.messageId().getBytes(US_ASCII);
        return ByteBuffer.allocate(8 + 8 + 2 + id.length + 4 + frame.bytes().length)
                .putLong(frame.position())
                .putLong(frame.storedAt().toEpochMilli())
                .putShort((short) id.length)
                .put(id)
                .putInt(frame.bytes().length)
                .put(frame.bytes())
                .array();
    }
}

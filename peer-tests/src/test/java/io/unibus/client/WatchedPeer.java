package io.unibus.client;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** A peer that writes down what it is shown and told, across its restarts. Closed by the test. */
final class WatchedPeer implements ClientListener, AutoCloseable {
    private final Identity identity = Identity.generate(new SecureRandom());
    private final Path state;
    private final List<String> shown = new CopyOnWriteArrayList<>();
    private final List<RefusedFrame> refused = new CopyOnWriteArrayList<>();
    private final List<ClientException> broken = new CopyOnWriteArrayList<>();
    private final AtomicLong missing = new AtomicLong();
    private Optional<UnibusClient> client = Optional.empty();
    private Optional<BusRoom> room = Optional.empty();

    WatchedPeer(Path directory) {
        this.state = directory.resolve(endpoint().nkey());
    }

    Identity identity() {
        return identity;
    }

    Endpoint endpoint() {
        return identity.endpoint();
    }

    /** Connects, after closing the connection that there was. */
    UnibusClient connect(URI node) {
        close();
        UnibusClient connected = connectBeside(node);
        client = Optional.of(connected);
        return connected;
    }

    /** Returns a further client with the same state directory, which the caller closes. */
    UnibusClient connectBeside(URI node) {
        return UnibusClient.builder(node)
                .identity(identity)
                .state(state)
                .listener(this)
                .connect();
    }

    /** Connects, and begins to listen in a room. */
    BusRoom join(URI node, RoomId id) {
        BusRoom joined = connect(node).room(id);
        joined.subscribe(message -> shown.add(message.text()));
        room = Optional.of(joined);
        return joined;
    }

    List<String> shown() {
        return shown;
    }

    List<FrameRefusal> refused() {
        return refused.stream().map(RefusedFrame::reason).toList();
    }

    /** Returns what the room that it joined last has counted. */
    Map<FrameRefusal, Long> counted() {
        return room.orElseThrow().refusals();
    }

    /** Returns why rooms were given up. */
    List<ClientException> broken() {
        return broken;
    }

    /** Returns how many frames the client has reported as missing. */
    long missing() {
        return missing.get();
    }

    void awaitShown(String text) throws InterruptedException {
        await(() -> shown.contains(text), "\"" + text + "\" is not shown, but " + shown + "; refused: " + refused);
    }

    static void await(BooleanSupplier condition, String otherwise) throws InterruptedException {
        if (!Polling.everyMillis(2).holdsWithin(HangLimit.DURATION, condition::getAsBoolean)) {
            throw new AssertionError("not within " + HangLimit.SECONDS + " s: " + otherwise);
        }
    }

    @Override
    public void onRefused(RefusedFrame frame) {
        refused.add(frame);
    }

    @Override
    public void onMissing(RoomId room, Endpoint sender, long frames) {
        missing.addAndGet(frames);
    }

    @Override
    public void onRoomBroken(RoomId room, ClientException reason) {
        broken.add(reason);
    }

    @Override
    public void close() {
        client.ifPresent(UnibusClient::close);
        client = Optional.empty();
    }
}

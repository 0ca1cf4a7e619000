package io.unibus.client;

import io.unibus.client.internal.state.ClientState;
import io.unibus.client.internal.state.MemoryPins;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.frame.FrameHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * A program with a real client in simulated time, over all its runs. It reads every room, with a saved position where there
 * is a history, and records what it sends, gets and is told.
 */
public final class SimulatedPeer {
    public static final String READER = "program";

    /** @param rollbacks how often the peer had been told by then that a history went back */
    public record Delivery(RoomMessage message, long rollbacks) {}

    /**
     * A subscription, or all those of one saved position.
     *
     * @param after the position after which it begins
     * @param run the only run in which it reads; empty if it reads in all
     */
    public record Reader(RoomId room, long after, Optional<SimulatedProcess> run, List<Delivery> deliveries) {
        List<String> texts() {
            return deliveries.stream()
                    .map(delivery -> delivery.message().text())
                    .toList();
        }
    }

    record Sent(RoomId room, String text, CompletableFuture<Receipt> receipt, SimulatedProcess run) {}

    public final String name;
    public final Identity identity;
    public final SimulatedNetwork network = new SimulatedNetwork();
    final List<Reader> readers = new ArrayList<>();
    final List<Sent> sent = new ArrayList<>();
    public final List<MessageLoss> losses = new ArrayList<>();

    /** The losses that its readers were called with. */
    public final List<MessageLoss> readerLosses = new ArrayList<>();

    public final List<RefusedFrame> refusals = new ArrayList<>();

    /** The authors of the false checkpoints that its listener was told of. */
    public final List<Optional<Endpoint>> falseCheckpoints = new ArrayList<>();

    /** The events about members and due rekeys that its listener has got. */
    public final List<String> memberEvents = new ArrayList<>();

    /** The faults of its client. An exception would be caught there. */
    public final List<String> faults = new ArrayList<>();

    /** Further options of its next client. */
    public UnaryOperator<UnibusClientBuilder> options = UnaryOperator.identity();

    private final SimulatedTime time;
    private final SimulatedNode node;
    private final ClientState state = new ClientState(new MemoryPins(), new SimulatedDisk(), () -> {});
    private final Map<RoomId, BusRoom> open = new HashMap<>();
    private final Map<RoomId, Epoch> ownEpochs = new HashMap<>();
    private From saved = From.saved(READER);
    private SimulatedProcess process;
    private Optional<UnibusClient> client = Optional.empty();
    private int runs;
    private int seed;
    private boolean rekeysManually;

    SimulatedPeer(String name, Identity identity, SimulatedTime time, SimulatedNode node) {
        this.name = name;
        this.seed = name.hashCode();
        this.identity = identity;
        this.time = time;
        this.node = node;
        this.process = newProcess();
    }

    private SimulatedProcess newProcess() {
        return new SimulatedProcess(time, () -> faults.add("its client has ended after a fault"));
    }

    public Endpoint endpoint() {
        return identity.endpoint();
    }

    public SimulatedProcess process() {
        return process;
    }

    int runs() {
        return runs;
    }

    public boolean isStarted() {
        return client.isPresent();
    }

    /** Returns whether the program can call a method of a room now. */
    public boolean canUse(SimulatedRoom room) {
        return process.isRunning() && open.containsKey(room.id());
    }

    public BusRoom in(SimulatedRoom room) {
        return Optional.ofNullable(open.get(room.id())).orElseThrow();
    }

    /** Makes the saved position begin elsewhere than at the beginning, in the runs from now on. */
    public void readFrom(From position) {
        saved = position;
    }

    /** Keeps the runs from now on from rekeying by themselves. */
    public void rekeyManually() {
        rekeysManually = true;
    }

    /** Makes the runs from now on draw the random bytes of another peer, and so choose its sessions. */
    void imitate(SimulatedPeer other) {
        seed = other.seed;
    }

    /** Returns the operations on rooms, as a command with the same state directory has them. */
    public Rooms rooms() {
        return new Rooms(node.client(endpoint(), network, process), identity, state.pins());
    }

    /** Records that a room was joined, so that the next run opens it. */
    void join(SimulatedRoom room) {
        state.memory().join(room.id());
        readers.add(new Reader(room.id(), 0, Optional.empty(), new ArrayList<>()));
    }

    /** Returns the reader that all runs share. */
    Reader reader(RoomId room) {
        return readers.stream()
                .filter(reader -> reader.room().equals(room))
                .findFirst()
                .orElseThrow();
    }

    public List<String> texts(SimulatedRoom room) {
        return reader(room.id()).texts();
    }

    /** @throws UnreachableException when the node or the bus does not answer */
    public void start() {
        startWithoutReaders().onRoom(room -> {
            open.put(room.id(), room);
            if (!room.info().policy().isQueue()) {
                try {
                    subscribe(room, room.info().policy().history().isPresent() ? saved : From.now(), reader(room.id()));
                } catch (ProblemException e) { // right if it has just left; the judge misses the frames of a member
                    if (!e.hasCode("room-not-found")) {
                        throw e;
                    }
                }
            }
        });
    }

    public UnibusClient startWithoutReaders() {
        note("starts");
        runs++;
        process = newProcess();
        UnibusClientBuilder builder = options.apply(UnibusClient.builder(SimulatedNode.URL))
                .listener(new Recorder())
                .random(new SeededRandom(((long) seed << Integer.SIZE) + runs));
        UnibusClient started = (rekeysManually ? builder.manualRekeys() : builder)
                .connect(
                        identity,
                        node.client(endpoint(), network, process),
                        node.bus().connector(endpoint(), network, process, this::publishes),
                        state,
                        process);
        client = Optional.of(started);
        return started;
    }

    /** Adds a reader for the rest of this run. */
    public Reader subscribeAfter(SimulatedRoom room, long position) {
        note("adds a reader after " + position);
        Reader reader = new Reader(room.id(), position, Optional.of(process), new ArrayList<>());
        readers.add(reader);
        subscribe(in(room), From.after(position), reader);
        return reader;
    }

    private void subscribe(BusRoom room, From from, Reader reader) {
        int number = reader.run().isEmpty() ? 0 : readers.size() - 1;
        room.subscribe(
                from,
                message -> {
                    note("reader " + number + " gets " + message.text() + " at "
                            + message.position().orElse(0));
                    reader.deliveries()
                            .add(new Delivery(
                                    message,
                                    reports(room.id(), MessageLoss.Cause.ROLLED_BACK)
                                            .count()));
                },
                readerLosses::add);
    }

    /** Returns the numbers of frames that were reported as lost. */
    LongStream reports(RoomId room, MessageLoss.Cause cause) {
        return losses.stream()
                .filter(loss -> loss.room().equals(room) && loss.cause() == cause)
                .mapToLong(MessageLoss::frames);
    }

    /** Publishes a text that no other message has. */
    public CompletableFuture<Receipt> publish(SimulatedRoom room, String text) {
        note("publishes " + text);
        CompletableFuture<Receipt> receipt = in(room).publish(text);
        sent.add(new Sent(room.id(), text, receipt, process));
        var unused = receipt.whenComplete((stored, failure) -> note("has for " + text + " "
                + (failure == null ? stored : failure.getClass().getSimpleName())));
        return receipt;
    }

    public void rekey(SimulatedRoom room) {
        note("rekeys");
        in(room).rekey();
        ownEpochs.put(room.id(), room.control().epoch());
    }

    private void publishes(SimulatedRoom room, byte[] frame, Epoch epochAtConnect) {
        room.header(frame).map(FrameHeader::epoch).ifPresent(epoch -> {
            if (epoch.compareTo(epochAtConnect) < 0) {
                faults.add("has sent a frame of epoch " + epoch + " on a link that it made in epoch " + epochAtConnect);
            }
            if (epoch.compareTo(ownEpochs.getOrDefault(room.id(), epoch)) < 0) {
                faults.add("has sent a frame of epoch " + epoch + " after its own rekey");
            }
        });
    }

    /** Closes the client. */
    public void stop() {
        note("stops");
        process.resume();
        client.ifPresent(UnibusClient::close);
        ended();
    }

    /** Ends the run between two tasks, without a chance to store anything. */
    public void kill() {
        note("is killed");
        process.shutDown(Duration.ZERO);
        node.bus().cut(endpoint());
        ended();
    }

    private void ended() {
        client = Optional.empty();
        open.clear();
    }

    public void note(String event) {
        time.note(name + " " + event);
    }

    private final class Recorder implements ClientListener {
        @Override
        public void onRefused(RefusedFrame frame) {
            note("refuses a frame: " + frame.reason());
            refusals.add(frame);
        }

        @Override
        public void onLoss(MessageLoss loss) {
            note("is told: " + loss.cause() + " " + loss.frames());
            losses.add(loss);
        }

        @Override
        public void onMissing(RoomId room, Endpoint sender, long frames) {
            note("misses " + frames + " frames of a sender");
        }

        @Override
        public void onHandlerFailed(RoomId room, Throwable failure) {
            faults.add("a handler has failed: " + failure);
        }

        @Override
        public void onRoomBroken(RoomId room, ClientException reason) {
            open.remove(room);
            if (node.rooms().stream().anyMatch(one -> one.id().equals(room) && one.hasMember(endpoint()))) {
                faults.add("calls an honest room broken: " + reason);
            }
        }

        @Override
        public void onRoomLeft(RoomId room) {
            note("has left the room");
            open.remove(room);
        }

        @Override
        public void onMemberJoined(RoomId room, ChainMember member) {
            memberEvents.add("joined " + member.endpoint());
        }

        @Override
        public void onMemberRemoved(RoomId room, Endpoint member, Endpoint author) {
            memberEvents.add((member.equals(author) ? "left " : "removed ") + member);
        }

        @Override
        public void onMemberRevoked(RoomId room, ChainMember member) {
            memberEvents.add("revoked " + member.endpoint());
        }

        @Override
        public void onFalseCheckpoint(RoomId room, Optional<Endpoint> author) {
            note("finds a false checkpoint");
            falseCheckpoints.add(author);
        }

        @Override
        public void onRekeyDue(RoomId room) {
            memberEvents.add("rekey due");
        }

        @Override
        public void onConnected(String server) {
            note("is connected");
        }

        @Override
        public void onDisconnected(String reason) {
            note("is disconnected");
        }
    }
}

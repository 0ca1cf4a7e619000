package io.unibus.client.internal.room;

import io.unibus.client.Identity;
import io.unibus.client.OverflowPolicy;
import io.unibus.client.Receipt;
import io.unibus.client.internal.bus.ScriptedNodes;
import io.unibus.client.internal.chain.RoomChains;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.receive.ReadStart;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.GuardedListener;
import io.unibus.client.internal.runtime.RecordingListener;
import io.unibus.client.internal.state.ChainPins;
import io.unibus.client.internal.state.LostRemovals;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.client.internal.state.PositionStore;
import io.unibus.client.internal.state.RoomMarks;
import io.unibus.client.internal.state.RoomMemory;
import io.unibus.client.internal.state.TransientRoomMemory;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.frame.FrameMessage;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The engine of a client, connected to {@link ScriptedNodes} that have rooms without encryption. */
final class ScriptedClient {
    private static final Identity SELF = Identity.generate(new SecureRandom());

    final ScriptedNodes nodes = new ScriptedNodes();
    final RecordingListener listener = new RecordingListener();
    final AtomicInteger verifications = new AtomicInteger();
    final AtomicInteger releases = new AtomicInteger();
    final ClientEngine engine;
    final RoomDirectory directory;

    /** Runs while a room is verified. */
    Runnable onVerification = () -> {};

    /** Runs before it is stored that a room was left. */
    Runnable onForgetting = () -> {};

    private final RoomMemory memory = new TransientRoomMemory();

    ScriptedClient(ClientRuntime runtime, boolean opensAll) {
        engine = new ClientEngine(new ClientEngine.Setup(
                EncryptedRoomCodec.FrameSigner.of(SELF.endpoint(), SELF::sign, new SecureRandom()),
                (chain, link) -> {
                    throw new AssertionError("a room without encryption has no key");
                },
                Optional.empty(),
                new RoomChains(nodes, new NoPins()),
                () -> {},
                nodes,
                nodes,
                runtime,
                new HookedMemory(),
                new GuardedListener(listener, runtime),
                1 << 20,
                OverflowPolicy.FAIL,
                opensAll,
                releases::incrementAndGet));
        directory = engine.directory();
    }

    /** Makes the nodes list a room, whose subject is its id. */
    RoomId addInvitation(String name) {
        return list(name, new RoomPolicy(false));
    }

    /** Makes the nodes list a room that an earlier process has joined. */
    RoomId addJoined(String name) {
        memory.join(new RoomId(name));
        return addInvitation(name);
    }

    RoomId addJoinedWithHistory(String name) {
        memory.join(new RoomId(name));
        HistoryPolicy history = new HistoryPolicy(Duration.ofDays(1), HistoryPolicy.LEAST_BYTES);
        return list(name, new RoomPolicy(false, Optional.of(history)));
    }

    private RoomId list(String name, RoomPolicy policy) {
        RoomId id = new RoomId(name);
        nodes.rooms.add(new MemberRoom(id, new Subject(name), Epoch.FIRST, policy, MemberRole.MEMBER, Instant.EPOCH));
        return id;
    }

    /** Connects, and forgets the events of that. */
    void start() {
        engine.start(Optional.empty(), RoomId::new);
        listener.events.clear();
    }

    void hint() {
        nodes.link().deliver(BusSubjects.hints(SELF.endpoint()), "");
    }

    void subscribe(RoomId room, Consumer<String> handler) {
        JoinedRoom joined = directory.join(room);
        joined.awaitGrant();
        subscribe(joined, handler);
    }

    static void subscribe(JoinedRoom room, Consumer<String> handler) {
        ReadStart now = new ReadStart(
                ReadStart.Kind.NOW, MessagePosition.endOf(0), Duration.ZERO, Optional.empty(), Optional.empty());
        room.messages()
                .input()
                .subscribe(
                        now,
                        message -> handler.accept(new String(message.content().bytes(), StandardCharsets.UTF_8)),
                        Optional.empty());
    }

    CompletableFuture<Receipt> publish(RoomId room, String text) {
        return directory.join(room).messages().publish(FrameMessage.ofText(text));
    }

    private final class NoPins implements ChainPins {
        @Override
        public List<RoomId> rooms() {
            return List.of();
        }

        @Override
        public void forget(RoomId room) {}

        @Override
        public Optional<PinnedChain> find(RoomId room) {
            verifications.incrementAndGet();
            onVerification.run();
            return Optional.empty();
        }

        @Override
        public void append(List<RoomLink> links, PinnedChain after) {}

        @Override
        public void replace(List<RoomLink> links, PinnedChain chain) {}

        @Override
        public LostRemovals lostRemovals(RoomId room) {
            return LostRemovals.NONE;
        }

        @Override
        public void saveLostRemovals(RoomId room, LostRemovals lost) {}

        @Override
        public List<LinkContent> firstLinks() {
            return List.of();
        }

        @Override
        public List<RoomLink> links(RoomId room, long from) {
            return List.of();
        }
    }

    private final class HookedMemory implements RoomMemory {
        @Override
        public void forget(Set<RoomId> deleted) {
            memory.forget(deleted);
        }

        @Override
        public Set<RoomId> joined() {
            return memory.joined();
        }

        @Override
        public void join(RoomId room) {
            memory.join(room);
        }

        @Override
        public void leave(RoomId room) {
            onForgetting.run();
            memory.leave(room);
        }

        @Override
        public Optional<RoomMarks> marks(RoomId room) {
            return memory.marks(room);
        }

        @Override
        public void saveMarks(RoomId room, RoomMarks marks) {
            memory.saveMarks(room, marks);
        }

        @Override
        public PositionStore positions(RoomId room, String name) {
            return memory.positions(room, name);
        }
    }
}

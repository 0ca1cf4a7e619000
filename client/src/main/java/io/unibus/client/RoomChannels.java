package io.unibus.client;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.ReplayGuard;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Creates the channels of rooms, with the codec for each room's policy. Thread-safe. */
final class RoomChannels {
    private final ClientConfig config;
    private final Rooms rooms;
    private final BusConnection bus;
    private final OutboxSender sender;
    private final MarkKeeper marks;
    private final Executor ownThreads;
    private final Consumer<RoomChannel> scheduleOpen;
    private final Consumer<Throwable> onError;
    private final SecureRandom random = new SecureRandom();
    private final SentIds sentIds = new SentIds(random);
    /**
     * The replay guards by room. Kept after a room has ended, since a node can hide a room, show it again, and then
     * replay old frames.
     */
    private final Map<RoomId, ReplayGuard> replays = new ConcurrentHashMap<>();

    RoomChannels(
            ClientConfig config,
            Rooms rooms,
            BusConnection bus,
            OutboxSender sender,
            MarkKeeper marks,
            Executor ownThreads,
            Consumer<RoomChannel> scheduleOpen,
            Consumer<Throwable> onError) {
        this.config = config;
        this.rooms = rooms;
        this.bus = bus;
        this.sender = sender;
        this.marks = marks;
        this.ownThreads = ownThreads;
        this.scheduleOpen = scheduleOpen;
        this.onError = onError;
    }

    RoomChannel connect(RoomRef room) {
        RoomId id = room.roomId();
        RoomOutbox outbox = new RoomOutbox(id, config.outboxBytes(), config.overflow());
        RoomCodec codec = room.policy().encrypted()
                ? encrypted(room)
                : new PlainRoomCodec(id, sentIds::contains, InstantSource.system());
        RoomChannel channel = new RoomChannel(
                room,
                codec,
                outbox,
                new RoomChannel.SharedParts(
                        config.controlPlane(),
                        bus,
                        config.memory(),
                        config.listener(),
                        config.threads().orElse(ownThreads),
                        ownThreads,
                        sentIds,
                        sender,
                        scheduleOpen,
                        onError::accept));
        marks.add(channel);
        return channel;
    }

    private RoomCodec encrypted(RoomRef room) {
        RoomId id = room.roomId();
        RoomEpochs epochs = RoomEpochs.open(id, rooms.chains(), rooms.changes(), System::nanoTime);
        return new EncryptedRoomCodec(
                epochs,
                config.identity(),
                replays.computeIfAbsent(
                        id, unseen -> restoreGuard(epochs.chain().state())),
                new SessionGaps(id, config.listener()),
                random,
                InstantSource.system(),
                System::nanoTime);
    }

    private ReplayGuard restoreGuard(ChainState room) {
        return config.memory()
                .marks(room.room())
                .map(marks -> marks.replays().upTo(room.epoch()))
                .map(ReplayGuard::restore)
                .orElseGet(ReplayGuard::new);
    }
}

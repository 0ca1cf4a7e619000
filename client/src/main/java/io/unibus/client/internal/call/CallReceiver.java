package io.unibus.client.internal.call;

import io.unibus.client.internal.presence.AnnouncementCipher;
import io.unibus.client.internal.presence.InstanceRoster;
import io.unibus.client.internal.presence.KnownInstance;
import io.unibus.client.internal.presence.PresenceAnnouncer;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.client.internal.receive.LaneReports;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.TaskQueue;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.DirectHeader;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameKind;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.InstanceAddress;
import io.unibus.protocol.frame.InstanceId;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.protocol.message.Announcement;
import io.unibus.protocol.message.CallMessage;
import io.unibus.protocol.message.CallMessageCodec;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Opens what arrives for the calls of a room. A direct frame of a known channel is opened at once, on the thread that reads from
 * the bus. Announcements take a signature each, so they wait in a queue; so do the frames of an instance whose announcement may be
 * there. Thread-safe.
 */
final class CallReceiver {
    private static final int MOST_QUEUED_BYTES = 8 << 20;
    private static final int FRAME_OVERHEAD = 512;
    private static final int MOST_PARKED = 256;
    private static final int MOST_ANNOUNCEMENT_BYTES = 64 << 10;
    /** The pauses between questions and fetches that frames can cause before they are authenticated. */
    private static final Duration QUESTION_PAUSE = Duration.ofSeconds(1);

    private static final Duration FETCH_PAUSE = Duration.ofMillis(200);
    /** These happen to honest members around a rekey or a reconnect, and the protocol repairs them. */
    private static final Set<FrameRefusal> EXPECTED =
            Set.of(FrameRefusal.REPLAYED, FrameRefusal.KEY_MISSING, FrameRefusal.EPOCH_OVER);

    /**
     * The parts that it works with.
     *
     * @param fetchChain has the room's chain fetched, after which {@link #chainFetched} is called
     * @param onAnnounced called with the monitor after announcements were handled
     */
    record Parts(
            PresenceClock clock,
            AnnouncementCipher announcements,
            InstanceRoster roster,
            PresenceAnnouncer announcer,
            LocalInstances instances,
            Supplier<ChainState> latest,
            SecureRandom random,
            LaneReports reports,
            Runnable fetchChain,
            Runnable onAnnounced,
            Runnable flush) {}

    private final Parts parts;
    private final PresenceClock clock;
    private final TaskQueue queue;
    /** The number of queued frames of each instance. Its later frames must not overtake them. */
    private final Map<InstanceId, Integer> queuedFrom = new HashMap<>();
    /** Announcements that name a link which is being fetched. */
    private final List<SealedFrame> parked = new ArrayList<>();

    private int queuedBytes;
    private long askAt;
    private long fetchAt;
    private boolean isFetchScheduled;
    private boolean isClosed;

    private interface Handling {
        void run() throws FrameRefusedException;
    }

    CallReceiver(Parts parts, Consumer<Throwable> onFailure) {
        this.parts = parts;
        this.clock = parts.clock();
        this.queue = new TaskQueue(clock.runtime(), ClientRuntime.Work.CALLS, onFailure);
    }

    /** Handles a frame of either kind. Never blocks; call it without the monitor. */
    void arrived(byte[] frame) {
        judge(frame, () -> {
            if (DirectHeader.isClaimedBy(frame)) {
                arrivedDirect(DirectHeader.parse(frame), frame);
            } else if (frame.length > MOST_ANNOUNCEMENT_BYTES) {
                throw FrameRefusedException.malformed("it is too long for an announcement");
            } else {
                enqueue(SealedFrame.parse(frame, FrameKind.ANNOUNCEMENTS));
            }
        });
    }

    private void judge(byte[] frame, Handling handling) {
        try {
            handling.run();
        } catch (FrameRefusedException e) {
            if (EXPECTED.contains(e.reason())) {
                ClientLog.debug("dropped a frame of a call: {0}", e.getMessage());
            } else {
                parts.reports().refused(e.reason(), frame, e.getMessage());
            }
        }
        parts.flush().run();
    }

    private void enqueue(SealedFrame announcement) {
        synchronized (clock) {
            boolean unused = enqueue(announcement.array(), () -> receiveAnnouncement(announcement));
        }
    }

    /** Queues the handling of a frame unless too many wait, and returns whether it did. Call it with the monitor. */
    private boolean enqueue(byte[] frame, Handling handling) {
        int size = frame.length + FRAME_OVERHEAD;
        if (isClosed || queuedBytes + size > MOST_QUEUED_BYTES) {
            return false;
        }
        queuedBytes += size;
        queue.add(() -> {
            try {
                judge(frame, handling);
            } finally {
                synchronized (clock) {
                    queuedBytes -= size;
                }
            }
        });
        return true;
    }

    /** Returns whether announcements have arrived that are not verified yet. Call it with the monitor. */
    boolean isVerifying() {
        return queuedBytes > 0 || !parked.isEmpty();
    }

    private void arrivedDirect(DirectHeader header, byte[] frame) throws FrameRefusedException {
        CallChannel channel;
        synchronized (clock) {
            channel = parts.instances()
                    .find(header.receiver())
                    .flatMap(self -> self.channel(header.sender()))
                    .orElse(null);
            if (channel == null || queuedFrom.containsKey(header.sender())) {
                if (enqueue(frame, () -> receiveQueued(header, frame))) {
                    queuedFrom.merge(header.sender(), 1, Integer::sum);
                }
                return;
            }
        }
        receive(channel, header, frame);
    }

    private void receiveQueued(DirectHeader header, byte[] frame) throws FrameRefusedException {
        try {
            Optional<CallChannel> channel = connect(header);
            if (channel.isPresent()) {
                receive(channel.get(), header, frame);
            }
        } finally {
            synchronized (clock) {
                queuedFrom.computeIfPresent(header.sender(), (same, n) -> n == 1 ? null : n - 1);
            }
        }
    }

    /** Returns the channel for a frame; empty if an instance is unknown. The sender is asked then, and will send again. */
    private Optional<CallChannel> connect(DirectHeader header) throws FrameRefusedException {
        synchronized (clock) {
            LocalInstance self = parts.instances().find(header.receiver()).orElse(null);
            if (self == null || isClosed) {
                return Optional.empty();
            }
            Optional<CallChannel> channel = self.channel(header.sender());
            KnownInstance sender = parts.roster().find(header.sender()).orElse(null);
            if (channel.isEmpty()
                    && sender != null
                    && self.channelsOf(sender.address().endpoint()) < InstanceRoster.MOST_KNOWN) {
                return Optional.of(self.connect(sender));
            }
            if (channel.isEmpty() && sender == null && clock.now() >= askAt) {
                askAt = clock.after(QUESTION_PAUSE);
                parts.announcer().ask(Optional.empty(), Optional.of(header.sender()));
            }
            return channel;
        }
    }

    private void receive(CallChannel channel, DirectHeader header, byte[] frame) throws FrameRefusedException {
        Endpoint sender = channel.other.address().endpoint();
        ChainState state = parts.latest().get();
        AnnouncementCipher.requireMember(sender, state);
        byte[] content = channel.cipher.open(header, frame, clock.runtime().instant());
        AnnouncementCipher.requireNoFork(sender, header.head(), state);
        List<CallMessage> messages;
        try {
            messages = CallMessageCodec.decode(content);
        } catch (MalformedException e) {
            throw FrameRefusedException.malformed(e.getMessage());
        }
        synchronized (clock) {
            if (header.head().number() > state.head().number()) {
                fetchSoon();
            }
            // A removal may have come meanwhile, and would not have ended the calls that this frame opens.
            AnnouncementCipher.requireMember(sender, parts.latest().get());
            if (!isClosed) {
                channel.receive(messages);
            }
        }
    }

    private void receiveAnnouncement(SealedFrame frame) throws FrameRefusedException {
        try {
            Optional<Announcement> announcement = parts.announcements().open(frame);
            if (announcement.isPresent()) {
                receive(announcement.get(), frame.header());
            }
        } catch (FrameRefusedException e) {
            if (e.reason() != FrameRefusal.HEAD_UNKNOWN) {
                throw e;
            }
            synchronized (clock) {
                if (parked.size() < MOST_PARKED) {
                    parked.add(frame);
                }
                fetchSoon();
            }
        }
    }

    private void receive(Announcement announcement, FrameHeader header) throws FrameRefusedException {
        synchronized (clock) {
            if (isClosed) {
                return;
            }
            LocalInstance self = parts.instances().current();
            if (announcement instanceof Announcement.Here here) {
                InstanceAddress address = new InstanceAddress(self.address().room(), header.sender(), here.key());
                if (parts.roster().find(address.id()).isEmpty()) {
                    self.key.agreeWith(address, parts.random()).close(); // refuses a key of low order
                }
                parts.roster().note(address, here, header);
                parts.onAnnounced().run();
            } else if (announcement instanceof Announcement.Who who) {
                Optional<InstanceAddress> named =
                        who.instance().flatMap(parts.instances()::find).map(LocalInstance::address);
                parts.announcer().answer(header.sender(), who, named);
            }
        }
    }

    private void fetchSoon() {
        if (!isFetchScheduled) {
            isFetchScheduled = true;
            clock.runtime().schedule(Duration.ofNanos(Math.max(0, fetchAt - clock.now())), () -> {
                synchronized (clock) {
                    isFetchScheduled = false;
                    fetchAt = clock.after(FETCH_PAUSE);
                }
                parts.fetchChain().run();
            });
        }
    }

    /** Judges again the announcements that waited for links. Their senders repeat those that are dropped. Needs the monitor. */
    void chainFetched() {
        long known = parts.latest().get().head().number();
        parked.stream().filter(frame -> frame.header().head().number() <= known).forEach(this::enqueue);
        parked.clear();
    }

    /** Handles nothing more. Call it with the monitor. */
    void close() {
        isClosed = true;
    }
}

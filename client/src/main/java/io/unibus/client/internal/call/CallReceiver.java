package io.unibus.client.internal.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.presence.AnnouncementCipher;
import io.unibus.client.internal.presence.CallLock;
import io.unibus.client.internal.presence.InstanceRoster;
import io.unibus.client.internal.presence.KnownInstance;
import io.unibus.client.internal.presence.PresenceAnnouncer;
import io.unibus.client.internal.presence.PresenceClock;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Opens what arrives for the calls of a room. A direct frame of a known channel is opened at once, on the thread that reads from
 * the bus. Announcements take a signature each, so they wait in a queue; so do the frames of an instance whose announcement may be
 * there. Thread-safe.
 */
final class CallReceiver {
    private static final int MAX_QUEUED_BYTES = 8 << 20;
    private static final int FRAME_OVERHEAD = 512;
    private static final int MAX_PARKED = 256;
    private static final int MAX_ANNOUNCEMENT_BYTES = 64 << 10;
    /** The pauses between questions and fetches that frames can cause before they are authenticated. */
    private static final Duration QUESTION_PAUSE = Duration.ofSeconds(1);

    private static final Duration FETCH_PAUSE = Duration.ofMillis(200);
    /** These happen to honest members around a rekey or a reconnect, and the protocol repairs them. */
    private static final Set<FrameRefusal> EXPECTED =
            Set.of(FrameRefusal.REPLAYED, FrameRefusal.KEY_MISSING, FrameRefusal.EPOCH_OVER);

    /** Learns what the receiver has done. */
    interface Listener {
        /** Handles, with the lock, that the roster has noted an announcement. */
        void announced();

        /** Sends, without the lock, what a frame has made due. */
        void frameHandled();
    }

    private final CallContext room;
    private final AnnouncementCipher announcements;
    private final InstanceRoster roster;
    private final PresenceAnnouncer announcer;
    private final LocalInstances instances;
    private final Listener listener;
    private final CallLock lock;
    private final PresenceClock clock;
    private final TaskQueue queue;
    /** The number of queued frames of each instance. Its later frames must not overtake them. */
    @GuardedBy("lock")
    private final Map<InstanceId, Integer> queuedFrom = new HashMap<>();
    /** Announcements that name a link which is being fetched. */
    @GuardedBy("lock")
    private final List<SealedFrame> parked = new ArrayList<>();

    @GuardedBy("lock")
    private int queuedBytes;

    @GuardedBy("lock")
    private long askAt;

    @GuardedBy("lock")
    private long fetchAt;

    @GuardedBy("lock")
    private boolean isFetchScheduled;

    @GuardedBy("lock")
    private boolean isClosed;

    private interface Handling {
        void run() throws FrameRefusedException;
    }

    CallReceiver(
            CallContext room,
            PresenceClock clock,
            AnnouncementCipher announcements,
            InstanceRoster roster,
            PresenceAnnouncer announcer,
            LocalInstances instances,
            Listener listener) {
        this.room = room;
        this.clock = clock;
        this.announcements = announcements;
        this.roster = roster;
        this.announcer = announcer;
        this.instances = instances;
        this.listener = listener;
        this.lock = clock.lock();
        this.queue = new TaskQueue(clock.runtime(), ClientRuntime.Work.CALLS, room.onFailure());
    }

    /** Handles a frame of either kind. Never blocks; call it without the lock. */
    void arrived(byte[] frame) {
        judge(frame, () -> {
            if (DirectHeader.isClaimedBy(frame)) {
                arrivedDirect(DirectHeader.parse(frame), frame);
            } else if (frame.length > MAX_ANNOUNCEMENT_BYTES) {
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
                room.reports().refused(e.reason(), frame, e.getMessage());
            }
        }
        listener.frameHandled();
    }

    private void enqueue(SealedFrame announcement) {
        synchronized (lock) {
            enqueue(announcement.array(), () -> receiveAnnouncement(announcement));
        }
    }

    /** Queues the handling of a frame unless too many wait, and returns whether it did. */
    @GuardedBy("lock")
    private boolean enqueue(byte[] frame, Handling handling) {
        int size = frame.length + FRAME_OVERHEAD;
        if (isClosed || queuedBytes + size > MAX_QUEUED_BYTES) {
            return false;
        }
        queuedBytes += size;
        queue.add(() -> {
            try {
                judge(frame, handling);
            } finally {
                synchronized (lock) {
                    queuedBytes -= size;
                }
            }
        });
        return true;
    }

    /** Returns whether announcements have arrived that are not verified yet. */
    boolean isVerifying() {
        synchronized (lock) {
            return queuedBytes > 0 || !parked.isEmpty();
        }
    }

    private void arrivedDirect(DirectHeader header, byte[] frame) throws FrameRefusedException {
        CallChannel channel;
        synchronized (lock) {
            channel = instances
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
            synchronized (lock) {
                queuedFrom.computeIfPresent(header.sender(), (same, n) -> n == 1 ? null : n - 1);
            }
        }
    }

    /** Returns the channel for a frame; empty if an instance is unknown. The sender is asked then, and will send again. */
    private Optional<CallChannel> connect(DirectHeader header) throws FrameRefusedException {
        synchronized (lock) {
            LocalInstance self = instances.find(header.receiver()).orElse(null);
            if (self == null || isClosed) {
                return Optional.empty();
            }
            Optional<CallChannel> channel = self.channel(header.sender());
            KnownInstance sender = roster.find(header.sender()).orElse(null);
            if (channel.isEmpty()
                    && sender != null
                    && self.channelsOf(sender.address().endpoint()) < InstanceRoster.MAX_KNOWN) {
                return Optional.of(self.connect(sender));
            }
            if (channel.isEmpty() && sender == null && clock.now() >= askAt) {
                askAt = clock.after(QUESTION_PAUSE);
                announcer.ask(Optional.empty(), Optional.of(header.sender()));
            }
            return channel;
        }
    }

    private void receive(CallChannel channel, DirectHeader header, byte[] frame) throws FrameRefusedException {
        Endpoint sender = channel.other.address().endpoint();
        ChainState state = room.epochs().sealingState();
        AnnouncementCipher.requireMember(sender, state);
        byte[] content = channel.cipher.open(header, frame, clock.runtime().instant());
        AnnouncementCipher.requireNoFork(sender, header.head(), state);
        List<CallMessage> messages;
        try {
            messages = CallMessageCodec.decode(content);
        } catch (MalformedException e) {
            throw FrameRefusedException.malformed(e.getMessage());
        }
        synchronized (lock) {
            if (header.head().number() > state.head().number()) {
                fetchSoon();
            }
            // A removal may have come meanwhile, and would not have ended the calls that this frame opens.
            AnnouncementCipher.requireMember(sender, room.epochs().sealingState());
            if (!isClosed) {
                channel.receive(messages);
            }
        }
    }

    private void receiveAnnouncement(SealedFrame frame) throws FrameRefusedException {
        try {
            Optional<Announcement> announcement = announcements.open(frame);
            if (announcement.isPresent()) {
                receive(announcement.get(), frame.header());
            }
        } catch (FrameRefusedException e) {
            if (e.reason() != FrameRefusal.HEAD_UNKNOWN) {
                throw e;
            }
            synchronized (lock) {
                if (parked.size() < MAX_PARKED) {
                    parked.add(frame);
                }
                fetchSoon();
            }
        }
    }

    private void receive(Announcement announcement, FrameHeader header) throws FrameRefusedException {
        synchronized (lock) {
            if (isClosed) {
                return;
            }
            LocalInstance self = instances.current();
            if (announcement instanceof Announcement.Here here) {
                InstanceAddress address = new InstanceAddress(self.address().room(), header.sender(), here.key());
                if (roster.find(address.id()).isEmpty()) {
                    self.key.agreeWith(address, room.signer().random()).close(); // refuses a key of low order
                }
                roster.note(address, here, header);
                listener.announced();
            } else if (announcement instanceof Announcement.Who who) {
                Optional<InstanceAddress> named =
                        who.instance().flatMap(instances::find).map(LocalInstance::address);
                announcer.answer(header.sender(), who, named);
            }
        }
    }

    @GuardedBy("lock")
    private void fetchSoon() {
        if (!isFetchScheduled) {
            isFetchScheduled = true;
            clock.runtime().schedule(Duration.ofNanos(Math.max(0, fetchAt - clock.now())), () -> {
                synchronized (lock) {
                    isFetchScheduled = false;
                    fetchAt = clock.after(FETCH_PAUSE);
                }
                room.fetchChain().run();
            });
        }
    }

    /** Judges again the announcements that waited for links. Their senders repeat those that are dropped. */
    void chainFetched() {
        synchronized (lock) {
            long known = room.epochs().sealingState().head().number();
            parked.stream()
                    .filter(frame -> frame.header().head().number() <= known)
                    .forEach(this::enqueue);
            parked.clear();
        }
    }

    /** Handles nothing more. */
    void close() {
        synchronized (lock) {
            isClosed = true;
        }
    }
}

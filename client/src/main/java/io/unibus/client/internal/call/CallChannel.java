package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.internal.presence.InstanceRoster;
import io.unibus.client.internal.presence.KnownInstance;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.client.internal.runtime.WindowBudget;
import io.unibus.protocol.frame.DirectCipher;
import io.unibus.protocol.frame.InstanceAddress;
import io.unibus.protocol.message.CallId;
import io.unibus.protocol.message.CallMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The calls between an instance of this client and one other instance, in both directions, and the cipher of their frames. It
 * decides each call number of the other once, and is kept until no frame of that instance can be replayed. Guarded by the
 * {@code CallLock}.
 */
final class CallChannel {
    /** The maximum number of last messages that wait for a frame. The other side's probes replace those that are dropped. */
    private static final int MAX_LAST_MESSAGES = 16_384;

    private static final long REST_DELAY = Duration.ofSeconds(30).toNanos();
    /** The other instance surely remembers this one for so long after it has sent a frame. */
    private static final long ACQUAINTANCE = Duration.ofMinutes(5).toNanos();

    private static final long INTRODUCTION_PAUSE = Duration.ofMillis(250).toNanos();

    /** The parts of the room that a channel calls on. */
    interface Owner {
        /** Requests a call of {@link #draft} for the next frame. */
        void ready(CallChannel channel);

        /** Takes or refuses a call that has just been attached. */
        void opened(CallChannel channel, WorkerSide call);

        /** Returns whether an instance is known that could get a call. */
        boolean hasWorkerFor(CallerSide call);

        WindowBudget budget();
    }

    final InstanceAddress self;
    final KnownInstance other;
    final String otherInbox;
    final DirectCipher cipher;

    /** The number of channels that the other's endpoint had when this one began, this one included. */
    int rank;

    /** The beginning of this channel's reply subjects. Its random end is seen only by the node and the other instance. */
    private final String bouncePrefix;

    private final PresenceClock clock;
    private final Owner owner;
    private final Map<CallId, Place> places = new LinkedHashMap<>();
    private final ArrayDeque<Place> awake = new ArrayDeque<>();
    private final ArrayDeque<CallMessage> lastMessages = new ArrayDeque<>();
    private final DecidedCalls decided = new DecidedCalls();
    private final CongestionWindow congestion = new CongestionWindow();
    private long lastNumber;
    private int ownCalls;
    private long frames;
    private long lastMessagesAt = PresenceClock.NEVER;
    private long usedAt;
    private long introduceAt;

    private final class Place implements CallSide.Route {
        /** The name of the call in the messages of this instance. */
        final CallId id;

        final CallSide side;
        final CongestionWindow.Flow flow = congestion.new Flow(this::wake);
        boolean isAwake;
        boolean hasLeft;

        Place(CallId id, CallSide side) {
            this.id = id;
            this.side = side;
        }

        @Override
        public CallId id() {
            return id;
        }

        @Override
        public void wake() {
            if (!isAwake) {
                isAwake = true;
                awake.add(this);
                owner.ready(CallChannel.this);
            }
        }

        @Override
        public long bytesAhead() {
            return places.values().stream()
                    .mapToLong(place -> place.side.out.bytesAhead())
                    .sum();
        }

        @Override
        public CongestionWindow.Flow flow() {
            return flow;
        }

        @Override
        public WindowBudget budget() {
            return owner.budget();
        }

        @Override
        public void leave(Optional<CallMessage> last) {
            hasLeft = true;
            places.remove(id);
            if (side.takesHalfClose()) {
                List.copyOf(places.values()).forEach(other -> other.side.spaceMayBeFree());
            }
            if (isAwake) {
                awake.remove(this);
            }
            ownCalls -= id.isOfSender() ? 1 : 0;
            last.ifPresent(CallChannel.this::sendLast);
        }
    }

    /** @param lastNumber no lower than that of any earlier call of this instance */
    CallChannel(
            PresenceClock clock,
            Owner owner,
            InstanceAddress self,
            KnownInstance other,
            DirectCipher cipher,
            String secret,
            long lastNumber) {
        this.clock = clock;
        this.owner = owner;
        this.self = self;
        this.other = other;
        this.otherInbox = other.address().inbox();
        this.cipher = cipher;
        this.bouncePrefix = self.inbox() + "." + secret + "-";
        this.lastNumber = lastNumber;
        this.usedAt = clock.now();
    }

    /** Returns the number of calls of this instance that are open. */
    int ownCalls() {
        return ownCalls;
    }

    List<CallSide> calls() {
        return places.values().stream().map(place -> place.side).toList();
    }

    boolean hasCalls() {
        return !places.isEmpty();
    }

    /** Opens a call to the other instance. */
    void open(CallerSide call, KnownInstance worker) {
        ownCalls++;
        attach(new CallId(++lastNumber, true), call, clock.now());
        call.begin(worker);
    }

    private void attach(CallId id, CallSide side, long now) {
        Place place = new Place(id, side);
        places.put(id, place);
        side.attach(place, now);
    }

    /** Handles the messages of an authentic frame. */
    void receive(List<CallMessage> messages) {
        assert clock.lock().isHeld();
        long now = clock.now();
        usedAt = now;
        introduceAt = now + ACQUAINTANCE;
        other.suspect(false);
        for (CallMessage message : messages) {
            CallId id = new CallId(message.call().number(), !message.call().isOfSender());
            Place place = places.get(id);
            if (place == null) {
                receiveForNoCall(id, message, now);
            } else if (!(message instanceof CallMessage.Suspended)) {
                place.side.receive(message, now);
            } else if (place.side instanceof CallerSide call) {
                call.suspended(owner.hasWorkerFor(call));
            }
        }
    }

    private void receiveForNoCall(CallId id, CallMessage message, long now) {
        if (message instanceof CallMessage.Cancel) {
            boolean unused = !id.isOfSender() && decided.add(id.number()); // its opening may come late
        } else if (message instanceof CallMessage.Open open && decided.add(id.number())) {
            WorkerSide call = new WorkerSide(clock, open, other.info());
            attach(id, call, now);
            call.ackSoon(now);
            owner.opened(this, call);
        } else if (id.isOfSender() || decided.contains(id.number())) {
            CallMessage cancel = new CallMessage.Cancel(id, CallException.UNKNOWN_CALL);
            if (!cancel.equals(lastMessages.peekLast())) {
                sendLast(cancel);
            }
        }
    }

    /** Sends the last message of a call. An acknowledgement waits for the next frame, for 50 ms at most. */
    private void sendLast(CallMessage message) {
        if (lastMessages.size() < MAX_LAST_MESSAGES) {
            lastMessages.add(message);
        }
        if (!(message instanceof CallMessage.Ack)) {
            owner.ready(this);
        } else if (lastMessagesAt == PresenceClock.NEVER) {
            lastMessagesAt = clock.now() + CallSide.ACK_DELAY;
            clock.wakeAt(lastMessagesAt);
        }
    }

    /** Takes the messages for the next frame, and has itself called again if more are due. */
    FrameDraft draft() {
        assert clock.lock().isHeld();
        long now = clock.now();
        FrameDraft frame = new FrameDraft(++frames);
        while (!lastMessages.isEmpty() && frame.hasSpace()) {
            frame.add(lastMessages.remove());
        }
        lastMessagesAt = PresenceClock.NEVER;
        while (!awake.isEmpty() && frame.hasSpace()) {
            Place place = awake.remove();
            place.isAwake = false;
            place.side.drainTo(frame, place.id, now);
        }
        if (!awake.isEmpty() || !lastMessages.isEmpty()) {
            owner.ready(this);
        }
        usedAt = now;
        return frame;
    }

    /** Returns whether the other instance may not know this one, and was not told a moment ago. */
    boolean takeIntroduction() {
        long now = clock.now();
        boolean isDue = now >= introduceAt;
        introduceAt = isDue ? now + INTRODUCTION_PAUSE : introduceAt;
        return isDue;
    }

    /** Returns the reply subject on which the server tells if nobody listens to a frame. */
    String bounceSubject(FrameDraft frame) {
        return bouncePrefix + frame.number;
    }

    /** Handles the server's word on a reply subject, if that is one of this channel. */
    void bounced(String subject) {
        String number = subject.startsWith(bouncePrefix) ? subject.substring(bouncePrefix.length()) : "";
        if (number.matches("[0-9]{1,18}")) {
            other.suspect(true);
            for (CallSide side : calls()) {
                if (side instanceof CallerSide call) {
                    call.bounced(Long.parseLong(number), owner.hasWorkerFor(call));
                }
            }
        }
    }

    /** Makes each call find out what was lost with the last link. */
    void reconnected() {
        long now = clock.now();
        calls().forEach(call -> call.probe(now));
    }

    /** Does what is due, and returns whether the channel can be forgotten. */
    boolean tick(long now) {
        if (clock.isDue(lastMessagesAt, now)) {
            owner.ready(this);
        }
        if (!places.isEmpty()) {
            for (Place place : List.copyOf(places.values())) {
                if (!place.hasLeft) {
                    place.side.tick(now);
                }
            }
            return false;
        }
        if (now - usedAt > REST_DELAY) {
            cipher.rest();
        }
        return now - usedAt > InstanceRoster.MEMORY;
    }

    /** Ends all calls, and sends what waits. */
    void abortAll(CallException reason) {
        calls().forEach(call -> call.abort(reason));
        if (!lastMessages.isEmpty()) {
            owner.ready(this);
        }
    }
}

package io.unibus.client.internal.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.presence.AnnouncementCipher;
import io.unibus.client.internal.presence.CallLock;
import io.unibus.client.internal.presence.PresenceAnnouncer;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.FrameHead;
import io.unibus.protocol.message.Announcement;
import io.unibus.protocol.message.CallMessageCodec;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Seals and publishes what is due. It has no thread: whoever has made something due sends it, and what others add meanwhile, which
 * then shares frames. So a single call changes threads no more often than a bare request. Thread-safe.
 */
final class CallTransmitter {
    /** The number of frames after which a thread leaves the rest to one of the client. */
    private static final int TURN = 8;

    private final CallLock lock;
    private final PresenceClock clock;
    private final PresenceAnnouncer announcer;
    private final AnnouncementCipher announcements;
    private final Supplier<ChainState> latest;
    private final Supplier<Optional<BusLink>> permit;
    private final Consumer<byte[]> loopback;

    @GuardedBy("lock")
    private final Set<CallChannel> ready = new LinkedHashSet<>();

    @GuardedBy("lock")
    private boolean isSending;

    @GuardedBy("lock")
    private boolean isScheduled;
    /** Used by the thread that is sending. */
    private ByteBuffer content = ByteBuffer.allocate(0);

    /**
     * @param permit returns the link if the room's members are not in doubt
     * @param loopback receives frames for instances of this client, which the server would not return
     */
    CallTransmitter(
            PresenceClock clock,
            PresenceAnnouncer announcer,
            AnnouncementCipher announcements,
            Supplier<ChainState> latest,
            Supplier<Optional<BusLink>> permit,
            Consumer<byte[]> loopback) {
        this.clock = clock;
        this.lock = clock.lock();
        this.announcer = announcer;
        this.announcements = announcements;
        this.latest = latest;
        this.permit = permit;
        this.loopback = loopback;
    }

    /** Notes that a channel has messages. The next {@link #flush} sends them. */
    void ready(CallChannel channel) {
        synchronized (lock) {
            ready.add(channel);
        }
    }

    /** Returns whether everything was handed to the link. */
    boolean isIdle() {
        synchronized (lock) {
            return !isSending && !hasDue();
        }
    }

    @GuardedBy("lock")
    private boolean hasDue() {
        return announcer.hasDue() || !ready.isEmpty();
    }

    /**
     * Sends what is due and may be sent, unless another thread does. If handlers or futures are about to run, it does so after
     * them, so that their messages share frames. Call it without the lock.
     */
    void flush() {
        Runnable first = null;
        synchronized (lock) {
            if (isSending || isScheduled || !hasDue()) {
                return;
            }
            if (clock.runtime().hasWaitingCalls()) {
                schedule();
            } else {
                first = next();
            }
        }
        send(first);
    }

    /** Leaves what is due to a thread of the client, so that what the caller adds meanwhile shares its frames. */
    void defer() {
        synchronized (lock) {
            if (!isSending && !isScheduled && hasDue()) {
                schedule();
            }
        }
    }

    @GuardedBy("lock")
    private void schedule() {
        isScheduled = true;
        clock.runtime().executor(ClientRuntime.Work.CALLS).execute(() -> {
            Runnable first;
            synchronized (lock) {
                isScheduled = false;
                first = next();
            }
            send(first);
        });
    }

    private void send(@Nullable Runnable first) {
        Runnable sending = first;
        try {
            for (int sent = 1; sending != null; sent++) {
                sending.run();
                synchronized (lock) {
                    isSending = false;
                    sending = sent < TURN ? next() : null;
                    if (sent == TURN && hasDue()) {
                        schedule();
                    }
                }
            }
        } catch (RuntimeException | Error e) {
            synchronized (lock) {
                isSending = false;
            }
            throw e;
        }
    }

    /** Takes the next thing to send, and makes the caller the thread that is sending. */
    @GuardedBy("lock")
    private @Nullable Runnable next() {
        BusLink link = hasDue() ? permit.get().orElse(null) : null;
        if (link == null) {
            return null;
        }
        isSending = true;
        if (announcer.hasDue()) {
            PresenceAnnouncer.Outgoing next = announcer.take();
            return () -> announce(link, next.subject(), next.announcement());
        }
        Iterator<CallChannel> first = ready.iterator();
        CallChannel channel = first.next();
        first.remove();
        FrameDraft frame = channel.draft();
        boolean isLocal = channel.other.info().isMine();
        Optional<Announcement> introduction = frame.wantsBounce && !isLocal && channel.takeIntroduction()
                ? Optional.of(announcer.hereOf(channel.self))
                : Optional.empty();
        return () -> {
            introduction.ifPresent(here -> announce(link, channel.otherInbox, here));
            seal(channel, frame).ifPresent(isLocal ? loopback : bytes -> publish(link, channel, frame, bytes));
        };
    }

    private void announce(BusLink link, String subject, Announcement announcement) {
        announcements.seal(announcement).ifPresent(frame -> despiteInterrupt(() -> link.publish(subject, "", frame)));
    }

    /** Returns the frame; empty if it has no message, or its receiver is no member: a removed member keeps its inbox. */
    private Optional<byte[]> seal(CallChannel channel, FrameDraft frame) {
        ChainState state = latest.get();
        if (frame.messages.isEmpty()
                || !state.members().containsKey(channel.other.address().endpoint())) {
            return Optional.empty();
        }
        content = content.capacity() < frame.lengthBound ? ByteBuffer.allocate(frame.lengthBound) : content.clear();
        frame.messages.forEach(message -> CallMessageCodec.encode(message, content));
        return channel.cipher.seal(
                content.array(), content.position(), clock.runtime().instant(), FrameHead.of(state.head()));
    }

    private static void publish(BusLink link, CallChannel channel, FrameDraft frame, byte[] bytes) {
        despiteInterrupt(() -> frame.wantsBounce
                ? link.request(channel.otherInbox, channel.bounceSubject(frame), bytes)
                : link.publish(channel.otherInbox, "", bytes));
    }

    /**
     * Publishes on a thread of the program, on whose interrupt the NATS library drops the frame. A frame that a lost link drops
     * is found by a probe, or repeated on the next link.
     */
    private static void despiteInterrupt(BooleanSupplier publication) {
        boolean interrupted = Thread.interrupted();
        if (!publication.getAsBoolean() && Thread.interrupted()) {
            interrupted = true;
            boolean unused = publication.getAsBoolean();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

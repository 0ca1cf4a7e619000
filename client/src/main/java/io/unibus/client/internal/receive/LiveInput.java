package io.unibus.client.internal.receive;

import io.unibus.client.ClientException;
import io.unibus.client.MessageLoss;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.codec.FramePlace;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.state.RoomMarks;
import io.unibus.client.reading.ManualSubscription;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Receives in a room without history: only current subscribers get a message, and nothing is stored. */
public final class LiveInput implements FrameInput {
    /** The maximum time for which a frame, and all frames after it, wait for a node to answer what is needed to decode it. */
    private static final Duration NODE_WAIT_LIMIT = Duration.ofSeconds(15);

    private final Parts parts;
    private final Predicate<String> isOwnId;
    private final MarkKeeper marks;
    private final AtomicBoolean wasSubscribed = new AtomicBoolean();

    /** The time since which the next frame waits for a node. */
    private OptionalLong waitingSince = OptionalLong.empty();

    /** @param isOwnId returns whether this client has sent the frame with an id */
    public LiveInput(Parts parts, Predicate<String> isOwnId) {
        this.parts = parts;
        this.isOwnId = isOwnId;
        this.marks = new MarkKeeper(parts.room(), parts.memory(), parts.inbox(), parts.runtime());
    }

    /**
     * {@inheritDoc} Ignores a plain frame of this client that the server returns: it was sent on an earlier link, and handled
     * then. In an encrypted room, such a frame is refused as a replay.
     */
    @Override
    public void arrived(BusMessage message) {
        if (parts.codec().detectsDuplicates() || !isOwnId.test(message.id())) {
            enqueue(message.id(), message.bytes(), false);
        }
    }

    /**
     * Passes a frame of this client to its handlers, since the server does not return it. They get it before it is sent, and
     * so before any reply to it. Until there has been a handler it is not opened, which costs as much as to seal it.
     */
    public void sealed(String id, byte[] frame) {
        if (wasSubscribed.get()) {
            enqueue(id, frame, true);
        }
    }

    private void enqueue(String id, byte[] frame, boolean isOwn) {
        FramePlace place = FramePlace.unstored(id, isOwn, parts.runtime().nanoTime());
        parts.inbox().addFrame(frame.length + id.length(), () -> receive(frame, place), this::dropped);
    }

    private void dropped(long frames) {
        parts.reports().lost(MessageLoss.Cause.TOO_SLOW, frames);
    }

    private void receive(byte[] frame, FramePlace place) {
        List<DecodedMessage> messages = List.of();
        try {
            messages = parts.codec().decode(frame, place);
            marks.saveSoon(this::save);
        } catch (FrameRefusedException e) {
            parts.reports().refused(e.reason(), frame, String.valueOf(e.getMessage()));
        } catch (ClientException e) {
            if (!ClientFailures.isTransient(e) || mayWait()) {
                throw e;
            }
            String detail = "No node could be asked for the link or key that the frame names: " + e.getMessage();
            parts.reports().refused(FrameRefusal.HEAD_UNKNOWN, frame, detail);
        }
        waitingSince = OptionalLong.empty();
        parts.dispatcher().deliver(messages, parts.dispatcher().subscribers());
    }

    private boolean mayWait() {
        long now = parts.runtime().nanoTime();
        waitingSince = OptionalLong.of(waitingSince.orElse(now));
        return now - waitingSince.getAsLong() < NODE_WAIT_LIMIT.toNanos();
    }

    private void save() {
        parts.codec().marks().ifPresent(replays -> marks.store(new RoomMarks(0, replays)));
    }

    @Override
    public Runnable subscribe(
            ReadStart start, Consumer<DecodedMessage> handler, Optional<Consumer<MessageLoss>> onLoss) {
        if (!start.isLive()) {
            throw withoutHistory();
        }
        MessageSubscriber subscriber =
                MessageSubscriber.automatic(handler, onLoss, start, Optional.empty(), parts.ofSubscriber());
        wasSubscribed.set(true);
        parts.dispatcher().subscribers().add(subscriber);
        return () -> {
            if (subscriber.close()) {
                parts.dispatcher().subscribers().remove(subscriber);
            }
        };
    }

    @Override
    public ManualSubscription subscribeManually(
            ReadStart start, Predicate<DecodedMessage> handler, Optional<Predicate<MessageLoss>> onLoss) {
        throw withoutHistory();
    }

    @Override
    public HistoryScan read(ReadStart start) {
        throw withoutHistory();
    }

    private ProblemException withoutHistory() {
        return new ProblemException(
                409,
                "room-without-history",
                "Room " + parts.room() + " has no history: you can only receive new messages. A history must be"
                        + " chosen when a room is created.");
    }

    @Override
    public void finish() {
        if (marks.isDue()) {
            save();
        }
    }
}

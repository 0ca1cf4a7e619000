package io.unibus.client.internal.codec;

import io.unibus.client.ClientException;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameReceiver;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameRules;
import io.unibus.protocol.frame.KnownChain;
import io.unibus.protocol.frame.ReceivedFrame;
import io.unibus.protocol.frame.ReplayGuard;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Decides about the frames of an encrypted room, and first fetches the links and keys that they name. Thread-safe. */
final class FrameJudge {
    /** The maximum number of fetches for one frame: one for links, one for the key, one if that was forgotten at once. */
    private static final int MAX_FETCHES = 3;

    private final Endpoint self;
    private final RoomEpochs epochs;
    private final HeadSightings sightings;
    private final LongSupplier nanoTime;

    /** A decision about a frame, based on what is currently known. */
    interface Decision {
        ReceivedFrame make() throws FrameRefusedException;
    }

    FrameJudge(Endpoint self, RoomEpochs epochs, HeadSightings sightings, LongSupplier nanoTime) {
        this.self = self;
        this.epochs = epochs;
        this.sightings = sightings;
        this.nanoTime = nanoTime;
    }

    /** Returns whether a later epoch may have begun by a time, as far as the known links tell. */
    boolean mayHaveEnded(Epoch epoch, Instant time) {
        KnownChain chain = epochs.chain();
        return epoch.compareTo(chain.state().epoch()) < 0
                && chain.epochStart(epoch.next())
                        .filter(start -> time.isBefore(start.minus(FrameRules.MAX_CLOCK_DIFFERENCE)))
                        .isEmpty();
    }

    /** Returns a receiver for this room, which the caller closes. */
    FrameReceiver receiver(ReplayGuard replays) {
        return new FrameReceiver(epochs.chain(), epochs, replays);
    }

    /**
     * Returns the messages of a frame that is accepted.
     *
     * @throws ClientException when a node cannot be asked for what is missing
     */
    List<DecodedMessage> accept(FrameHeader header, FramePlace place, Decision decision) throws FrameRefusedException {
        for (int fetches = 0; ; fetches++) {
            try {
                return messages(decision.make(), place);
            } catch (FrameRefusedException e) {
                if (fetches == MAX_FETCHES || !fetchMissing(e.reason(), header, place)) {
                    throw e;
                }
            }
        }
    }

    /** Fetches what is missing to decide about a frame, and returns whether the decision can be repeated with it. */
    private boolean fetchMissing(FrameRefusal reason, FrameHeader header, FramePlace place) {
        return switch (reason) {
            case HEAD_UNKNOWN -> epochs.fetchLink(header.head().number(), place.arrivedAt());
            case KEY_MISSING -> epochs.fetchKey(header.epoch());
            default -> false;
        };
    }

    private List<DecodedMessage> messages(ReceivedFrame received, FramePlace place) {
        FrameHeader header = received.header();
        if (!place.replay()) {
            sightings.note(header, nanoTime.getAsLong());
        }
        Endpoint sender = header.sender();
        DecodedMessage.Origin origin = new DecodedMessage.Origin(
                epochs.room(),
                header.session() + "-" + header.number(),
                header.head().number(),
                Optional.of(sender),
                epochs.chain().state().member(sender).flatMap(ChainMember::name),
                sender.equals(self),
                header.time());
        List<DecodedMessage> messages = new ArrayList<>();
        for (FrameMessage content : received.messages()) {
            messages.add(new DecodedMessage(content, origin, place, messages.size()));
        }
        return messages;
    }
}

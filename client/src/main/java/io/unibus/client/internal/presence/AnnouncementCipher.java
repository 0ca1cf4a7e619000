package io.unibus.client.internal.presence;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameHead;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameKind;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameOpener;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameRules;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.protocol.message.Announcement;
import io.unibus.protocol.message.AnnouncementCodec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Seals and opens the announcements of a room. They are judged by the latest link that was fetched, and never move the chain by
 * which the room's messages are received. It does not detect replays: see {@link InstanceRoster}. Thread-safe.
 */
public final class AnnouncementCipher implements AutoCloseable {
    private final RoomEpochs epochs;
    private final EncryptedRoomCodec.FrameSigner signer;
    private final ClientRuntime runtime;

    @GuardedBy("this")
    private @Nullable FrameSealer sealer;

    public AnnouncementCipher(RoomEpochs epochs, EncryptedRoomCodec.FrameSigner signer, ClientRuntime runtime) {
        this.epochs = epochs;
        this.signer = signer;
        this.runtime = runtime;
    }

    /** Returns a frame; empty when this client has no current key, since it was removed or has closed the room. */
    public synchronized Optional<byte[]> seal(Announcement announcement) {
        ChainState state = epochs.sealingState();
        FrameSealer current = sealer;
        if (current == null || !current.epoch().equals(state.epoch())) {
            close();
            current = withKey(
                            state.epoch(),
                            key -> key.newSealer(signer.endpoint(), signer.signatures(), signer.random()))
                    .orElse(null);
            sealer = current;
        }
        List<FrameMessage> messages = List.of(AnnouncementCodec.encode(announcement));
        return Optional.ofNullable(current)
                .map(open -> open.seal(FrameKind.ANNOUNCEMENTS, messages, runtime.instant(), state)
                        .array());
    }

    private <T> Optional<T> withKey(Epoch epoch, Function<EpochFrameKey, T> use) {
        try {
            return epochs.keyOf(epoch).map(use);
        } catch (IllegalStateException e) { // wiped meanwhile
            return Optional.empty();
        }
    }

    /**
     * Returns the announcement of a frame that a member has sealed within five minutes, in this epoch or the one before. Only
     * the first counts, or one signature could make each instance compute a thousand.
     *
     * @throws FrameRefusedException as {@link FrameRefusal#HEAD_UNKNOWN} when it may be accepted with newer links
     */
    public Optional<Announcement> open(SealedFrame frame) throws FrameRefusedException {
        FrameHeader header = frame.header();
        ChainState state = epochs.sealingState();
        FrameRules.requireTime(header, runtime.instant());
        if (header.head().number() > state.head().number()) {
            throw new FrameRefusedException(FrameRefusal.HEAD_UNKNOWN, "The announcement names an unknown link.");
        }
        requireMember(header.sender(), state);
        FrameRules.requireLiveEpoch(header, state.epoch(), Duration.ZERO);
        try (FrameOpener opener = withKey(header.epoch(), key -> key.opener(header.sender(), header.session()))
                .orElseThrow(() -> new FrameRefusedException(
                        FrameRefusal.KEY_MISSING, "The key of the announcement's epoch is not known here."))) {
            List<FrameMessage> messages = opener.open(frame).messages();
            requireNoFork(header.sender(), header.head(), state);
            return messages.stream()
                    .flatMap(message -> AnnouncementCodec.decode(message).stream())
                    .findFirst();
        } catch (MalformedException e) {
            throw FrameRefusedException.malformed(e.getMessage());
        }
    }

    /** @throws FrameRefusedException unless the sender is a member after the latest link */
    public static void requireMember(Endpoint sender, ChainState latest) throws FrameRefusedException {
        if (!latest.members().containsKey(sender)) {
            throw new FrameRefusedException(FrameRefusal.SENDER_NOT_MEMBER, sender + " is not a member.");
        }
    }

    /** @throws FrameRefusedException when an authentic frame names another link with the number of the latest */
    public static void requireNoFork(Endpoint sender, FrameHead head, ChainState latest) throws FrameRefusedException {
        if (head.number() == latest.head().number() && !head.equals(FrameHead.of(latest.head()))) {
            throw new FrameRefusedException(
                    FrameRefusal.FORK,
                    sender + " claims that the room has another chain, with link " + head
                            + ". Compare with `unibus room verify`, and trust neither node until it is clear why.");
        }
    }

    /** Wipes the key of the session. */
    @Override
    public synchronized void close() {
        if (sealer != null) {
            sealer.close();
        }
        sealer = null;
    }
}

package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Decides which frames of one room are accepted: those that follow all rules. Cheap checks come first, decryption and
 * signature last, and only then the frame is recorded against replays. A frame that names another link than the known
 * one is opened too, because only its signature distinguishes a real {@link FrameRefusal#FORK} from a forged header.
 *
 * <p>Caches the openers of the 1,024 most recently used sessions. Thread-safe: one frame at a time. The creator closes
 * it.
 */
public final class FrameReceiver implements AutoCloseable {
    private static final int MAX_OPENERS = 1_024;
    /** The number of frames that one thread opens ahead in one piece, which is worth a change of threads. */
    private static final int AHEAD_SHARE = 32;

    private final KnownChain chain;
    private final FrameKeySource keys;
    private final ReplayGuard replays;
    private final FrameCipher cipher = new FrameCipher();
    /** The cached openers, least recently used first. */
    private final Map<OpenerKey, FrameOpener> openers = new LinkedHashMap<>(16, 0.75f, true);

    /** The frames that were opened ahead, by their arrays. */
    private final IdentityHashMap<byte[], OpenedFrame> openedAhead = new IdentityHashMap<>();
    /** The current epoch when outdated epochs were last forgotten. */
    private long lastCleanupEpoch;

    private record OpenerKey(Epoch epoch, Endpoint sender, FrameSession session) {}

    /** A rule that a frame's epoch must follow. */
    private interface EpochRule {
        void require(FrameHeader header) throws FrameRefusedException;
    }

    /**
     * @param keys called once for each session
     * @param replays of this room; a reader of past messages needs its own
     */
    public FrameReceiver(KnownChain chain, FrameKeySource keys, ReplayGuard replays) {
        this.chain = chain;
        this.keys = keys;
        this.replays = replays;
    }

    /**
     * Decides about a live frame in a room without history.
     *
     * @param now by this receiver's clock
     * @param nanoTime now, of {@link System#nanoTime}
     * @throws FrameRefusedException when it is refused; after {@link FrameRefusal#HEAD_UNKNOWN} retry it with newer
     *     links
     */
    public synchronized ReceivedFrame receive(SealedFrame frame, Instant now, long nanoTime)
            throws FrameRefusedException {
        FrameRules.requireTime(frame.header(), now);
        KnownChain.CurrentEpoch current = chain.currentEpoch(nanoTime);
        forgetBeforePreviousOf(current.epoch());
        return decide(
                frame,
                /* isLive= */ true,
                header -> {
                    FrameRules.requireLiveEpoch(header, current.epoch(), current.age());
                    FrameRules.requireStillMember(header, chain);
                });
    }

    /**
     * Decides about a live frame in a room with history: like {@link #receivePast}, except that its sender must still be a
     * member. No clock counts, so a reader that was paused gets the same frames as one that was not.
     *
     * @throws FrameRefusedException when it is refused
     */
    public synchronized ReceivedFrame receiveStored(SealedFrame frame, EpochProgress progress)
            throws FrameRefusedException {
        return receiveInOrder(
                frame,
                /* isLive= */ true,
                progress,
                header -> {
                    progress.requireCurrentEpoch(header);
                    FrameRules.requireStillMember(header, chain);
                });
    }

    /**
     * Decides about a past frame, from a history that is read in order. Its sender may have left since.
     *
     * @param progress of this reading, which uses its own receiver or continues with live frames
     * @throws FrameRefusedException when it is refused
     */
    public synchronized ReceivedFrame receivePast(SealedFrame frame, EpochProgress progress)
            throws FrameRefusedException {
        return receiveInOrder(frame, /* isLive= */ false, progress, progress::requireCurrentEpoch);
    }

    /**
     * Decrypts frames that will be received next and verifies their signatures, on this thread and those of the common {@link
     * java.util.concurrent.ForkJoinPool}. That saves time later, and changes no decision. Replaces the frames of the last call.
     */
    public synchronized void openAhead(List<SealedFrame> frames) {
        openedAhead.clear();
        int shares = frames.size() / AHEAD_SHARE;
        IntStream.range(0, shares)
                .parallel()
                .mapToObj(share -> openApart(frames.subList(share * AHEAD_SHARE, (share + 1) * AHEAD_SHARE)))
                .toList()
                .forEach(openedAhead::putAll);
    }

    private IdentityHashMap<byte[], OpenedFrame> openApart(List<SealedFrame> frames) {
        IdentityHashMap<byte[], OpenedFrame> opened = new IdentityHashMap<>();
        try (FrameReceiver apart = new FrameReceiver(chain, keys, replays)) {
            for (SealedFrame frame : frames) {
                opened.put(frame.array(), apart.open(frame));
            }
        } catch (FrameRefusedException e) {
            return opened; // that frame and the rest are opened in their turn
        }
        return opened;
    }

    private ReceivedFrame receiveInOrder(SealedFrame frame, boolean isLive, EpochProgress progress, EpochRule rule)
            throws FrameRefusedException {
        ReceivedFrame received = decide(frame, isLive, rule);
        progress.note(frame.header());
        progress.latestEpoch().ifPresent(this::forgetBeforePreviousOf);
        return received;
    }

    /** Forgets the epochs before the previous one, whose frames are always refused. */
    private void forgetBeforePreviousOf(Epoch current) {
        if (current.number() > lastCleanupEpoch) {
            lastCleanupEpoch = current.number();
            if (current.number() > 1) {
                forgetBefore(new Epoch(current.number() - 1));
            }
        }
    }

    private ReceivedFrame decide(SealedFrame frame, boolean isLive, EpochRule epochRule) throws FrameRefusedException {
        FrameHeader header = frame.header();
        FrameRules.requireKnownHead(header, chain);
        if (!FrameRules.namesKnownLink(header, chain)) {
            throw fork(frame);
        }
        FrameRules.requireHeadOfEpoch(header, chain);
        FrameRules.requireMember(header, chain);
        epochRule.require(header);
        replays.requireNew(header);
        OpenedFrame opened = open(frame);
        FrameRules.requireRight(opened, chain, header.head().number());
        if (isLive) {
            FrameRules.requireRight(opened, chain, chain.head().number());
        }
        return new ReceivedFrame(header, opened.messages(), replays.accept(header));
    }

    /** Returns the reason for refusing a frame that names another link: a fork, if its sender has signed it. */
    private FrameRefusedException fork(SealedFrame frame) {
        FrameHeader header = frame.header();
        String links = "link " + header.head() + ", but known here is link "
                + chain.place(header.head().number());
        try {
            open(frame);
        } catch (FrameRefusedException e) {
            if (e.reason() != FrameRefusal.KEY_MISSING && e.reason() != FrameRefusal.DOES_NOT_OPEN) {
                return e;
            }
            return new FrameRefusedException(
                    FrameRefusal.HEAD_DIFFERS,
                    "A frame in the name of " + header.sender() + " names " + links
                            + ". It cannot be decrypted, so this is no proof of a fork; compare with `unibus room"
                            + " verify`.");
        }
        return new FrameRefusedException(
                FrameRefusal.FORK,
                header.sender() + " claims that the room has another chain: it has signed a frame that names " + links
                        + ". Compare with `unibus room verify`, and trust neither node until it is clear why.");
    }

    private OpenedFrame open(SealedFrame frame) throws FrameRefusedException {
        OpenedFrame ahead = openedAhead.isEmpty() ? null : openedAhead.remove(frame.array());
        if (ahead != null) {
            return ahead;
        }
        FrameHeader header = frame.header();
        OpenerKey key = new OpenerKey(header.epoch(), header.sender(), header.session());
        FrameOpener opener = openers.get(key);
        if (opener != null) {
            return opener.open(frame);
        }
        FrameOpener fresh = newOpener(header);
        OpenedFrame opened;
        try {
            opened = fresh.open(frame);
        } catch (FrameRefusedException e) {
            fresh.close(); // a frame that does not open must not evict a working opener
            throw e;
        }
        keep(key, fresh);
        return opened;
    }

    private FrameOpener newOpener(FrameHeader header) throws FrameRefusedException {
        EpochFrameKey key = keys.keyOf(header.epoch())
                .orElseThrow(() -> new FrameRefusedException(
                        FrameRefusal.KEY_MISSING,
                        "The room key of epoch " + header.epoch()
                                + " is not known here: fetch it, if this member has one."));
        return key.opener(header.sender(), header.session(), cipher);
    }

    private void keep(OpenerKey key, FrameOpener opener) {
        openers.put(key, opener);
        if (openers.size() > MAX_OPENERS) {
            Iterator<FrameOpener> oldest = openers.values().iterator();
            oldest.next().close();
            oldest.remove();
        }
    }

    /**
     * Forgets the keys and numbers of all epochs before {@code oldest}, whose frames the caller must refuse from now
     * on. Epochs before the previous one are forgotten automatically; the caller decides when the previous one is over.
     */
    public synchronized void forgetBefore(Epoch oldest) {
        openers.entrySet().removeIf(entry -> {
            boolean over = entry.getKey().epoch().compareTo(oldest) < 0;
            if (over) {
                entry.getValue().close();
            }
            return over;
        });
        replays.forgetBefore(oldest);
    }

    /** Wipes the keys of all sessions. */
    @Override
    public synchronized void close() {
        openers.values().forEach(FrameOpener::close);
        openers.clear();
        openedAhead.clear();
    }

    @Override
    public String toString() {
        return "FrameReceiver[" + chain.room() + "]";
    }
}

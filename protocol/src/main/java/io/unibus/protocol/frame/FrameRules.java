package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.MemberRights;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The rules by which a receiver accepts a frame, except those that need its key or signature. Pure functions of the
 * frame's header and the receiver's knowledge; {@link FrameReceiver} applies them in the right order.
 */
public final class FrameRules {
    /** The maximum difference between the time of a frame and the receiver's clock, in a room without history. */
    public static final Duration MAX_CLOCK_DIFFERENCE = Duration.ofMinutes(5);

    /**
     * The time for which frames of the previous epoch are still accepted, since not all members learn of a new one at
     * once.
     */
    public static final Duration PREVIOUS_EPOCH_GRACE = Duration.ofSeconds(60);

    private FrameRules() {}

    /**
     * Requires that a frame was sealed within five minutes of now. In a room without history an older frame can only be
     * a replay.
     *
     * @throws FrameRefusedException as {@link FrameRefusal#TOO_OLD} or {@link FrameRefusal#CLOCK_AHEAD}
     */
    public static void requireTime(FrameHeader header, Instant now) throws FrameRefusedException {
        requireTime(header.time(), header.sender(), now);
    }

    static void requireTime(Instant time, Endpoint sender, Instant now) throws FrameRefusedException {
        Duration age = Duration.between(time, now);
        if (age.compareTo(MAX_CLOCK_DIFFERENCE) > 0) {
            throw new FrameRefusedException(
                    FrameRefusal.TOO_OLD,
                    "The frame was sealed " + age.toSeconds() + " s ago by the clock of " + sender
                            + ", more than " + MAX_CLOCK_DIFFERENCE.toSeconds()
                            + " s: it is a replay, or one of the two clocks is wrong.");
        }
        if (age.negated().compareTo(MAX_CLOCK_DIFFERENCE) > 0) {
            throw new FrameRefusedException(
                    FrameRefusal.CLOCK_AHEAD,
                    "The clock of " + sender + " is ahead of this one by "
                            + age.negated().toSeconds() + " s, more than " + MAX_CLOCK_DIFFERENCE.toSeconds()
                            + " s: one of the two clocks is wrong.");
        }
    }

    /**
     * Requires that a frame belongs to the current epoch or, for 60 s after a rekey, to the previous one.
     *
     * @param current by the receiver's chain
     * @param sinceRekey the time since the receiver learned of the link that began the current epoch, by a monotonic
     *     clock
     * @throws FrameRefusedException as {@link FrameRefusal#EPOCH_OVER}, or as {@link FrameRefusal#HEAD_UNKNOWN} when no
     *     known link has begun its epoch
     */
    public static void requireLiveEpoch(FrameHeader header, Epoch current, Duration sinceRekey)
            throws FrameRefusedException {
        long behind = current.number() - header.epoch().number();
        if (behind < 0) {
            throw new FrameRefusedException(
                    FrameRefusal.HEAD_UNKNOWN,
                    "The frame is of epoch " + header.epoch() + ", but the last epoch known here is " + current
                            + ": fetch links.");
        }
        if (behind > 1 || (behind == 1 && sinceRekey.compareTo(PREVIOUS_EPOCH_GRACE) > 0)) {
            throw epochOver(header, current);
        }
    }

    static FrameRefusedException epochOver(FrameHeader header, Epoch current) {
        return new FrameRefusedException(
                FrameRefusal.EPOCH_OVER,
                "The frame is of epoch " + header.epoch() + ", which is over: the room is in epoch " + current
                        + ". Its sender does not know that yet.");
    }

    /**
     * Requires that a link with the number that a frame names is known, whatever its hash.
     *
     * @throws FrameRefusedException as {@link FrameRefusal#HEAD_UNKNOWN}; retry the frame once the links are fetched
     */
    public static void requireKnownHead(FrameHeader header, KnownChain chain) throws FrameRefusedException {
        long number = header.head().number();
        if (!chain.knows(number)) {
            throw new FrameRefusedException(
                    FrameRefusal.HEAD_UNKNOWN,
                    "The frame names link " + number + ", but only links " + chain.firstNumber() + " to "
                            + chain.head().number() + " are known here: fetch links.");
        }
    }

    /**
     * Returns whether a frame names the known link of that number, and not another.
     *
     * @throws IllegalArgumentException when no link of that number is known
     */
    public static boolean namesKnownLink(FrameHeader header, KnownChain chain) {
        return header.head().equals(known(header, chain));
    }

    /**
     * Requires that the link that a frame names belongs to its epoch.
     *
     * @throws FrameRefusedException as {@link FrameRefusal#HEAD_OF_OTHER_EPOCH}
     * @throws IllegalArgumentException when no link of that number is known
     */
    public static void requireHeadOfEpoch(FrameHeader header, KnownChain chain) throws FrameRefusedException {
        long number = known(header, chain).number();
        if (!chain.epochAt(number).equals(header.epoch())) {
            throw new FrameRefusedException(
                    FrameRefusal.HEAD_OF_OTHER_EPOCH,
                    "The frame is of epoch " + header.epoch() + " and names link " + number
                            + ", which belongs to epoch " + chain.epochAt(number)
                            + ": its sender does not follow the rules.");
        }
    }

    /**
     * Requires that the sender was a member after the link that a frame names.
     *
     * @throws FrameRefusedException as {@link FrameRefusal#SENDER_NOT_MEMBER}
     * @throws IllegalArgumentException when no link of that number is known
     */
    public static void requireMember(FrameHeader header, KnownChain chain) throws FrameRefusedException {
        Endpoint sender = header.sender();
        long number = known(header, chain).number();
        if (!chain.wasMember(sender, number)) {
            throw new FrameRefusedException(
                    FrameRefusal.SENDER_NOT_MEMBER, sender + " was not a member after link " + number + ".");
        }
    }

    /**
     * Requires that the sender is a member after the last link that the receiver knows.
     *
     * @throws FrameRefusedException as {@link FrameRefusal#SENDER_REMOVED}
     */
    public static void requireStillMember(FrameHeader header, KnownChain chain) throws FrameRefusedException {
        Endpoint sender = header.sender();
        if (!chain.wasMember(sender, chain.head().number())) {
            throw new FrameRefusedException(FrameRefusal.SENDER_REMOVED, sender + " is not a member any more.");
        }
    }

    /** Returns whether a member may put these messages into a frame. The ledger of a queue judges its batches record by record. */
    public static boolean maySend(MemberRights rights, RoomPolicy policy, List<FrameMessage> messages) {
        return rights.maySend()
                || (policy.isQueue()
                        && !rights.equals(MemberRights.READ)
                        && messages.stream()
                                .allMatch(message -> message.type().value().equals("unibus/queue")));
    }

    /** Requires that the sender of a frame had the right to send it after a known link. */
    static void requireRight(OpenedFrame frame, KnownChain chain, long link) throws FrameRefusedException {
        Endpoint sender = frame.header().sender();
        if (!maySend(chain.rightsAt(sender, link), chain.state().policy(), frame.messages())) {
            throw new FrameRefusedException(
                    FrameRefusal.NOT_ALLOWED, sender + " lacks the right send after link " + link + ".");
        }
    }

    private static FrameHead known(FrameHeader header, KnownChain chain) {
        long number = header.head().number();
        if (!chain.knows(number)) {
            throw new IllegalArgumentException("link " + number + " is not known");
        }
        return chain.place(number);
    }
}

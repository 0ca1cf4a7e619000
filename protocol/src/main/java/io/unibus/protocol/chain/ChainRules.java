package io.unibus.protocol.chain;

import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * The rules by which one link may follow another: pure functions, the same for nodes and clients. Cheap checks come
 * first and the signature last, so that a link that breaks another rule costs no signature verification.
 *
 * <p>Three things are not checked here. Whether the sealed keys that come with a link match its digest: a client
 * receives only its own key ({@link ChainDigests#sealedKeys} computes the digest, {@link LinkOutcome.Accepted} names
 * the recipients). Whether a room key matches its commitment ({@link ChainDigests#roomKeyCommitment}). The time of a
 * link, which is only for people.
 */
public final class ChainRules {
    private ChainRules() {}

    /**
     * Decides whether a link can begin a new room. Its creator must be the only member, an owner; the epoch must be 1;
     * sealed keys must come with it; and the room's id must be the one that {@link ChainRoomId} derives from creator
     * and random bytes.
     *
     * @return {@link LinkOutcome.Accepted} or {@link LinkOutcome.Refused}
     */
    public static LinkOutcome create(RoomLink link) {
        return decide(link, () -> ChainTransition.create(link.content()));
    }

    /**
     * Decides whether a link can begin the chain of a room that was created without one. The author must
     * be among the owners that the link names. No earlier signature confirms the list of members, so whoever accepts
     * such a link trusts it on first use. The link also does not show whether the room required a rekey; if it did, the
     * node must insist that sealed keys come with it.
     *
     * @return {@link LinkOutcome.Accepted} or {@link LinkOutcome.Refused}
     */
    public static LinkOutcome adopt(RoomLink link) {
        return decide(link, () -> ChainTransition.adopt(link.content()));
    }

    /** Decides whether a link may follow the last link of a chain. */
    public static LinkOutcome next(ChainState before, RoomLink link) {
        RoomLink last = before.link();
        if (!link.content().room().equals(before.room())) {
            return new LinkOutcome.Refused(
                    LinkRefusal.OTHER_ROOM,
                    "The link is for room " + link.content().room() + ", not for " + before.room() + ".");
        }
        if (link.number() < last.number()) {
            return new LinkOutcome.Passed();
        }
        if (link.number() > last.number() + 1) {
            return new LinkOutcome.Refused(
                    LinkRefusal.NUMBER_DOES_NOT_FOLLOW,
                    "Link " + link.number() + " does not follow link " + last.number() + ".");
        }
        if (link.number() == last.number()) {
            return link.equals(last) ? new LinkOutcome.Known() : fork(last, link);
        }
        if (!link.content().previous().equals(last.hash())) {
            return fork(last, link);
        }
        return decide(link, () -> ChainTransition.follow(before, link.content()));
    }

    private static LinkOutcome decide(RoomLink link, Decision decision) {
        try {
            ChainTransition transition = decision.make();
            requireSignature(link);
            requireValidEndpoints(link);
            return new LinkOutcome.Accepted(new ChainState(link, transition.members()), transition.keyRecipients());
        } catch (RuleBrokenException e) {
            return e.refused();
        }
    }

    /**
     * Returns the outcome for a link of a diverging chain. Without a valid signature it proves nothing and is refused.
     */
    private static LinkOutcome fork(RoomLink last, RoomLink link) {
        try {
            requireSignature(link);
            return new LinkOutcome.Forked(last, link);
        } catch (RuleBrokenException e) {
            return e.refused();
        }
    }

    private static void requireSignature(RoomLink link) throws RuleBrokenException {
        if (!link.isSignedByAuthor()) {
            throw new RuleBrokenException(
                    LinkRefusal.SIGNATURE_WRONG,
                    "The signature is not that of " + link.content().author() + ".");
        }
    }

    /**
     * Refuses points of small order: anybody can make signatures that are valid for them, and no key can be sealed to
     * them.
     */
    private static void requireValidEndpoints(RoomLink link) throws RuleBrokenException {
        for (LinkAction action : link.content().actions()) {
            if (action instanceof LinkAction.Add
                    && !Ed25519.validatePublicKeyFull(action.endpoint().publicKey(), 0)) {
                throw new RuleBrokenException(
                        LinkRefusal.ENDPOINT_INVALID, action.endpoint() + " is no valid Ed25519 public key.");
            }
        }
    }

    private interface Decision {
        ChainTransition make() throws RuleBrokenException;
    }
}

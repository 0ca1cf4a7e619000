package io.unibus.client.internal.chain;

import io.unibus.client.ProblemException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkOutcome;
import java.util.function.UnaryOperator;

/** Refuses the changes of a room that its chain does not allow, before a node sees them. */
public final class ChangeRules {
    private ChangeRules() {}

    /** Refuses a member who is no owner the change that {@code unibus room COMMAND} makes. */
    public static void requireOwner(Endpoint author, ChainState state, String command) {
        if (!state.isOwner(author)) {
            throw new ProblemException(
                    403,
                    "owner-only",
                    "Only an owner may " + command + " " + state.subject() + ". Ask one to run `unibus room " + command
                            + " " + state.room() + "`.");
        }
    }

    public static ChainMember requireMember(Endpoint endpoint, ChainState state) {
        return state.member(endpoint)
                .orElseThrow(() -> new ProblemException(
                        404,
                        "member-not-found",
                        endpoint + " is not a member of room " + state.room() + "."
                                + (state.rekeyRequired()
                                        ? " The room needs a rekey since a member left: rekey it."
                                        : "")));
    }

    public static void requireLimitable(Endpoint member, ChainState state) {
        if (requireMember(member, state).isOwner()) {
            throw new MalformedException(
                    "rights",
                    member + " is an owner, and so has all rights. To limit it, remove it and invite it as a member");
        }
    }

    /** Returns the limits after a change, unless that would shrink a queue. */
    public static HistoryPolicy limitsAfter(ChainState state, UnaryOperator<HistoryPolicy> change) {
        HistoryPolicy before = state.policy().history().orElseThrow();
        HistoryPolicy after = change.apply(before);
        if (state.policy().isQueue() && after.maxBytes() < before.maxBytes()) {
            throw new MalformedException(
                    "size",
                    "a queue only grows, and " + state.subject() + " has " + before.maxBytes()
                            + " bytes already. To shrink it, use `unibus job move`");
        }
        return after;
    }

    /** Returns the state after a link that was just signed, or throws the problem with which the node would refuse it. */
    public static ChainState requireAccepted(LinkOutcome outcome) {
        if (outcome instanceof LinkOutcome.Accepted accepted) {
            return accepted.state();
        }
        if (outcome instanceof LinkOutcome.Refused refused) {
            throw problemOf(refused);
        }
        throw new IllegalStateException("a link that follows by construction was found to be " + outcome);
    }

    private static ProblemException problemOf(LinkOutcome.Refused refused) {
        return switch (refused.reason()) {
            case MEMBER_EXISTS -> new ProblemException(409, "member-exists", refused.detail());
            case MEMBER_NOT_FOUND -> new ProblemException(404, "member-not-found", refused.detail());
            case AUTHOR_NOT_OWNER -> new ProblemException(403, "owner-only", refused.detail());
            case REKEY_REQUIRED -> new ProblemException(409, "rekey-required", refused.detail());
            case NO_OWNER -> new ProblemException(409, "last-owner", refused.detail());
            case ROOM_FULL -> new ProblemException(409, "room-full", refused.detail());
            default -> new ProblemException(422, "link-does-not-match", refused.detail());
        };
    }
}

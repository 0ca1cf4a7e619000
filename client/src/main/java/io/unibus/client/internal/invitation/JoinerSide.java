package io.unibus.client.internal.invitation;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.chain.AwaitedChain;
import io.unibus.client.internal.chain.SubjectBindings;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.client.internal.token.InvitationToken;
import io.unibus.protocol.Handle;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.protocol.invitation.RedeemAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Uses invitation strings, and waits for their inviters. Thread-safe. */
final class JoinerSide {
    private final InvitationParts parts;

    JoinerSide(InvitationParts parts) {
        this.parts = parts;
    }

    Optional<Handle> redeem(InvitationToken token) {
        if (token.destination().isEmpty()) {
            return joinBus(token).map(User::handle);
        }
        Optional<Handle> handle = Optional.empty();
        try {
            handle = ask(token).user().map(User::handle);
        } catch (ProblemException e) {
            if (!isRefusal(e) || !isMemberDespiteRefusal(token)) {
                throw explained(e, token);
            }
        }
        token.destination().ifPresent(to -> {
            promiseOf(to)
                    .filter(promise -> !isVerifiedMember(promise))
                    .ifPresent(promise -> parts.chains().awaited().add(token.id(), promise));
            parts.state().memory().join(to.room());
        });
        return handle;
    }

    /** Uses a string without a room. Once it has ended, nodes do not say who used it, so being a user is enough. */
    private Optional<User> joinBus(InvitationToken token) {
        try {
            return ask(token).user();
        } catch (ProblemException e) {
            boolean hasEnded = isForgotten(e, token) || e.hasCode("invitation-revoked") || e.hasCode("invitation-void");
            Optional<User> user = hasEnded ? activeUser() : Optional.empty();
            if (user.isEmpty()) {
                throw explained(e, token);
            }
            ClientLog.warn(
                    "the invitation is no longer valid and has changed nothing, but you are a user of the bus already");
            return user;
        }
    }

    private Optional<User> activeUser() {
        try {
            return Optional.of(NodePolling.answered(parts.routes()::ownUser)).filter(User::isActive);
        } catch (ProblemException e) {
            if (e.status() == 401 || e.status() == 403 || e.status() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns whether this identity is in a verified chain with the string's head, which no promise may then block. */
    private boolean isVerifiedMember(AwaitedChain promise) {
        return parts.chains()
                        .known(promise.room())
                        .flatMap(chain -> chain.state().member(parts.self()))
                        .isPresent()
                && parts.chains().storedLinks(promise.room(), promise.head().number()).stream()
                        .anyMatch(link -> link.place().equals(promise.head()));
    }

    private RedeemAnswer ask(InvitationToken token) {
        return NodePolling.answered(() -> parts.routes().redeem(token.id(), token.proofFor(parts.self())));
    }

    private ProblemException explained(ProblemException e, InvitationToken token) {
        return isForgotten(e, token) ? token.expired() : e;
    }

    /** Returns whether the nodes may have forgotten an invitation, as they do some days after its expiry. */
    private boolean isForgotten(ProblemException e, InvitationToken token) {
        return e.hasCode("invitation-unknown") && token.isExpired(parts.clock().instant());
    }

    private static boolean isRefusal(ProblemException e) {
        return e.code().startsWith("invitation-");
    }

    /** Returns whether the string has done its work before it ended, so that using it again is no failure. */
    private boolean isMemberDespiteRefusal(InvitationToken token) {
        try {
            return token.destination()
                    .filter(this::isListed)
                    .filter(this::isAsPromised)
                    .isPresent();
        } catch (ProblemException e) { // as for one who is not on the allowlist
            return false;
        }
    }

    private boolean isAsPromised(InvitationToken.Destination to) {
        return promiseOf(to)
                .map(promise -> parts.chains().refresh(to.room()).isPresent()
                        && promise.breach(parts.chains().storedLinks(to.room(), 1))
                                .isEmpty())
                .orElse(true);
    }

    private boolean isListed(InvitationToken.Destination to) {
        return parts.control().roomsOf(parts.self()).stream()
                .anyMatch(listed -> listed.roomId().equals(to.room()));
    }

    private Optional<AwaitedChain> promiseOf(InvitationToken.Destination to) {
        return to.origin()
                .map(origin ->
                        new AwaitedChain(to.room(), to.subject(), origin.head(), origin.inviter(), parts.self()));
    }

    boolean awaitAdmission(InvitationToken token, Duration limit) {
        return token.destination()
                .map(to -> NodePolling.until(limit, () -> isAdmitted(token, to)))
                .orElse(true);
    }

    private boolean isAdmitted(InvitationToken token, InvitationToken.Destination to) {
        if (!isListed(to)) {
            Optional<ProblemException> refusal = refusal(token, to);
            if (refusal.isEmpty()) {
                return false;
            }
            if (!isListed(to)) { // the admission may have come just before the end
                parts.state().memory().leave(to.room());
                parts.chains().awaited().remove(token.id());
                throw refusal.get();
            }
        }
        if (to.origin().isPresent()) {
            Optional<PinnedChain> unused = parts.chains().refresh(to.room());
            inheritSubject(to);
        }
        return true;
    }

    /** Gives a string's room the subject of an older room that is gone. Using an old string again never takes it back. */
    private void inheritSubject(InvitationToken.Destination to) {
        SubjectBindings subjects = parts.chains().subjects();
        List<RoomId> older = subjects.olderRivals(to.subject(), to.room());
        if (!older.isEmpty() && older.stream().allMatch(this::isDeletedRoomOfOthers)) {
            subjects.bind(to.subject(), to.room());
            ClientLog.warn(
                    "{0} now means room {1} of this invitation, and no longer the room of another creator that had this subject",
                    to.subject(), to.room());
        }
    }

    /** Returns whether the node calls a room deleted. That is not enough for a room to which this identity could invite by mistake. */
    private boolean isDeletedRoomOfOthers(RoomId room) {
        try {
            parts.control().room(room);
            return false;
        } catch (ProblemException e) {
            return e.hasCode("room-deleted")
                    && parts.chains()
                            .known(room)
                            .filter(chain -> chain.state().isOwner(parts.self()))
                            .isEmpty();
        }
    }

    /** Returns why the inviter will never admit this identity by a string; empty if it still may. */
    private Optional<ProblemException> refusal(InvitationToken token, InvitationToken.Destination to) {
        if (promiseOf(to)
                .filter(promise ->
                        promise.breach(parts.chains().storedLinks(to.room(), 1)).isEmpty())
                .isPresent()) {
            return Optional.of(new ProblemException(
                    410,
                    "invitation-used",
                    "You have been in " + to.subject() + " since this invitation was made, and are not any more: ask"
                            + " for a new one."));
        }
        if (token.isExpired(parts.clock().instant())) {
            return Optional.of(token.expired());
        }
        try {
            ask(token);
            return Optional.empty();
        } catch (ProblemException e) {
            if (isRefusal(e)) {
                return Optional.of(e);
            }
            throw e;
        }
    }
}

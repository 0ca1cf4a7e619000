package io.unibus.node.control;

import io.unibus.node.audit.AskedChange;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.config.BusAuth;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.Member;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationProof;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.RedeemAnswer;
import io.unibus.protocol.invitation.Redemption;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.Store;
import io.unibus.store.invitation.InvitationRegistry;
import io.unibus.store.invitation.InvitationRejections;
import io.unibus.store.invitation.InvitationRules;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Admits joiners by invitations. Thread-safe.
 *
 * <p>The use is counted first, by compare-and-set, and the user is added or promoted afterwards. So no race admits more
 * than the invitation allows, and a joiner whose node died in between completes its admission by asking again.
 */
public final class InvitationRedeemer {
    /** Limits the unknown invitations and wrong signatures of one address within a minute. */
    static final int MAX_GUESSES = 20;

    private static final int LONGEST_HANDLE = 64;

    private final Store store;
    private final InstantSource clock;
    private final BusAuth mode;
    private final ChangeAudit audit;
    private final Consumer<Set<Endpoint>> hints;
    private final MinuteCounter guesses;

    /** @param hints receives the inviter when a joiner was admitted; must neither block nor throw */
    public InvitationRedeemer(
            Store store,
            InstantSource clock,
            LongSupplier nanoTime,
            BusAuth mode,
            AuditLog auditLog,
            Consumer<Set<Endpoint>> hints) {
        this.store = store;
        this.clock = clock;
        this.mode = mode;
        this.audit = new ChangeAudit(auditLog, nanoTime);
        this.hints = hints;
        this.guesses = new MinuteCounter(nanoTime);
    }

    /** Admits a joiner who proves to have the key of an invitation. A repetition writes nothing. */
    public Outcome<RedeemAnswer> redeem(Joiner joiner, InvitationId id, InvitationProof proof) {
        Redemption use = new Redemption(joiner.endpoint(), proof, clock.instant());
        return findProven(joiner, id, proof).flatMap(invitation -> {
            Optional<User> user = store.findUser(joiner.endpoint());
            if (invitation.isRedeemedBy(joiner.endpoint()) && !isOwedSomething(user, invitation.terms())) {
                return check(invitation, use).map(valid -> answer(user, valid));
            }
            return audit.run(
                    joiner,
                    AskedChange.ofRedemption(invitation.terms(), joiner.endpoint()),
                    () -> check(invitation, use).flatMap(valid -> admit(valid, use)));
        });
    }

    /** Returns the invitation whose key has signed for the joiner. Only failures are limited, never a right proof. */
    private Outcome<RegisteredInvitation> findProven(Joiner joiner, InvitationId id, InvitationProof proof) {
        Predicate<RegisteredInvitation> proven =
                found -> proof.isValid(id, found.terms().room(), joiner.endpoint());
        Optional<RegisteredInvitation> found = store.findInvitation(id).filter(proven);
        if (found.isEmpty()) {
            if (guesses.count(joiner.address()) >= MAX_GUESSES) {
                return Outcome.refused(InvitationRejections.tooManyGuesses());
            }
            found = store.findLatestInvitation(id).filter(proven); // another node may have just registered it
        }
        return found.map(Outcome::done).orElseGet(() -> Outcome.refused(InvitationRejections.unknown()));
    }

    private static boolean isOwedSomething(Optional<User> user, InvitationTerms terms) {
        return user.map(listed -> terms.role() == UserRole.ADMIN && listed.role() != UserRole.ADMIN)
                .orElse(terms.handle().isPresent());
    }

    /** Returns the invitation if it admits the joiner now. Writes nothing, so that a refusal spends no use. */
    private Outcome<RegisteredInvitation> check(RegisteredInvitation invitation, Redemption use) {
        return InvitationRules.redeem(invitation, use).flatMap(counted -> {
            Optional<Rejection> obstacle = obstacle(invitation, use.endpoint());
            if (obstacle.isPresent()) {
                store.confirmWritable(); // the room or the user may be newer than this node's view
                obstacle = obstacle(invitation, use.endpoint());
            }
            return obstacle.map(Outcome::<RegisteredInvitation>refused).orElseGet(() -> Outcome.done(invitation));
        });
    }

    private Optional<Rejection> obstacle(RegisteredInvitation invitation, Endpoint joiner) {
        Optional<User> user = store.findUser(joiner);
        if (user.isPresent() && !user.get().isActive()) {
            return Optional.of(new Rejection.CallerRevoked(joiner));
        }
        if (invitation.terms().isForGuests() && user.isPresent() && !invitation.isRedeemedBy(joiner)) {
            return Optional.of(InvitationRejections.forGuests());
        }
        Optional<String> lapse = invitation.inviter().flatMap(inviter -> lapse(inviter, invitation.terms()));
        if (lapse.isPresent()) {
            return lapse.map(InvitationRejections::voided);
        }
        // A member of the room is refused too, which its client passes over. One who still waits for the inviter learns
        // why.
        boolean asksForNothing = invitation.isRedeemedBy(joiner)
                && invitation.terms().room().isEmpty()
                && !isOwedSomething(user, invitation.terms());
        if (!asksForNothing && new InvitationRegistry(store, clock).hasRevokedJoiner(invitation)) {
            return Optional.of(InvitationRejections.voided("a user who joined by it was revoked"));
        }
        boolean mustBeListed = mode == BusAuth.ENFORCE || invitation.terms().role() == UserRole.ADMIN;
        return user.isEmpty() && invitation.terms().handle().isEmpty() && mustBeListed
                ? Optional.of(InvitationRejections.forUsers(joiner))
                : Optional.empty();
    }

    /** Returns why an inviter could not make an invitation with these terms any more; empty if it could. */
    private Optional<String> lapse(Endpoint inviter, InvitationTerms terms) {
        Optional<User> user = store.findUser(inviter);
        if (!user.map(User::isActive).orElse(mode != BusAuth.ENFORCE)) {
            return Optional.of("its inviter is no longer a user of this bus");
        }
        if (InvitationRules.needsAdmin(terms)
                && user.filter(User::isActiveAdmin).isEmpty()) {
            return Optional.of("its inviter is no longer an admin");
        }
        return terms.room()
                .filter(room -> store.findRoom(room)
                        .flatMap(state -> state.member(inviter))
                        .filter(Member::isOwner)
                        .isEmpty())
                .map(room -> "its room was deleted, or its inviter is no longer an owner of it");
    }

    private Outcome<RedeemAnswer> admit(RegisteredInvitation checked, Redemption use) {
        return store.changeInvitation(
                        checked.id(),
                        found -> found.filter(latest -> isSame(latest, checked))
                                .map(latest -> InvitationRules.redeem(latest, use))
                                .orElseGet(() -> Outcome.refused(InvitationRejections.unknown())))
                .flatMap(counted -> enlist(counted, use.endpoint()).map(user -> {
                    counted.inviter().ifPresent(inviter -> hints.accept(Set.of(inviter)));
                    return answer(user, counted);
                }));
    }

    /** Returns whether an invitation was not removed and registered anew, with the same key, since it was checked. */
    private static boolean isSame(RegisteredInvitation latest, RegisteredInvitation checked) {
        return latest.terms().equals(checked.terms()) && latest.inviter().equals(checked.inviter());
    }

    /** Adds or promotes a joiner whose use is counted, as far as the terms say so, and returns it if it is listed. */
    private Outcome<Optional<User>> enlist(RegisteredInvitation invitation, Endpoint joiner) {
        InvitationTerms terms = invitation.terms();
        int number = invitation.redemptions().stream()
                        .map(Redemption::endpoint)
                        .toList()
                        .indexOf(joiner)
                + 1;
        Optional<User> user = store.findUser(joiner);
        while (user.isEmpty() && terms.handle().isPresent()) { // each round passes a handle that a user has
            Handle handle = numbered(terms.handle().get(), number++);
            if (store.usersNamed(handle).isEmpty()) {
                // Refused when another joiner has taken the handle, or another request has added this one.
                store.addUser(User.active(joiner, handle, terms.role(), clock.instant()));
            }
            user = store.findUser(joiner);
        }
        if (user.isPresent() && !user.get().isActive()) {
            return Outcome.refused(new Rejection.CallerRevoked(joiner));
        }
        return isOwedSomething(user, terms)
                ? store.promoteUser(joiner, clock.instant()).map(Optional::of)
                : Outcome.done(user);
    }

    /** Returns the handle itself for the first joiner, and for later ones with their number, shortened to fit. */
    private static Handle numbered(Handle handle, int number) {
        if (number == 1) {
            return handle;
        }
        String suffix = "-" + number;
        String name = handle.value();
        int kept = Math.min(name.codePointCount(0, name.length()), LONGEST_HANDLE - suffix.length());
        return new Handle(name.substring(0, name.offsetByCodePoints(0, kept)) + suffix);
    }

    private static RedeemAnswer answer(Optional<User> user, RegisteredInvitation invitation) {
        return new RedeemAnswer(user, invitation.terms().expiresAt());
    }
}

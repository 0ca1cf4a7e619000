package io.unibus.store.invitation;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.User;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.Redemption;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.Outcome;
import io.unibus.store.PageRequest;
import io.unibus.store.Rejection;
import io.unibus.store.UserStore;
import io.unibus.store.errors.StoreUnusableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Registers, lists and ends the invitations of a store. Its caller decides who may do so. Thread-safe. */
public final class InvitationRegistry {
    /** The largest number of invitations that are kept for an inviter who is no admin. */
    public static final int MAX_OF_USER = 256;

    /** The time for which an expired invitation is kept, so that joiners are told so and inviters find its uses. */
    public static final Duration KEPT_AFTER_EXPIRY = Duration.ofDays(7);

    /** The number of old invitations that each new one removes, which is more than it adds. */
    private static final int PRUNED_AT_ONCE = 4;

    private static final int PAGE = 1_000;

    private final UserStore store;
    private final InstantSource clock;

    public InvitationRegistry(UserStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    /**
     * Registers an invitation, or returns it if the same inviter has registered the same terms.
     *
     * @param inviter empty for the host of a node
     * @throws MalformedException when its expiry has passed or is too far away
     */
    public Outcome<RegisteredInvitation> register(InvitationTerms terms, Optional<Endpoint> inviter) {
        Instant now = clock.instant();
        RegisteredInvitation created =
                new RegisteredInvitation(terms, inviter, InvitationStatus.ACTIVE, now, List.of());
        Optional<RegisteredInvitation> known = store.findInvitation(terms.id());
        if (known.isPresent()) {
            return requireSame(known.get(), created);
        }
        requireLife(terms, now);
        Optional<Rejection> taken = terms.handle().flatMap(this::takenHandle);
        if (taken.isPresent()) {
            return Outcome.refused(taken.get());
        }
        store.invitationsExpiredBefore(now.minus(KEPT_AFTER_EXPIRY), PRUNED_AT_ONCE).stream()
                .filter(id -> activeGuestsOf(id).isEmpty())
                .forEach(store::removeInvitation);
        if (inviter.isPresent() && !makeSpace(inviter.get(), now)) {
            return Outcome.refused(InvitationRejections.tooMany(MAX_OF_USER));
        }
        return store.changeInvitation(terms.id(), found -> requireSame(found.orElse(created), created));
    }

    private static Outcome<RegisteredInvitation> requireSame(RegisteredInvitation found, RegisteredInvitation wanted) {
        return found.terms().equals(wanted.terms()) && found.inviter().equals(wanted.inviter())
                ? Outcome.done(found)
                : Outcome.refused(InvitationRejections.exists());
    }

    private static void requireLife(InvitationTerms terms, Instant now) {
        if (!terms.expiresAt().isAfter(now) || terms.expiresAt().isAfter(now.plus(InvitationTerms.LONGEST_LIFE))) {
            throw new MalformedException(
                    "invitation",
                    "it must expire within " + InvitationTerms.LONGEST_LIFE.toDays() + " days after "
                            + now.truncatedTo(ChronoUnit.SECONDS) + ", the time at the node, not at "
                            + terms.expiresAt());
        }
    }

    private Optional<Rejection> takenHandle(Handle handle) {
        return store.usersNamed(handle).stream()
                .findFirst()
                .map(holder -> new Rejection.HandleTaken(handle, holder.endpoint()));
    }

    /** Returns whether an inviter may have one more. At the limit, one that is over is removed before its time. */
    private boolean makeSpace(Endpoint inviter, Instant now) {
        if (store.findUser(inviter).filter(User::isActiveAdmin).isPresent()) {
            return true;
        }
        List<RegisteredInvitation> own = store.invitations(Optional.of(inviter), PageRequest.first(2 * MAX_OF_USER));
        List<RegisteredInvitation> over = own.stream()
                .filter(it -> it.status() != InvitationStatus.ACTIVE || it.isExpired(now))
                .sorted(Comparator.comparing(RegisteredInvitation::createdAt))
                .toList();
        if (own.size() - over.size() >= MAX_OF_USER) {
            return false;
        }
        over.stream().limit(Math.max(0, own.size() + 1 - MAX_OF_USER)).forEach(it -> store.removeInvitation(it.id()));
        return true;
    }

    /** Returns an invitation with every use that any node has counted before this call. */
    public Optional<RegisteredInvitation> find(InvitationId id) {
        return store.findLatestInvitation(id).map(this::judged);
    }

    /**
     * Returns a page of invitations, ordered by id.
     *
     * @param inviter empty for those of everybody
     */
    public List<RegisteredInvitation> list(Optional<Endpoint> inviter, PageRequest<InvitationId> page) {
        return store.invitations(inviter, page).stream()
                .map(this::judgedIfReadable)
                .toList();
    }

    /** Returns the invitations of everybody, ordered by id. */
    public List<RegisteredInvitation> all() {
        return readAll(page -> list(Optional.empty(), page));
    }

    private static List<RegisteredInvitation> readAll(
            Function<PageRequest<InvitationId>, List<RegisteredInvitation>> pages) {
        List<RegisteredInvitation> page = pages.apply(PageRequest.first(PAGE));
        List<RegisteredInvitation> all = new ArrayList<>(page);
        while (page.size() == PAGE) {
            page = pages.apply(new PageRequest<>(Optional.of(page.get(PAGE - 1).id()), PAGE));
            all.addAll(page);
        }
        return all;
    }

    /** Returns all guests, also revoked ones while their invitation is kept. It reads every invitation. */
    public static Set<Endpoint> guestsIn(UserStore store) {
        return readAll(page -> store.invitations(Optional.empty(), page)).stream()
                .filter(invitation -> invitation.terms().isForGuests())
                .flatMap(invitation -> invitation.redemptions().stream())
                .map(Redemption::endpoint)
                .collect(Collectors.toSet());
    }

    /** Returns the users that an invitation for guests has created, and that are not revoked. */
    public List<Endpoint> activeGuestsOf(InvitationId id) {
        return store.findInvitation(id).filter(found -> found.terms().isForGuests()).stream()
                .flatMap(found -> found.redemptions().stream())
                .map(Redemption::endpoint)
                .filter(guest -> store.findUser(guest).filter(User::isActive).isPresent())
                .toList();
    }

    /** Returns whether a revoked user has joined by an invitation. Whoever has that user's machine may have its string too. */
    public boolean hasRevokedJoiner(RegisteredInvitation invitation) {
        return invitation.redemptions().stream()
                .flatMap(use -> store.findUser(use.endpoint()).stream())
                .anyMatch(user -> !user.isActive());
    }

    /** Returns an invitation as void if a joiner is revoked, so that inviters of any release stop admitting by it. */
    private RegisteredInvitation judged(RegisteredInvitation stored) {
        return hasRevokedJoiner(stored) ? InvitationRules.end(stored, InvitationStatus.VOID) : stored;
    }

    /** Lets no damaged record of a joiner spoil a list. Nobody is admitted by a list. */
    private RegisteredInvitation judgedIfReadable(RegisteredInvitation stored) {
        try {
            return judged(stored);
        } catch (StoreUnusableException e) {
            return stored;
        }
    }

    /** Ends an invitation for good, as revoked or void. One that has ended is returned unchanged. */
    public Outcome<RegisteredInvitation> end(InvitationId id, InvitationStatus status) {
        return store.changeInvitation(
                id,
                found -> found.map(it -> Outcome.done(InvitationRules.end(it, status)))
                        .orElseGet(() -> Outcome.refused(InvitationRejections.unknown())));
    }
}

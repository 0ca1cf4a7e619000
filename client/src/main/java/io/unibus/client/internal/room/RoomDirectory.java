package io.unibus.client.internal.room;

import io.unibus.client.ClientClosedException;
import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.RoomForkedException;
import io.unibus.client.RoomInvitation;
import io.unibus.client.RoomRef;
import io.unibus.client.StateDirectoryException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.chain.RoomChains;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.GuardedListener;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainRoomId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Keeps a client's rooms in step with those that the node lists: joins new ones, several at once, and ends those that are
 * gone. Accepts invitations automatically if their signer is one of the accepted inviters. It asks about a room only when
 * the list shows a change, and about an invitation only if its signer matters to the program. A room's traffic is received only once the
 * program has the room, from {@link #join} or {@link #onRoom}. Thread-safe.
 */
public final class RoomDirectory {
    /** The time for which a caller waits for rooms that other threads open, each with requests that have their own limit. */
    private static final Duration OPENING_LIMIT = Duration.ofMinutes(2);

    /** The time for which the start waits for invitations, of which strangers can send any number. */
    private static final Duration INVITATIONS_AT_START = Duration.ofSeconds(1);

    /** The time for which the first call of {@link #invitations} waits for them. */
    private static final Duration INVITATIONS_ON_DEMAND = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private final Endpoint self;
    private final RoomOpener opener;
    private final ClientParts client;
    private final boolean opensAll;
    private final RoomTable table = new RoomTable();
    private final Set<Endpoint> inviters = new CopyOnWriteArraySet<>();
    private final RoomListing listing;
    private final SerialTask updating;
    private final InvitationQueue unverified;
    private final RepeatedHints secondLooks;

    /** True once the program has shown that it looks at invitations. */
    private final AtomicBoolean showsInvitations;

    private final AtomicInteger openings = new AtomicInteger();
    private final AtomicBoolean isRetryScheduled = new AtomicBoolean();

    /** The rooms that a thread had claimed while a list came, so that it may have missed a change. */
    private final Set<RoomId> listedMeanwhile = ConcurrentHashMap.newKeySet();

    /** @param opensAll false to open only the rooms that are named with {@link #join} */
    public RoomDirectory(Endpoint self, RoomOpener opener, ClientParts client, boolean opensAll) {
        this.self = self;
        this.opener = opener;
        this.client = client;
        this.opensAll = opensAll;
        this.listing = new RoomListing(client.control(), self);
        this.updating =
                new SerialTask(client.runtime(), ClientRuntime.Work.REQUESTS, this::tryUpdate, client.onFatal());
        this.secondLooks = new RepeatedHints(client.runtime(), RETRY_DELAY, this::requestUpdate);
        this.unverified = new InvitationQueue(client.runtime(), client.onFatal());
        this.showsInvitations = new AtomicBoolean(GuardedListener.handlesInvitations(client.listener()));
    }

    /** Opens the rooms that were joined before, and waits for them. */
    public void start() {
        if (opensAll) {
            update(listing::readAll);
            unverified.awaitEmpty(INVITATIONS_AT_START);
            client.runtime().await(() -> openings.get() == 0 || table.isStopped(), OPENING_LIMIT);
        }
    }

    /** Schedules a comparison with the node's list. Never blocks. */
    void requestUpdate() {
        listing.anyChanged();
        updating.request();
    }

    private void requestUpdate(List<RoomId> rooms) {
        listing.changed(rooms);
        updating.request();
    }

    /** Schedules a look at the rooms that a hint names. Never blocks. */
    void hinted(List<RoomId> rooms) {
        requestUpdate(rooms);
        if (listing.isLong() && !rooms.isEmpty()) {
            secondLooks.add(rooms);
        }
    }

    public void acceptInvitationsFrom(List<Endpoint> endpoints) {
        inviters.addAll(endpoints);
        requestUpdate();
    }

    /** Returns the endpoints whose invitations are accepted. */
    public Set<Endpoint> inviters() {
        return Set.copyOf(inviters);
    }

    /**
     * Uses each room, present and future, and calls a handler once for it. Waits until the present ones are ready, so that the handler
     * misses no message that is sent afterwards. It gives that up with the first room that takes too long.
     */
    public void onRoom(Consumer<JoinedRoom> handler) {
        List<JoinedRoom> unused =
                table.joined().stream().filter(room -> !room.isUsed()).toList();
        forEachRoom(room -> {
            room.use();
            room.runHandler(() -> handler.accept(room));
        });
        for (JoinedRoom room : unused) {
            if (!room.awaitReady()) {
                return;
            }
        }
    }

    /** Calls a handler once for each room, present and future, without using it. */
    public void onJoined(Consumer<RoomRef> handler) {
        forEachRoom(room -> room.runHandler(() -> handler.accept(room.ref())));
    }

    private void forEachRoom(Consumer<JoinedRoom> action) {
        table.addHandler(action).forEach(action);
    }

    /** Returns the verified invitations. The first call waits for those that nothing has needed so far. */
    public List<RoomInvitation> invitations() {
        if (opensAll && !table.isStopped() && !showsInvitations.getAndSet(true)) {
            try {
                update(listing::readAll);
                unverified.awaitEmpty(INVITATIONS_ON_DEMAND);
            } catch (ClientException e) {
                ClientLog.debug("cannot verify the invitations yet: {0}", e.getMessage());
                requestUpdate();
            }
        }
        return table.invitations();
    }

    public List<JoinedRoom> rooms() {
        return table.joined();
    }

    /**
     * Returns a room for use, and joins it if necessary.
     *
     * @throws RoomForkedException when its chain was found to be forked, which is final
     */
    public JoinedRoom join(RoomId id) {
        return claimAndOpen(id, /* needsEntry= */ true);
    }

    /** Joins like {@link #join} a room that a node has just created or listed. If it has a chain, that says all about it. */
    public JoinedRoom joinListed(RoomId id) {
        return claimAndOpen(id, !ChainRoomId.hasForm(id));
    }

    private JoinedRoom claimAndOpen(RoomId id, boolean needsEntry) {
        while (true) {
            BooleanSupplier isFree =
                    () -> table.isStopped() || !(table.entry(id).orElse(null) instanceof RoomTable.Entry.Claimed);
            if (!client.runtime().await(isFree, OPENING_LIMIT)) {
                throw new UnreachableException("room " + id + " is still being verified: try again");
            }
            Optional<RoomTable.Entry> entry = table.entry(id);
            if (entry.orElse(null) instanceof RoomTable.Entry.Joined joined) {
                if (joined.room().closeReason().orElse(null) instanceof RoomForkedException fork) {
                    throw fork;
                }
                if (!joined.room().isClosed()) {
                    joined.room().use();
                    return joined.room();
                }
            }
            if (table.isStopped()) {
                throw new ClientClosedException("the client was closed");
            }
            Optional<RoomTable.Claim> claim = table.claim(id, entry);
            if (claim.isPresent()) {
                return open(claim.get(), needsEntry);
            }
        }
    }

    private MemberRoom entryOf(RoomId id) {
        return listing.find(id)
                .or(() -> refusalOf(id).isEmpty() ? listing.find(id) : Optional.empty())
                .orElseThrow(() -> new ProblemException(
                        404, "room-not-found", "Room " + id + " does not exist, or you are not a member of it."));
    }

    private JoinedRoom open(RoomTable.Claim claim, boolean needsEntry) {
        RoomId id = claim.room();
        JoinedRoom room;
        try {
            Optional<MemberRoom> listed = needsEntry ? Optional.of(entryOf(id)) : Optional.empty();
            client.memory().join(id);
            room = opener.open(listed.map(entry -> opener.verify(entry, claim.offer()))
                    .orElseGet(() -> opener.verifyChain(id, claim.offer())));
        } catch (RuntimeException | Error e) {
            release(claim, claim.before());
            throw e;
        }
        room.use();
        begin(claim, room);
        return room;
    }

    private void begin(RoomTable.Claim claim, JoinedRoom room) {
        table.join(claim, room)
                .ifPresentOrElse(
                        handlers -> {
                            handlers.forEach(handler -> handler.accept(room));
                            room.start();
                        },
                        () -> room.close(new ClientClosedException("the client was closed")));
        released(claim);
    }

    private void release(RoomTable.Claim claim, Optional<RoomTable.Entry> result) {
        table.release(claim, result);
        released(claim);
    }

    private void released(RoomTable.Claim claim) {
        client.runtime().signal();
        if (listedMeanwhile.remove(claim.room())) {
            requestUpdate(List.of(claim.room()));
        }
    }

    private void tryUpdate() {
        try {
            update(listing::readChanged);
        } catch (ClientException e) {
            listing.anyChanged();
            if (ClientFailures.isTransient(e)) {
                throw e;
            }
            ClientLog.debug("cannot refresh the rooms yet: {0}", e.getMessage());
        }
    }

    private void update(Supplier<RoomListing.Part> reading) {
        long time = table.time();
        RoomListing.Part part = reading.get();
        List<MemberRoom> listed = part.entries();
        Set<RoomId> ids = listed.stream().map(MemberRoom::roomId).collect(Collectors.toSet());
        endUnlisted(part.covers().and(room -> !ids.contains(room)), time);
        Set<RoomId> joined = opensAll && !listed.isEmpty() ? client.memory().joined() : Set.of();
        List<MemberRoom> invited = new ArrayList<>();
        for (MemberRoom room : listed) {
            listedMeanwhile.add(room.roomId()); // first, or the claim could end between the look and this note
            Optional<RoomTable.Entry> entry = table.entry(room.roomId());
            if (entry.orElse(null) instanceof RoomTable.Entry.Claimed) {
                continue;
            }
            listedMeanwhile.remove(room.roomId());
            boolean wasJoined = joined.contains(room.roomId()) || entry.orElse(null) instanceof RoomTable.Entry.Joined;
            if (entry.orElse(null) instanceof RoomTable.Entry.Joined open
                    && !open.room().isClosed()) {
                open.room().listedAs(room);
            } else if (isWorthALook(entry, room, wasJoined, time)) {
                if (wasJoined) {
                    table.claim(room.roomId(), entry).ifPresent(claim -> openSoon(claim, room, claim.offer()));
                } else {
                    invited.add(room);
                }
            }
        }
        Map<Boolean, List<MemberRoom>> byNeed =
                invited.stream().collect(Collectors.partitioningBy(this::needsVerification));
        unverified.skip(part.covers(), byNeed.getOrDefault(false, List.of()));
        unverified.replace(part.covers(), byNeed.getOrDefault(true, List.of()), room -> verifyInvitation(room, time));
    }

    /** Ends the rooms that a list lacks. A joined room stays until a node refuses it, since the list can be of a node that lags. */
    private void endUnlisted(Predicate<RoomId> isUnlisted, long listedAt) {
        Set<RoomId> stillShown = new HashSet<>();
        for (RoomId id : table.joinedBy(isUnlisted, listedAt)) {
            refusalOf(id)
                    .ifPresentOrElse(
                            reason -> table.remove(id::equals, listedAt).forEach(room -> ended(room, reason)),
                            () -> stillShown.add(id));
        }
        Predicate<RoomId> isGone = isUnlisted.and(id -> !stillShown.contains(id));
        table.remove(isGone, listedAt).forEach(this::ended);
        table.known().stream().filter(isGone).forEach(this::updateOnceReleased);
        if (!stillShown.isEmpty()) {
            secondLooks.add(List.copyOf(stillShown));
        }
    }

    /** Returns whether an invitation costs no request, or its signer matters. As an owner, this identity may have created the room. */
    private boolean needsVerification(MemberRoom listed) {
        return !RoomOpener.isListedWithChain(listed)
                || showsInvitations.get()
                || !inviters.isEmpty()
                || listed.role() == MemberRole.OWNER;
    }

    /** Schedules another update for a room that is claimed or newer than the list, which therefore could not end it. */
    private void updateOnceReleased(RoomId room) {
        listedMeanwhile.add(room);
        if (!(table.entry(room).orElse(null) instanceof RoomTable.Entry.Claimed) && listedMeanwhile.remove(room)) {
            requestUpdate(List.of(room));
        }
    }

    private boolean isWorthALook(Optional<RoomTable.Entry> known, MemberRoom listed, boolean wasJoined, long listedAt) {
        if (known.isEmpty()) {
            return opensAll;
        }
        RoomTable.Entry entry = known.get();
        if (entry instanceof RoomTable.Entry.Left left) {
            return opensAll && left.since() <= listedAt;
        }
        if (entry instanceof RoomTable.Entry.Joined closed) {
            return closed.room()
                    .closeReason()
                    .filter(ClientFailures::isOfCircumstances)
                    .isPresent();
        }
        if (entry instanceof RoomTable.Entry.Invited invited) {
            MemberRoom before = invited.offer().listed();
            boolean hasNews = showsInvitations.get()
                    ? !before.equals(listed)
                    : !before.joinedAt().equals(listed.joinedAt());
            return wasJoined || hasNews || isAccepted(invited.offer().invitation());
        }
        return entry instanceof RoomTable.Entry.NotAdopted waiting
                && !waiting.listed().equals(listed);
    }

    private boolean isAccepted(RoomInvitation invitation) {
        return invitation
                .author()
                .filter(author -> author.equals(self) || inviters.contains(author))
                .isPresent();
    }

    /** Joins a room if its inviter is accepted, and reports the invitation otherwise. */
    private void verifyInvitation(MemberRoom listed, long listedAt) {
        Optional<RoomTable.Entry> entry = table.entry(listed.roomId());
        if (table.isStopped() || !isWorthALook(entry, listed, false, listedAt)) {
            return;
        }
        table.claim(listed.roomId(), entry).ifPresent(claim -> {
            RoomOpener.Offer offer;
            try {
                offer = opener.verifyOffer(listed, claim.offer());
            } catch (ClientException e) {
                refused(claim, listed, e);
                return;
            }
            if (isAccepted(offer.invitation())) {
                openSoon(claim, listed, Optional.of(offer));
                return;
            }
            release(claim, Optional.of(new RoomTable.Entry.Invited(offer)));
            if (claim.offer().isEmpty()) {
                client.listener().onInvitation(offer.invitation());
            }
        });
    }

    /** Joins a room in the background. */
    private void openSoon(RoomTable.Claim claim, MemberRoom listed, Optional<RoomOpener.Offer> offer) {
        openings.incrementAndGet();
        client.runtime().executor(ClientRuntime.Work.REQUESTS).execute(() -> {
            try {
                Optional<RoomOpener.VerifiedRoom> unchanged =
                        offer.isEmpty() ? opener.findUnchanged(listed) : Optional.empty();
                RoomOpener.VerifiedRoom verified = unchanged.orElseGet(() -> opener.verify(listed, offer));
                if (offer.isPresent()) {
                    client.memory().join(listed.roomId());
                }
                begin(claim, opener.open(verified));
            } catch (ClientException e) {
                refused(claim, listed, e);
            } catch (RuntimeException | Error e) {
                client.onFatal().accept(e);
            } finally {
                openings.decrementAndGet();
                client.runtime().signal();
            }
        });
    }

    private void refused(RoomTable.Claim claim, MemberRoom listed, ClientException reason) {
        if (RoomChains.isNotAdopted(reason)) {
            release(claim, Optional.of(new RoomTable.Entry.NotAdopted(listed)));
            if (!(claim.before().orElse(null) instanceof RoomTable.Entry.NotAdopted)) {
                client.listener().onRoomBroken(listed.roomId(), reason);
            }
        } else if (ClientFailures.isOfCircumstances(reason)) {
            release(claim, claim.before());
            ClientFailures.logUnchecked(listed.roomId(), reason);
            if (ClientFailures.isTransient(reason) && isRetryScheduled.compareAndSet(false, true)) {
                client.runtime().schedule(RETRY_DELAY, () -> {
                    isRetryScheduled.set(false);
                    requestUpdate();
                });
            }
        } else {
            release(claim, Optional.of(new RoomTable.Entry.Broken()));
            client.listener().onRoomBroken(listed.roomId(), reason);
        }
    }

    /** Ends a room that this identity has left. */
    public void end(RoomId id) {
        client.memory().leave(id);
        table.leave(id).forEach(this::ended);
    }

    private void ended(JoinedRoom room) {
        ended(room, reasonOfEnd(room.ref().roomId()));
    }

    private void ended(JoinedRoom room, String reason) {
        RoomId id = room.ref().roomId();
        room.close(new ClientClosedException(reason));
        try {
            client.memory().leave(id);
        } catch (StateDirectoryException e) { // as on a full disk; the other rooms must end all the same
            if (!Thread.currentThread().isInterrupted()) { // or the client closes, and the next one finds the end
                ClientLog.warn("the end of room {0} is not stored: {1}", id, e.getMessage());
            }
        }
        client.members().chains().unload(id);
        client.listener().onRoomLeft(id);
    }

    private String reasonOfEnd(RoomId room) {
        try {
            return refusalOf(room).orElseGet(() -> noMemberOf(room));
        } catch (ClientException e) {
            ClientLog.debug("cannot find out why room {0} is gone: {1}", room, e.getMessage());
            return noMemberOf(room);
        }
    }

    /** Returns why a node refuses a room; empty if it shows the room. The node brings its view up to date before it refuses. */
    private Optional<String> refusalOf(RoomId room) {
        try {
            client.control().room(room);
            return Optional.empty();
        } catch (ProblemException e) {
            return switch (e.code()) {
                case "room-deleted" -> Optional.of(e.detail());
                case "room-not-found" -> Optional.of(noMemberOf(room));
                default -> throw e;
            };
        }
    }

    private static String noMemberOf(RoomId room) {
        return "you are not a member of room " + room + " any more";
    }

    /** Joins no further room and calls no further handler. Returns the rooms, which can still send. */
    public List<JoinedRoom> stop() {
        List<JoinedRoom> rooms = table.stop();
        rooms.forEach(room -> room.messages().dispatcher().stop());
        client.runtime().signal();
        return rooms;
    }
}

package io.unibus.client.internal.chain;

import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.RoomForgedException;
import io.unibus.client.RoomForkedException;
import io.unibus.client.RoomRolledBackException;
import io.unibus.client.StateDirectoryException;
import io.unibus.client.internal.http.ControlPlane;
import io.unibus.client.internal.http.NotFoundAsEmpty;
import io.unibus.client.internal.state.ChainPins;
import io.unibus.client.internal.state.ClientState;
import io.unibus.client.internal.state.DeletedRooms;
import io.unibus.client.internal.state.LostRemovals;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.client.internal.state.TransientRoomMemory;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.ChainRoomId;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.protocol.chain.RoomLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The verified chains of one identity's rooms. Verifies the new links that a node shows, and stores them. Thread-safe
 * without a lock: threads and processes may verify the same links at once, and the pins store each of them once.
 */
public final class RoomChains {
    /**
     * The number of comparisons between chain and member list before the node is blamed. The first list may come from
     * another node than the links, which is behind until it is asked for a link that it lacks.
     */
    private static final int MAX_COMPARISONS = 2;

    /** The code with which a node refuses a change that lacks its link. */
    private static final String NOT_ADOPTED = "link-does-not-match";

    private final ControlPlane client;
    private final ChainPins pins;
    private final AwaitedChains awaited;
    private final DeletedRooms deleted;
    private final SubjectBindings subjects;

    public RoomChains(ControlPlane client, ChainPins pins) {
        this(client, new ClientState(pins, new TransientRoomMemory(), () -> {}));
    }

    public RoomChains(ControlPlane client, ClientState state) {
        this.client = client;
        this.pins = state.pins();
        this.awaited = new AwaitedChains(state.awaited());
        this.deleted = new DeletedRooms(state);
        this.subjects = new SubjectBindings(pins, deleted, state.replaced());
    }

    public SubjectBindings subjects() {
        return subjects;
    }

    public DeletedRooms deleted() {
        return deleted;
    }

    /** Drops what is only cached of the chain of a room that has ended. */
    public void unload(RoomId room) {
        pins.unload(room);
    }

    public AwaitedChains awaited() {
        return awaited;
    }

    /** Returns whether a room must have a chain, whatever a node says: one was verified, or an invitation string names one. */
    public boolean isKnownOrAwaited(RoomId room) {
        return known(room).isPresent() || !awaited.of(room).isEmpty() || deleted.hasTombstone(room);
    }

    /** Stores the chain of a room for which a string was used, if it is the one that the string promises. */
    private void requireAwaited(RoomId room) {
        List<AwaitedChain> promises = awaited.of(room);
        if (promises.isEmpty()) {
            return;
        }
        List<RoomLink> links = new ArrayList<>();
        PinnedChain chain = readWhole(room, links);
        AwaitedChain kept = promises.stream()
                .filter(promise -> promise.breach(links).isEmpty())
                .findFirst()
                .orElseThrow(() -> new RoomForgedException(
                        room, promises.get(0).breach(links).orElseThrow()));
        pins.append(links, chain);
        awaited.settle(kept);
    }

    /** Returns the verified chain without asking the node. */
    public Optional<PinnedChain> known(RoomId room) {
        return pins.find(room);
    }

    /**
     * Verifies the new links of a room's chain, and stores them page by page: links that were verified before a failure
     * are kept.
     *
     * @return empty for a room without a chain: one without encryption, or one that no owner has adopted yet
     * @throws RoomRolledBackException when links that were verified before are missing
     * @throws RoomForkedException when another chain was signed
     * @throws RoomForgedException when a link was signed by somebody who was not allowed to
     */
    public Optional<PinnedChain> refresh(RoomId room) {
        requireAwaited(room);
        return read(room, pins.find(room), pins::append);
    }

    /**
     * Verifies the chain of a room as {@link #refresh} does, but stores nothing unless a string was used for it.
     *
     * @param before an earlier preview, which the chain must continue
     */
    public Optional<ChainPreview> preview(RoomId room, Endpoint self, Optional<ChainPreview> before) {
        requireAwaited(room);
        Optional<ChainPreview> known = before.or(() ->
                pins.find(room).map(chain -> new ChainPreview(chain, lastInviter(pins.links(room, 1), self))));
        List<Endpoint> inviters = new ArrayList<>();
        known.flatMap(ChainPreview::inviter).ifPresent(inviters::add);
        return read(
                        room,
                        known.map(ChainPreview::chain),
                        (links, after) -> lastInviter(links, self).ifPresent(inviters::add))
                .map(chain -> new ChainPreview(chain, inviters.stream().reduce((earlier, later) -> later)));
    }

    private static Optional<Endpoint> lastInviter(List<RoomLink> links, Endpoint invited) {
        return links.stream()
                .map(RoomLink::content)
                .filter(link -> link.actions().stream()
                        .anyMatch(action -> action instanceof LinkAction.Add
                                && action.endpoint().equals(invited)))
                .map(LinkContent::author)
                .reduce((earlier, later) -> later);
    }

    /**
     * Requires that the stored chain of a room continues a preview, so that the room which is joined is the one that was offered.
     *
     * @throws RoomForgedException when it does not
     */
    public void requireContinued(ChainPreview preview) {
        RoomId room = preview.chain().room();
        ChainHead head = preview.chain().head();
        if (pins.links(room, head.number()).stream()
                .limit(1)
                .map(RoomLink::place)
                .noneMatch(head::equals)) {
            throw new RoomForgedException(room, "its chain of members is not the one that came with the invitation.");
        }
    }

    private Optional<PinnedChain> read(
            RoomId room, Optional<PinnedChain> known, BiConsumer<List<RoomLink>, PinnedChain> store) {
        if (known.isEmpty()) {
            requireNoTombstone(room);
        }
        Optional<PinnedChain> chain = new ChainReader(client, room, store, ChainReader.MAX_BYTES).read(known);
        if (chain.isEmpty() && ChainRoomId.hasForm(room)) {
            throw new RoomForgedException(room, "it has no chain of members, although its id was derived from one.");
        }
        return chain;
    }

    /** Refuses a room whose chain was freed, with which no chain of a node can be compared any more. */
    private void requireNoTombstone(RoomId room) {
        if (deleted.hasTombstone(room)) {
            throw new ProblemException(
                    404,
                    "room-deleted",
                    "You have deleted room " + room + ". If a backup has brought it back, remove its line from "
                            + deleted.placeOf(room) + ", and check its members with `unibus room verify`.");
        }
    }

    /** Returns the refusal to use an encrypted room for which {@link #refresh} has found no chain. */
    public static ProblemException notAdopted(RoomId room) {
        return new ProblemException(
                422,
                NOT_ADOPTED,
                "Room " + room + " has no signed chain of members yet, like all rooms that version 0.0 has stored: an"
                        + " owner adds one with `unibus room adopt " + room + "`.");
    }

    /** Returns the refusal to limit the members of a room without encryption. */
    public static ProblemException withoutRights() {
        return new ProblemException(
                409,
                "room-not-encrypted",
                "Nothing is signed in a room without encryption, so its members cannot be limited. Use an encrypted room.");
    }

    /** Returns whether a failure to verify a room is that of {@link #notAdopted}. */
    public static boolean isNotAdopted(ClientException failure) {
        return failure instanceof ProblemException problem && problem.hasCode(NOT_ADOPTED);
    }

    /** Stores a link that this client has signed and the node has accepted. */
    public void accept(ChainState after) {
        List<RoomLink> added = List.of(after.link());
        Optional<PinnedChain> before = pins.find(after.room());
        if (before.isEmpty()) {
            pins.append(added, PinnedChain.of(added, after));
        } else if (after.link().content().previous().equals(before.get().head().hash())) {
            pins.append(added, before.get().followedBy(added, after));
        }
    }

    /**
     * Verifies the new links of a room's chain, and that the node lists exactly the members of the chain. The list is
     * requested after the links, so it may also show what later links have changed.
     *
     * @throws RoomForgedException when the node lists too many or too few; the message names them
     */
    public Optional<ConfirmedChain> confirm(RoomId room) {
        Optional<PinnedChain> chain = refresh(room);
        for (int comparisons = 1; chain.isPresent(); comparisons++) {
            List<Member> listed = client.members(room);
            MemberComparison comparison = new MemberComparison(chain.get().state(), listed);
            if (comparison.difference().isEmpty()) {
                return Optional.of(ConfirmedChain.of(chain.get(), listed));
            }
            chain = read(room, chain, (links, after) -> {
                pins.append(links, after);
                comparison.explainBy(links);
            });
            Optional<String> difference = comparison.difference();
            if (difference.isEmpty()) {
                return chain.map(later -> ConfirmedChain.of(later, listed));
            }
            if (comparisons == MAX_COMPARISONS) {
                throw new RoomForgedException(room, difference.get());
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether a link exists. A node that does not know it yet reads the latest state from a quorum, so the next {@link #refresh}
     * shows it too.
     */
    boolean existsForQuorum(RoomId room, long number) {
        return !client.links(room, number).links().isEmpty();
    }

    /** Returns whether the node has accepted a link. */
    public boolean isAccepted(RoomLink link) {
        RoomId room = link.content().room();
        return NotFoundAsEmpty.of(() -> client.links(room, link.number()))
                .flatMap(there -> there.links().stream().findFirst())
                .filter(link.encoded()::equals)
                .isPresent();
    }

    /**
     * Reads and verifies a room's whole chain as the node shows it, regardless of what was verified before. Stores
     * nothing.
     */
    public PinnedChain readWhole(RoomId room, List<RoomLink> into) {
        requireNoTombstone(room);
        return new ChainReader(client, room, (links, chain) -> into.addAll(links), ChainReader.MAX_BYTES)
                .read(Optional.empty())
                .orElseThrow(() -> new RoomForgedException(room, "it has no chain of members."));
    }

    public void replace(List<RoomLink> links, PinnedChain chain) {
        pins.replace(links, chain);
    }

    /** Returns the removals that rollbacks of a room have lost, without those that a rekey has made good since. */
    public LostRemovals lostRemovals(PinnedChain chain) {
        LostRemovals lost = pins.lostRemovals(chain.room());
        if (lost.members().isEmpty()) {
            return lost;
        }
        List<RoomLink> since = pins.links(chain.room(), lost.lastCommonLink() + 1);
        return new LostRemovals(
                RollbackRules.notShutOut(lost.members(), chain, since), lost.lastCommonLink(), lost.limits());
    }

    /** Returns a table with the limits that a rollback has lost, except for members who have joined since. */
    public RightsTable withLostLimits(RoomId room, RightsTable table, LostRemovals lost) {
        if (lost.limits().isEmpty()) {
            return table;
        }
        RightsTable narrowed = RollbackRules.narrowed(table, lost.limits().get());
        for (RoomLink link : pins.links(room, lost.lastCommonLink() + 1)) {
            for (LinkAction action : link.content().actions()) {
                MemberRights own = table.entries().get(action.endpoint());
                narrowed = own == null ? narrowed : narrowed.with(action.endpoint(), own);
            }
        }
        return narrowed;
    }

    /** Notes that a rekey has repeated the limits that a rollback had lost. */
    public void forgetLostLimits(RoomId room) {
        LostRemovals lost = pins.lostRemovals(room);
        if (lost.limits().isPresent()) {
            pins.saveLostRemovals(room, new LostRemovals(lost.members(), lost.lastCommonLink()));
        }
    }

    public void saveLostRemovals(RoomId room, LostRemovals lost) {
        pins.saveLostRemovals(room, lost);
    }

    /**
     * Returns all verified chains without asking the node.
     *
     * @throws StateDirectoryException when one is damaged, since a change of all rooms must not leave it out
     */
    public List<PinnedChain> allKnown() {
        return pins.rooms().stream().flatMap(room -> known(room).stream()).toList();
    }

    /** Returns the stored links from a number on. */
    public List<RoomLink> storedLinks(RoomId room, long from) {
        return pins.links(room, from);
    }
}

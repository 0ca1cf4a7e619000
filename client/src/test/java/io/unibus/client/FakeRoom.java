package io.unibus.client;

import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomLinks;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.ChainRoomId;
import io.unibus.protocol.chain.ChainRules;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.CreationNonce;
import io.unibus.protocol.chain.LinkDraft;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RoomLink;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A room of {@link FakeNode}, with its chain when it is encrypted. Simulates changes by other owners' clients and, on
 * request, a node that lies. Thread-safe, so that tests can inspect and change it during requests.
 */
public final class FakeRoom {
    private static final Instant TIME = Instant.parse("2026-11-21T08:50:00Z");

    public final RoomId id;
    final Subject subject;
    private RoomPolicy policy;
    private final Endpoint owner;
    private final Map<Endpoint, Member> members = new TreeMap<>();
    private final Map<Epoch, Map<Endpoint, SealedKey>> keys = new TreeMap<>();
    private final List<RoomLink> links = new ArrayList<>();
    private Optional<ChainState> chain = Optional.empty();
    private Epoch epoch = Epoch.FIRST;
    private boolean rekeyRequired;
    private int pageSize = RoomLinks.MOST;
    private UnaryOperator<Room> shownView = UnaryOperator.identity();
    private UnaryOperator<List<Member>> shownMembers = UnaryOperator.identity();
    private LongFunction<RoomLinks> shownLinks = from -> page(encoded(), from);

    private FakeRoom(RoomId id, Subject subject, RoomPolicy policy, Endpoint owner) {
        this.id = id;
        this.subject = subject;
        this.policy = policy;
        this.owner = owner;
    }

    static FakeRoom unencrypted(CreateRoomRequest request, Endpoint owner) {
        RoomId id = request.roomId().orElseThrow();
        FakeRoom room = new FakeRoom(id, request.subject().orElse(Subject.defaultFor(id)), request.policy(), owner);
        room.put(owner, MemberRole.OWNER);
        return room;
    }

    /** Returns a room that begins with a verified link. */
    static FakeRoom encrypted(ChainState first, Map<Endpoint, SealedKey> keys) {
        FakeRoom room = new FakeRoom(
                first.room(),
                first.subject(),
                first.policy(),
                first.link().content().author());
        room.add(first, keys);
        return room;
    }

    /** Returns a new encrypted room of an owner. */
    public static FakeRoom madeBy(Identity owner, SeededRandom random) {
        return madeBy(owner, RoomPolicy.DEFAULT, random);
    }

    /** Returns a new room of an owner. */
    static FakeRoom madeBy(Identity owner, RoomPolicy policy, SeededRandom random) {
        if (!policy.encrypted()) {
            Optional<RoomId> id = Optional.of(RoomId.generate(TIME, random));
            return unencrypted(new CreateRoomRequest(id, Optional.empty(), policy, Map.of()), owner.endpoint());
        }
        CreationNonce nonce = CreationNonce.random(random);
        RoomId id = ChainRoomId.derive(owner.endpoint(), nonce);
        RoomSecret secret = RoomSecret.generate(random);
        Map<Endpoint, SealedKey> keys =
                Map.of(owner.endpoint(), secret.seal(id, Epoch.FIRST, owner.endpoint(), owner.endpoint()));
        LinkDraft draft = LinkDraft.create(owner.endpoint(), nonce, policy, Subject.defaultFor(id), secret.bytes())
                .add(owner.endpoint(), MemberRole.OWNER)
                .keys(keys);
        return encrypted(accepted(draft.sign(TIME, owner::sign)), keys);
    }

    /**
     * Returns an encrypted room of an earlier version: with members but no chain, in an epoch whose key all of them
     * have.
     */
    static FakeRoom ofEarlierBuild(RoomId id, Epoch epoch, RoomSecret secret, Endpoint owner, Endpoint... others) {
        FakeRoom room = new FakeRoom(id, Subject.defaultFor(id), RoomPolicy.DEFAULT, owner);
        room.put(owner, MemberRole.OWNER);
        List.of(others).forEach(other -> room.put(other, MemberRole.MEMBER));
        room.epoch = epoch;
        room.keys.put(epoch, room.sealed(secret, epoch, owner, room.members.keySet()));
        return room;
    }

    synchronized Room view() {
        return new Room(id, subject, epoch, policy, owner, rekeyRequired, TIME, TIME);
    }

    public synchronized Epoch epoch() {
        return epoch;
    }

    synchronized List<Member> members() {
        return List.copyOf(members.values());
    }

    public synchronized Optional<Member> member(Endpoint endpoint) {
        return Optional.ofNullable(members.get(endpoint));
    }

    public synchronized Optional<SealedKey> key(Epoch of, Endpoint endpoint) {
        return Optional.ofNullable(keys.getOrDefault(of, Map.of()).get(endpoint));
    }

    public synchronized Optional<ChainState> chain() {
        return chain;
    }

    public synchronized Optional<ChainHead> head() {
        return chain.map(ChainState::head);
    }

    public synchronized List<RoomLink> links() {
        return List.copyOf(links);
    }

    /** Returns the link with a number. */
    synchronized RoomLink link(int number) {
        return links.get(number - 1);
    }

    synchronized void put(Endpoint endpoint, MemberRole role) {
        members.put(endpoint, new Member(endpoint, role, TIME));
    }

    /** Lists a member as revoked from now on. */
    synchronized void revoke(Endpoint endpoint) {
        members.computeIfPresent(endpoint, (key, member) -> new Member(key, member.role(), member.joinedAt(), true));
    }

    synchronized void leave(Endpoint endpoint) {
        members.remove(endpoint);
        rekeyRequired = policy.encrypted();
    }

    /** Decides about a link like a node. */
    synchronized LinkOutcome decide(RoomLink link) {
        return chain.map(before -> ChainRules.next(before, link)).orElseGet(() -> ChainRules.adopt(link));
    }

    /** Adds a link that was verified to follow, with its sealed keys. */
    synchronized void add(ChainState after, Map<Endpoint, SealedKey> sealed) {
        links.add(after.link());
        chain = Optional.of(after);
        epoch = after.epoch();
        policy = after.policy();
        keys.computeIfAbsent(epoch, begun -> new TreeMap<>()).putAll(sealed);
        members.keySet().retainAll(after.members().keySet());
        after.members().values().stream()
                .filter(member -> !members.containsKey(member.endpoint()))
                .forEach(member -> put(member.endpoint(), member.role()));
        rekeyRequired = after.rekeyRequired();
    }

    /** Adds a member, signed by an owner. */
    public synchronized void joinBy(Identity author, Endpoint endpoint, MemberRole role) {
        RoomSecret secret = secretOf(author);
        Map<Endpoint, SealedKey> sealed = sealed(secret, epoch, author.endpoint(), Set.of(endpoint));
        sign(author, follow(author).add(endpoint, role).keys(sealed), sealed);
    }

    /** Removes a member without a rekey, signed by an owner. */
    synchronized void removeBy(Identity author, Endpoint gone) {
        sign(author, follow(author).remove(gone), Map.of());
    }

    /** Removes a member who leaves. */
    synchronized void leaveBy(Identity member) {
        removeBy(member, member.endpoint());
    }

    /** Gives all members a new secret except those who are {@code gone}, who are removed; signed by an owner. */
    public synchronized RoomSecret rekeyBy(Identity author, SeededRandom random, Endpoint... gone) {
        return rekeyBy(author, random, UnaryOperator.identity(), gone);
    }

    /** Adds bytes to the size of a queue, signed by an owner. */
    synchronized void growBy(Identity author, SeededRandom random, long bytes) {
        HistoryPolicy before = policy.history().orElseThrow();
        rekeyBy(author, random, draft -> draft.limits(new HistoryPolicy(before.maxAge(), before.maxBytes() + bytes)));
    }

    private RoomSecret rekeyBy(
            Identity author, SeededRandom random, UnaryOperator<LinkDraft> change, Endpoint... gone) {
        RoomSecret secret = RoomSecret.generate(random);
        Set<Endpoint> remaining = members.keySet().stream()
                .filter(member -> !List.of(gone).contains(member))
                .collect(Collectors.toSet());
        LinkDraft draft = policy.isQueue()
                ? follow(author).rekeyQueue(secret.bytes(), secretOf(author).bytes())
                : follow(author).rekey(secret.bytes());
        List.of(gone).forEach(draft::remove);
        Map<Endpoint, SealedKey> sealed = sealed(secret, epoch.next(), author.endpoint(), remaining);
        sign(author, change.apply(draft).keys(sealed), sealed);
        return secret;
    }

    /** Truncates the chain to this many links, like a node that was restored from a backup. */
    public synchronized void rollBack(int number) {
        ChainState state = accepted(ChainRules.create(link(1)));
        for (RoomLink link : links.subList(1, number)) {
            state = accepted(ChainRules.next(state, link));
        }
        List<RoomLink> kept = List.copyOf(links.subList(0, number - 1));
        links.clear();
        links.addAll(kept);
        epoch = state.epoch();
        keys.keySet().removeIf(of -> of.compareTo(epoch) > 0);
        add(state, Map.of());
    }

    /** Replaces a sealed key by one that no owner has signed. */
    synchronized void swapKey(Epoch of, Endpoint endpoint, SealedKey swapped) {
        keys.computeIfAbsent(of, forged -> new TreeMap<>()).put(endpoint, swapped);
    }

    /** Limits the number of links on a page from now on. */
    synchronized void pageOf(int size) {
        pageSize = size;
    }

    synchronized void showView(UnaryOperator<Room> lie) {
        shownView = lie;
    }

    synchronized void showMembers(UnaryOperator<List<Member>> lie) {
        shownMembers = lie;
    }

    /** Shows these links as the chain from now on, in pages. */
    public synchronized void showLinks(Collection<EncodedLink> lie) {
        List<EncodedLink> shown = List.copyOf(lie);
        shownLinks = from -> page(shown, from);
    }

    /** Answers requests for links with these pages from now on, by the number of the first link. */
    synchronized void showPages(LongFunction<RoomLinks> lie) {
        shownLinks = lie;
    }

    synchronized Room shownView() {
        return shownView.apply(view());
    }

    synchronized List<Member> shownMembers() {
        return shownMembers.apply(members());
    }

    synchronized RoomLinks shownLinks(long from) {
        return shownLinks.apply(from);
    }

    synchronized List<EncodedLink> encoded() {
        return links.stream().map(RoomLink::encoded).toList();
    }

    /** Returns the answer of a node that has these links. */
    synchronized RoomLinks page(List<EncodedLink> all, long from) {
        int begin = (int) Math.min(from - 1, all.size());
        int end = Math.min(begin + pageSize, all.size());
        return new RoomLinks(all.subList(begin, end), end < all.size());
    }

    private RoomSecret secretOf(Identity member) {
        return RoomSecret.open(key(epoch, member.endpoint()).orElseThrow(), id, epoch, member);
    }

    private LinkDraft follow(Identity author) {
        return LinkDraft.follow(chain.orElseThrow(), author.endpoint());
    }

    private void sign(Identity author, LinkDraft draft, Map<Endpoint, SealedKey> sealed) {
        add(accepted(draft.sign(TIME, author::sign)), sealed);
    }

    private static ChainState accepted(LinkOutcome outcome) {
        if (outcome instanceof LinkOutcome.Accepted accepted) {
            return accepted.state();
        }
        throw new AssertionError("not accepted: " + outcome);
    }

    private Map<Endpoint, SealedKey> sealed(RoomSecret secret, Epoch of, Endpoint author, Set<Endpoint> recipients) {
        Map<Endpoint, SealedKey> sealed = new TreeMap<>();
        recipients.forEach(recipient -> sealed.put(recipient, secret.seal(id, of, author, recipient)));
        return sealed;
    }
}

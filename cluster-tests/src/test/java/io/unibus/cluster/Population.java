package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotCursor;
import io.unibus.store.snapshot.SnapshotFile;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.snapshot.SnapshotSection;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Users and rooms that a store gets before the clients of a test come. One identity owns all rooms, and each room has
 * some of the users as members, with their sealed keys. Every other room has a chain; the rest are as 0.0 made them.
 */
public final class Population implements SnapshotSource {
    private static final int MEMBERS = 4;
    /**
     * The number of records of two users and two rooms: each member has a membership and a sealed key, and in one of
     * the rooms a link.
     */
    private static final int RECORDS_OF_TWO_ROOMS = 2 * (2 + 2 * MEMBERS) + MEMBERS;

    private static final int RECORDS_PER_SECOND = 200; // far fewer than there are

    private final Identity owner;
    private final List<Endpoint> users = new ArrayList<>();
    private final Set<RoomId> rooms = new TreeSet<>();
    private final Map<RoomId, List<RoomLink>> chains = new TreeMap<>();
    private final List<SnapshotRecord> records = new ArrayList<>();

    private Population(Identity owner) {
        this.owner = owner;
    }

    /** Returns a population of at most {@code count} records, and nearly as many. */
    public static Population of(int count, Random random) {
        Population population = new Population(Identity.generate(Randoms.secure(random)));
        Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
        int size = 2 * (count / RECORDS_OF_TWO_ROOMS);
        for (int i = 0; i < size; i++) {
            population.addUser(random, now);
        }
        for (int i = 0; i < size; i++) {
            if (i % 2 == 0) {
                population.addRoom(new RoomId("settled-" + i), i, random, now);
            } else {
                population.addRoomWithChain(i, random, now);
            }
        }
        population.records.sort(SnapshotRecord.BY_KEY);
        return population;
    }

    private void addUser(Random random, Instant now) {
        Endpoint endpoint = Identity.generate(Randoms.secure(random)).endpoint();
        users.add(endpoint);
        records.add(new SnapshotRecord.OfUser(
                User.active(endpoint, new Handle("settler-" + users.size()), UserRole.MEMBER, now)));
    }

    private void addRoom(RoomId id, int number, Random random, Instant now) {
        rooms.add(id);
        records.add(new SnapshotRecord.OfRoom(roomOf(id, now)));
        addMember(id, new Member(owner.endpoint(), MemberRole.OWNER, now), key(owner.endpoint(), random));
        for (Endpoint member : membersOf(number)) {
            addMember(id, new Member(member, MemberRole.MEMBER, now), key(member, random));
        }
    }

    private void addRoomWithChain(int number, Random random, Instant now) {
        LinkMaker links = new LinkMaker(owner, random);
        SealedKey first = key(owner.endpoint(), random);
        RoomLink link =
                links.create(links.freshNonce(), Optional.empty(), first).link();
        RoomId id = link.content().room();
        RoomChain chain = RoomChain.verified(id, List.of(link));
        addMember(id, new Member(owner.endpoint(), MemberRole.OWNER, now), first);
        for (Endpoint member : membersOf(number)) {
            SealedKey key = key(member, random);
            chain = chain.followedBy(links.invite(chain.state(), Epoch.FIRST.number(), member, MemberRole.MEMBER, key)
                    .link());
            addMember(id, new Member(member, MemberRole.MEMBER, now), key);
        }
        rooms.add(id);
        chains.put(id, chain.links());
        records.add(new SnapshotRecord.OfRoom(
                roomOf(id, now), Optional.of(chain.state().head())));
        chain.links().forEach(each -> records.add(new SnapshotRecord.OfLink(each)));
    }

    private Room roomOf(RoomId id, Instant now) {
        return new Room(id, Subject.defaultFor(id), Epoch.FIRST, RoomPolicy.DEFAULT, owner.endpoint(), false, now, now);
    }

    /** Returns the members of a room beside its owner. */
    private List<Endpoint> membersOf(int room) {
        return IntStream.range(1, Math.min(MEMBERS, users.size() + 1))
                .mapToObj(i -> users.get((room + i) % users.size()))
                .toList();
    }

    private void addMember(RoomId room, Member member, SealedKey key) {
        records.add(new SnapshotRecord.OfMember(room, member));
        records.add(new SnapshotRecord.OfKey(new RoomKey(room, Epoch.FIRST, member.endpoint(), key)));
    }

    private SealedKey key(Endpoint recipient, Random random) {
        return FakeKey.of(owner.endpoint(), Epoch.FIRST.number(), recipient, random);
    }

    public List<Endpoint> users() {
        return users;
    }

    /**
     * Writes the population to a cluster in which nothing was written yet, with the command that an operator restores
     * one with.
     */
    public void settleIn(Cluster cluster, Scenario scenario) {
        settle(
                scenario,
                "--nats-url",
                "nats://" + cluster.node(1).nats(),
                "--cluster-key",
                cluster.key().toString());
    }

    /** Writes the population to the store of a single node. */
    public void settleIn(Path database, Scenario scenario) {
        settle(scenario, "--db", database.toString());
    }

    private void settle(Scenario scenario, String... where) {
        Path file = scenario.directory("population.unibus");
        SnapshotFile.write(file, SnapshotFile.Coding.PLAIN, this, ProgressListener.NONE);
        List<String> command = new ArrayList<>(List.of("snapshot", "import", file.toString()));
        command.addAll(List.of(where));
        Unibus unibus = scenario.unibus();
        Unibus.Result imported =
                unibus.run(unibus.builder(command), HangLimit.DURATION.plusSeconds(count() / RECORDS_PER_SECOND));
        assertThat(imported.exitCode()).as(imported.errors()).isZero();
    }

    /** Requires that a node shows all rooms, with the links of their chains. */
    public void requireRooms(ClusterNode node) {
        assertThat(roomsShownBy(node)).as("settled rooms that %s shows", node).isEqualTo(rooms);
        ControlPlaneClient client = ControlPlaneClient.of(node.url(), owner);
        for (RoomId id : rooms) {
            assertThat(NodeView.links(client, id))
                    .as("links of %s that %s shows", id, node)
                    .isEqualTo(chains.getOrDefault(id, List.of()));
        }
    }

    /** Returns the rooms of the population that a node shows now. */
    public Set<RoomId> roomsShownBy(ClusterNode node) {
        return new NodeView(node.url(), List.of(owner)).roomsOf(owner.endpoint());
    }

    @Override
    public long count() {
        return records.size();
    }

    @Override
    public SnapshotCursor from(SnapshotSection first) {
        Iterator<SnapshotRecord> iterator = records.stream()
                .filter(record -> record.section().compareTo(first) >= 0)
                .iterator();
        return new SnapshotCursor() {
            @Override
            public Optional<SnapshotRecord> next() {
                return iterator.hasNext() ? Optional.of(iterator.next()) : Optional.empty();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void close() {}
}

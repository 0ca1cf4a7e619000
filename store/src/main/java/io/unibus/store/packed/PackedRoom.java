package io.unibus.store.packed;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.store.RoomState;
import io.unibus.store.SortedListMap;
import io.unibus.store.records.KeySets;
import io.unibus.store.records.RoomRecord;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * A {@link RoomRecord} in one array of bytes, and references to what it shares with other rooms and with indexes. A member
 * takes 11 bytes, and 24 if it was invited in the current epoch. Unpacking takes the same time for a room of any size,
 * since members are decoded when they are asked for. Immutable.
 */
@SuppressWarnings("EnumOrdinal") // the bytes never leave the process
public final class PackedRoom {
    private static final RoomPolicy UNENCRYPTED = new RoomPolicy(false);
    private static final Endpoint[] NOBODY = {};

    private final RoomId id;
    private final Subject subject;
    private final RoomPolicy policy;
    private final Endpoint owner;
    private final Optional<RightsTable> rights;

    /** The members in ascending order. */
    private final Endpoint[] members;

    /** The endpoints of {@link KeySets#joiners} in ascending order. */
    private final Endpoint[] joiners;

    private final byte[] bytes;

    private PackedRoom(RoomId id, RoomState state, Endpoint[] members, Endpoint[] joiners, byte[] bytes) {
        Room room = state.room();
        this.rights = state.rights();
        this.id = id;
        this.subject = room.subject();
        this.policy = shared(room.policy());
        this.owner = shared(room.owner(), members);
        this.members = members;
        this.joiners = joiners;
        this.bytes = bytes;
    }

    /**
     * Packs a record.
     *
     * @param id the shared instance of the record's id
     * @param interned returns the shared instance of an endpoint
     */
    public static PackedRoom of(RoomId id, RoomRecord record, UnaryOperator<Endpoint> interned) {
        Endpoint[] members =
                record.state().members().keySet().stream().map(interned).toArray(Endpoint[]::new);
        Endpoint[] joiners = record.keySets().stream()
                .flatMap(sets -> sets.joiners().keySet().stream())
                .map(joiner -> shared(joiner, members))
                .toList()
                .toArray(NOBODY);
        PackedWriter out = new PackedWriter();
        writeState(out, record.state());
        out.number(record.version());
        out.number(record.recent().size());
        record.recent().forEach(out::text);
        out.number(record.linkVersion());
        out.flag(record.keySets().isPresent());
        record.keySets().ifPresent(sets -> {
            out.text(sets.name());
            out.table(sets.joiners().values(), PackedWriter::text);
        });
        return new PackedRoom(id, record.state(), members, joiners, out.toBytes());
    }

    /** Returns the whole record. */
    public RoomRecord unpack() {
        PackedReader in = new PackedReader(bytes, 0);
        RoomState state = readState(in);
        long version = in.number();
        String[] recent = new String[(int) in.number()];
        Arrays.setAll(recent, unused -> in.text());
        int linkVersion = (int) in.number();
        return new RoomRecord(
                state,
                version,
                List.of(recent),
                in.flag() ? Optional.of(readKeySets(in)) : Optional.empty(),
                linkVersion);
    }

    /** Returns the room and its members. */
    public RoomState state() {
        return readState(new PackedReader(bytes, 0));
    }

    public RoomId id() {
        return id;
    }

    public Subject subject() {
        return subject;
    }

    public RoomPolicy policy() {
        return policy;
    }

    public Optional<RightsTable> rights() {
        return rights;
    }

    public long revision() {
        return new PackedReader(bytes, 0).number();
    }

    /** Returns the endpoints of the members in ascending order. */
    public List<Endpoint> endpoints() {
        return Collections.unmodifiableList(Arrays.asList(members));
    }

    private static void writeState(PackedWriter out, RoomState state) {
        Room room = state.room();
        out.number(state.revision());
        out.number(room.epoch().number());
        out.flag(room.rekeyRequired());
        out.time(room.createdAt());
        out.time(room.updatedAt());
        out.table(state.members().values(), (row, member) -> {
            row.number(member.role().ordinal());
            row.number(member.joinedAt().toEpochMilli());
        });
        out.flag(state.head().isPresent());
        state.head().ifPresent(head -> {
            out.number(head.number());
            out.bytes(head.hash().bytes());
        });
        out.flag(state.shard().isPresent());
        state.shard().ifPresent(out::number);
    }

    private RoomState readState(PackedReader in) {
        long revision = in.number();
        Room room = new Room(id, subject, new Epoch(in.number()), policy, owner, in.flag(), in.time(), in.time());
        IntFunction<PackedReader> rows = in.table();
        return new RoomState(
                room,
                revision,
                new SortedListMap<>(
                        Arrays.asList(members), position -> readMember(members[position], rows.apply(position))),
                in.flag() ? Optional.of(new ChainHead(in.number(), ChainDigest.of(in.bytes()))) : Optional.empty(),
                in.flag() ? OptionalInt.of((int) in.number()) : OptionalInt.empty(),
                rights);
    }

    private static Member readMember(Endpoint endpoint, PackedReader row) {
        return new Member(endpoint, MemberRole.values()[(int) row.number()], Instant.ofEpochMilli(row.number()));
    }

    private KeySets readKeySets(PackedReader in) {
        String name = in.text();
        IntFunction<PackedReader> rows = in.table();
        return new KeySets(
                name,
                new SortedListMap<>(
                        Arrays.asList(joiners), position -> rows.apply(position).text()));
    }

    private static Endpoint shared(Endpoint endpoint, Endpoint[] members) {
        int position = Arrays.binarySearch(members, endpoint);
        return position < 0 ? endpoint : members[position];
    }

    private static RoomPolicy shared(RoomPolicy policy) {
        if (policy.equals(RoomPolicy.DEFAULT)) {
            return RoomPolicy.DEFAULT;
        }
        return policy.equals(UNENCRYPTED) ? UNENCRYPTED : policy;
    }
}

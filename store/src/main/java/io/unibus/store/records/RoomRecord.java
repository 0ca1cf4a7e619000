package io.unibus.store.records;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.Member;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.store.ChainHeadJson;
import io.unibus.store.MillisPrecision;
import io.unibus.store.NewRoom;
import io.unibus.store.RightsJson;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.ShardJson;
import io.unibus.store.errors.StoreUnusableException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The record of a room with all its members. One compare-and-set of this record commits a change of the room.
 * Immutable.
 *
 * @param state the room and its members at the revision of this record; the revision is 0 until the record is written
 * @param version the number of changes, the creation included
 * @param recent the ids of the last {@value #REMEMBERED} changes, in their order
 * @param keySets the key sets of the current epoch; empty in a room without encryption
 * @param linkVersion the version of links that a node must read to serve the room, and at least 2. Its field makes older nodes refuse
 *     the record, before they meet such a link
 */
public record RoomRecord(
        RoomState state, long version, List<String> recent, Optional<KeySets> keySets, int linkVersion) {
    /** The number of changes whose ids a record keeps. */
    public static final int REMEMBERED = 8;

    /**
     * The largest number of members in an imported room, which fit into a record of {@link #LARGEST} bytes. Invitations
     * are refused earlier, at {@link RoomState#MAX_MEMBERS}.
     */
    public static final int MAX_STORED_MEMBERS = 17_000;

    /** The largest record in bytes. A server takes messages of one megabyte, headers included. */
    private static final int LARGEST = 1_000_000;

    /** The newest version of links for which a record has no field. The next one has {@code resized}, and later ones name their number. */
    private static final int UNMARKED = 2;

    private static final int RESIZED = 3;

    public RoomRecord {
        recent = List.copyOf(recent);
        linkVersion = Math.max(linkVersion, UNMARKED);
    }

    /** Makes the record of a room whose links need no mark. */
    public RoomRecord(RoomState state, long version, List<String> recent, Optional<KeySets> keySets) {
        this(state, version, recent, keySets, UNMARKED);
    }

    public RoomRecord withLinkVersion(int newest) {
        return new RoomRecord(state, version, recent, keySets, newest);
    }

    private static int versionOf(Optional<RoomLink> link) {
        return link.map(signed -> signed.content().version()).orElse(UNMARKED);
    }

    /**
     * Returns the first record of a new room.
     *
     * @param change the id of the creation
     * @param keySet the name of the set with the creator's sealed key
     */
    public static RoomRecord created(NewRoom created, String change, String keySet) {
        Room room = MillisPrecision.truncate(created.room());
        return new RoomRecord(
                RoomState.of(
                                room,
                                0,
                                Set.of(MillisPrecision.truncate(created.owner())),
                                created.link().map(RoomLink::place))
                        .withShard(created.shard())
                        .withRights(created.rights()),
                1,
                List.of(change),
                room.policy().encrypted() ? Optional.of(KeySets.of(keySet)) : Optional.empty(),
                versionOf(created.link()));
    }

    /**
     * Returns the record after a change that was decided on this one.
     *
     * @param changeId the id of the change
     * @param newKeySets the key sets of the current epoch after the change
     * @throws IllegalArgumentException when the change was decided on another head of the chain than this record's
     */
    public RoomRecord after(RoomChange change, String changeId, Optional<KeySets> newKeySets) {
        if (!change.before().head().equals(state.head())) {
            throw new IllegalArgumentException("room " + roomId() + " has the head " + state.head() + ", not "
                    + change.before().head());
        }
        Map<Endpoint, Member> members = new TreeMap<>(state.members());
        change.leaving().forEach(members::remove);
        change.joining().forEach(member -> members.put(member.endpoint(), MillisPrecision.truncate(member)));
        change.promoted().ifPresent(owner -> members.put(owner.endpoint(), MillisPrecision.truncate(owner)));
        return next(
                        RoomState.of(MillisPrecision.truncate(change.room()), 0, members.values(), change.head())
                                .withShard(state.shard())
                                .withRights(change.rights()),
                        changeId,
                        newKeySets)
                .withLinkVersion(Math.max(linkVersion, versionOf(change.link())));
    }

    /** Returns the record after an import replaced this one by another state. */
    public RoomRecord replaced(RoomState imported, String change, Optional<KeySets> importedKeySets) {
        return next(imported, change, importedKeySets);
    }

    private RoomRecord next(RoomState after, String change, Optional<KeySets> afterKeySets) {
        List<String> changes = new ArrayList<>(recent);
        changes.add(change);
        return new RoomRecord(
                after,
                version + 1,
                changes.subList(Math.max(0, changes.size() - REMEMBERED), changes.size()),
                afterKeySets);
    }

    /** Returns this record with the revision at which it was written. */
    public RoomRecord at(long revision) {
        return new RoomRecord(
                new RoomState(state.room(), revision, state.members(), state.head(), state.shard(), state.rights()),
                version,
                recent,
                keySets,
                linkVersion);
    }

    public Room room() {
        return state.room();
    }

    public RoomId roomId() {
        return state.room().roomId();
    }

    public Epoch epoch() {
        return state.room().epoch();
    }

    public long revision() {
        return state.revision();
    }

    /** Returns the id of the last change; empty text when it is unknown. */
    public String lastChange() {
        return recent.isEmpty() ? "" : recent.get(recent.size() - 1);
    }

    /** Returns whether a change is among the last {@value #REMEMBERED} ones. */
    public boolean hasRecentChange(String change) {
        return recent.contains(change);
    }

    /**
     * Parses a record.
     *
     * @throws MalformedException when it has another form, such as that of a newer or an older version
     */
    public static RoomRecord fromJson(byte[] bytes, long revision) {
        JsonObject json = JsonObject.parse(bytes);
        Room room = Room.fromJson(
                json.object("room").orElseThrow(() -> new MalformedException("json", "field room is missing")));
        List<Member> members = new ArrayList<>();
        SortedMap<Endpoint, String> joiners = new TreeMap<>();
        for (String line : json.strings("members")) {
            MemberLine member = MemberLine.parse(line);
            members.add(member.member());
            member.keySet().ifPresent(set -> joiners.put(member.member().endpoint(), set));
        }
        joiners.putAll(KeySets.parseJoiners(json.strings("left")));
        RoomRecord record = new RoomRecord(
                RoomState.of(room, revision, members, ChainHeadJson.read(json))
                        .withShard(ShardJson.read(json))
                        .withRights(RightsJson.read(json)),
                json.requiredLong("version"),
                json.strings("recent"),
                json.string("key_set").map(set -> new KeySets(set, joiners)),
                readLinkVersion(json));
        json.refuseUnknownFields();
        if (record.state.members().size() != members.size()) {
            throw new MalformedException("json", "a member is listed twice");
        }
        return record;
    }

    private static int readLinkVersion(JsonObject json) {
        long marked = json.bool("resized").orElse(false) ? RESIZED : UNMARKED;
        long named = json.number("link_version").orElse(marked);
        if (named < UNMARKED || named > LinkContent.NEWEST_VERSION) {
            throw new MalformedException("json", "its links have the unknown version " + named);
        }
        return (int) named;
    }

    private byte[] toJson() {
        SortedMap<Endpoint, String> joiners = keySets.map(KeySets::joiners).orElseGet(Collections::emptySortedMap);
        Map<Endpoint, String> left = new TreeMap<>(joiners);
        left.keySet().removeAll(state.members().keySet());
        return JsonWriter.object(json -> {
            json.object("room", room()::writeFields);
            ChainHeadJson.write(json, state.head());
            ShardJson.write(json, state.shard());
            RightsJson.write(json, state.rights());
            if (linkVersion == RESIZED) {
                json.field("resized", true);
            } else if (linkVersion > RESIZED) {
                json.field("link_version", linkVersion);
            }
            json.field("version", version);
            json.strings("recent", recent);
            keySets.ifPresent(sets -> json.field("key_set", sets.name()));
            json.strings(
                    "members",
                    state.members().values().stream()
                            .map(member ->
                                    new MemberLine(member, Optional.ofNullable(joiners.get(member.endpoint()))).text())
                            .toList());
            if (!left.isEmpty()) {
                json.strings("left", KeySets.joinerLines(left));
            }
        });
    }

    /**
     * Encodes this record, and verifies that the bytes can be read again.
     *
     * @throws StoreUnusableException when the record is too large or cannot be read again, and so must not be written
     */
    public byte[] toVerifiedJson() {
        byte[] bytes = toJson();
        if (bytes.length > LARGEST) {
            throw unwritable("it has " + state.members().size() + " members and " + bytes.length
                    + " bytes, and a message holds at most " + LARGEST);
        }
        try {
            if (fromJson(bytes, revision()).equals(this)) {
                return bytes;
            }
        } catch (MalformedException e) {
            throw unwritable(e.getMessage());
        }
        throw unwritable("parsed again, it differs");
    }

    private StoreUnusableException unwritable(String why) {
        return new StoreUnusableException(
                "the record of room " + roomId() + " was not written, since no node could read it: " + why, null);
    }
}

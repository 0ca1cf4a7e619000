package io.unibus.protocol.chain;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The rights of all members of a room, as a link of version 2 holds them.
 *
 * @param byDefault the rights of members without an entry
 */
public record RightsTable(MemberRights byDefault, Map<Endpoint, MemberRights> entries) {
    /** The table that a link of version 1 stands for. */
    public static final RightsTable UNLIMITED = new RightsTable(MemberRights.ALL, Map.of());

    static final int MAX_BYTES = 16 << 10;
    private static final int KEY_BYTES = 32;

    public RightsTable {
        byDefault = byDefault.held();
        entries = entries.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, entry -> entry.getValue().held()));
    }

    /** Returns the rights of an endpoint that is known to be a member. */
    public MemberRights of(Endpoint member) {
        return entries.getOrDefault(member, byDefault);
    }

    /** Returns this table with an entry, which a later change of the default leaves as it is. */
    public RightsTable with(Endpoint member, MemberRights rights) {
        Map<Endpoint, MemberRights> changed = new HashMap<>(entries);
        changed.put(member, rights);
        return new RightsTable(byDefault, changed);
    }

    /** Returns whether any of its sets has a word for {@code manage}, which only a link of version 4 can hold. */
    boolean namesManage() {
        return byDefault.namesManage() || entries.values().stream().anyMatch(MemberRights::namesManage);
    }

    /** Returns this table as a link before version 4 can hold it. */
    public RightsTable withoutManage() {
        Map<Endpoint, MemberRights> rest = new HashMap<>(entries);
        rest.replaceAll((member, rights) -> rights.withoutManage());
        return new RightsTable(byDefault.withoutManage(), rest);
    }

    /** Returns this table without those who are no members, and with all rights for owners. */
    RightsTable fittedTo(Map<Endpoint, ChainMember> members) {
        Map<Endpoint, MemberRights> fitted = new HashMap<>(entries);
        fitted.keySet().retainAll(members.keySet());
        members.values().stream()
                .filter(member -> member.isOwner() && !of(member.endpoint()).equals(MemberRights.ALL))
                .forEach(owner -> fitted.put(owner.endpoint(), MemberRights.ALL));
        return new RightsTable(byDefault, fitted);
    }

    /** Returns this table without the entries of those whom a link adds or removes. */
    RightsTable without(List<LinkAction> actions) {
        Map<Endpoint, MemberRights> rest = new HashMap<>(entries);
        actions.forEach(action -> rest.remove(action.endpoint()));
        return new RightsTable(byDefault, rest);
    }

    /**
     * Returns the only encoding of this table.
     *
     * @throws MalformedException when it has more than 16 KiB
     */
    public byte[] encode() {
        Map<String, ByteArrayOutputStream> keys = new TreeMap<>();
        new TreeMap<>(entries)
                .forEach((member, rights) -> keys.computeIfAbsent(
                                rights.toString(), first -> new ByteArrayOutputStream())
                        .writeBytes(member.publicKey()));
        requireFits((long) entries.size() * KEY_BYTES);
        FieldWriter fields = new FieldWriter(byDefault.toString());
        keys.forEach((rights, joined) -> fields.ascii(rights).field(joined.toByteArray()));
        byte[] bytes = fields.toBytes();
        requireFits(bytes.length);
        return bytes;
    }

    private static void requireFits(long bytes) {
        if (bytes > MAX_BYTES) {
            throw new MalformedException(
                    "rights",
                    "a room has space for about 500 members with rights of their own: let the others have its default");
        }
    }

    /**
     * Reads a table.
     *
     * @throws MalformedException unless {@link #encode} gives exactly these bytes
     */
    public static RightsTable decode(byte[] bytes) {
        FieldReader fields = new FieldReader("rights", bytes);
        MemberRights byDefault = MemberRights.parse(fields.ascii("default", MAX_BYTES));
        Map<Endpoint, MemberRights> entries = new HashMap<>();
        while (fields.position() < bytes.length) {
            MemberRights rights =
                    MemberRights.parse(fields.ascii("set", MAX_BYTES)).held();
            byte[] keys = fields.field("keys", KEY_BYTES, MAX_BYTES);
            for (int at = 0; at + KEY_BYTES <= keys.length; at += KEY_BYTES) {
                entries.put(Endpoint.ofPublicKey(Arrays.copyOfRange(keys, at, at + KEY_BYTES)), rights);
            }
        }
        RightsTable table = new RightsTable(byDefault, entries);
        if (!Arrays.equals(table.encode(), bytes)) {
            throw fields.malformed("their table is not in its canonical form");
        }
        return table;
    }
}

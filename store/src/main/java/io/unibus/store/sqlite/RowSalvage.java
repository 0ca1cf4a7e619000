package io.unibus.store.sqlite;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.invitation.RegisteredInvitation;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Decides what a snapshot has in place of the rows that fail their checksums. To leave such a row out could admit somebody,
 * so its user counts as revoked, its room as deleted, and the guests of its invitation as revoked. The key of a row may be
 * the damaged part, so indexes and other tables tell whose row it was. Not thread-safe.
 */
final class RowSalvage {
    /** Finds the rooms that lack their own row, a member, a member's present key, or a link. */
    private static final String INCOMPLETE_ROOMS = """
            SELECT room_id FROM (SELECT room_id FROM members EXCEPT SELECT room_id FROM rooms)
            UNION SELECT room_id FROM (
                SELECT room_id, endpoint FROM main.members INDEXED BY members_by_endpoint
                EXCEPT SELECT room_id, endpoint FROM members)
            UNION SELECT room_id FROM (
                SELECT room_id, epoch, endpoint FROM members JOIN rooms USING (room_id) WHERE encrypted
                EXCEPT SELECT room_id, epoch, endpoint FROM sealed_keys)
            UNION SELECT room_id FROM (
                SELECT room_id, head_number FROM rooms WHERE head_number > 0
                EXCEPT SELECT room_id, count(*) FROM links GROUP BY room_id)""";

    private static final int MAX_NAMED = 20;

    private final SqliteSession session;
    private final List<String> faults = new ArrayList<>();
    private final Set<String> revoked = new TreeSet<>();
    private final Set<String> deleted = new TreeSet<>();

    private RowSalvage(SqliteSession session) {
        this.session = session;
    }

    /**
     * Judges all rows within the session's transaction.
     *
     * @throws SQLException also when it cannot be told whom a damaged row keeps out
     */
    static RowSalvage of(SqliteSession session) throws SQLException {
        RowSalvage salvage = new RowSalvage(session);
        if (SqliteSchema.hasChecksums(session)) {
            for (RecordTable table : RecordTable.values()) {
                salvage.faults.addAll(salvage.ofDamaged(table, table.fault()));
            }
        }
        if (salvage.isNeeded()) {
            salvage.revokeUsers();
            salvage.revokeGuests();
            salvage.deleteRooms();
        }
        return salvage;
    }

    boolean isNeeded() {
        return !faults.isEmpty();
    }

    private void revokeUsers() throws SQLException {
        List<String> listed = texts(tables()
                + "SELECT endpoint FROM main.users INDEXED BY users_by_handle EXCEPT SELECT endpoint FROM users");
        revoked.addAll(wellFormed(listed, Endpoint::parse));
        if (revoked.size() < ofDamaged(RecordTable.USERS, "endpoint").size()) {
            throw SqliteErrors.damage("a row of the table users fails its checksum, and its user cannot be told");
        }
    }

    private void revokeGuests() throws SQLException {
        for (String record : ofDamaged(RecordTable.INVITATIONS, "record")) {
            try {
                RegisteredInvitation invitation =
                        RegisteredInvitation.fromJson(JsonObject.parse(record.getBytes(StandardCharsets.UTF_8)));
                if (invitation.terms().isForGuests()) {
                    invitation
                            .redemptions()
                            .forEach(use -> revoked.add(use.endpoint().nkey()));
                }
            } catch (MalformedException e) {
                if (!record.endsWith("\"redemptions\":[]}")) {
                    throw SqliteErrors.damage("an invitation fails its checksum, and its guests cannot be told");
                }
            }
        }
    }

    private void deleteRooms() throws SQLException {
        List<String> ids = new ArrayList<>(ofDamaged(RecordTable.DELETED_ROOMS, "room_id"));
        ids.removeAll(Set.copyOf(texts(tables() + "SELECT room_id FROM rooms")));
        ids.addAll(texts(tables() + INCOMPLETE_ROOMS));
        deleted.addAll(wellFormed(ids, RoomId::new));
    }

    /** Returns a clause that hides each table behind its salvaged rows, as {@link SqliteSchema#asCurrent} does. */
    String tables() {
        StringJoiner tables = new StringJoiner(", ", "WITH ", " ");
        for (RecordTable table : RecordTable.values()) {
            String otherRooms = " AND room_id NOT IN (SELECT value FROM " + rowsOf(deleted) + ")";
            String changes = switch (table) {
                case USERS ->
                    " AND endpoint NOT IN (SELECT value FROM " + rowsOf(revoked) + ") UNION ALL SELECT value,"
                            + " 'damaged-' || value, NULL, 'member', 'revoked', 0, 0, NULL FROM " + rowsOf(revoked);
                case DELETED_ROOMS -> otherRooms + " UNION ALL SELECT value, 0, NULL FROM " + rowsOf(deleted);
                case ROOMS, MEMBERS, SEALED_KEYS, LINKS -> otherRooms;
                case INVITATIONS -> "";
            };
            // The rows are copied, since a damaged key would mislead a search in the table itself.
            tables.add(table.table() + " AS MATERIALIZED (SELECT " + table.columns() + ", checksum FROM main."
                    + table.table() + " WHERE " + table.fault() + " IS NULL" + changes + ")");
        }
        return tables.toString();
    }

    /** Returns what is damaged and what follows from it, for the operator. */
    String describe() {
        return SqliteErrors.printable(
                named("", faults) + named("; saved as revoked: ", revoked) + named("; saved as deleted: ", deleted));
    }

    private static String named(String label, Collection<String> names) {
        String more = names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "";
        return names.isEmpty() ? "" : names.stream().limit(MAX_NAMED).collect(Collectors.joining(", ", label, more));
    }

    /** Returns a table of well-formed ids, which need no escapes. */
    private static String rowsOf(Set<String> ids) {
        return ids.stream().map(id -> '"' + id + '"').collect(Collectors.joining(",", "json_each('[", "]')"));
    }

    private static List<String> wellFormed(List<String> ids, Consumer<String> parser) {
        List<String> valid = new ArrayList<>();
        for (String id : ids) {
            try {
                parser.accept(id);
                valid.add(id);
            } catch (MalformedException e) {
                // The damage is in the id itself.
            }
        }
        return valid;
    }

    private List<String> ofDamaged(RecordTable table, String expression) throws SQLException {
        return texts("SELECT " + expression + " FROM " + table.table() + " WHERE " + table.fault() + " IS NOT NULL");
    }

    private List<String> texts(String query) throws SQLException {
        return session.list(query, row -> Objects.toString(row.getString(1), ""));
    }
}

package io.unibus.store.sqlite;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.Outcome;
import io.unibus.store.PageRequest;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads and writes the table {@code invitations}. */
final class InvitationRows {
    private static final String RECORDS = "SELECT record, " + RecordTable.INVITATIONS.verdict() + " FROM invitations";
    static final String ALL = RECORDS + " ORDER BY id";
    private static final String PUT = "INSERT OR REPLACE " + RecordTable.INVITATIONS.into("?1, NULLIF(?2, ''), ?3, ?4");

    private InvitationRows() {}

    static Optional<RegisteredInvitation> find(SqliteSession session, InvitationId id) throws SQLException {
        return session.first(RECORDS + " WHERE id = ?", InvitationRows::invitation, id.value());
    }

    static List<RegisteredInvitation> page(
            SqliteSession session, Optional<Endpoint> inviter, PageRequest<InvitationId> page) throws SQLException {
        String after = page.after().map(InvitationId::value).orElse("");
        if (inviter.isEmpty()) {
            return session.list(
                    RECORDS + " WHERE id > ? ORDER BY id LIMIT ?", InvitationRows::invitation, after, page.limit());
        }
        return session.list(
                RECORDS + " WHERE inviter = ? AND id > ? ORDER BY id LIMIT ?",
                InvitationRows::invitation,
                inviter.get().nkey(),
                after,
                page.limit());
    }

    static List<InvitationId> expiredBefore(SqliteSession session, Instant time, int limit) throws SQLException {
        return session.list(
                "SELECT id FROM invitations WHERE expires_at < ? LIMIT ?",
                row -> new InvitationId(row.getString(1)),
                time.toEpochMilli(),
                limit);
    }

    static Outcome<RegisteredInvitation> change(
            SqliteSession session,
            InvitationId id,
            Function<Optional<RegisteredInvitation>, Outcome<RegisteredInvitation>> decision)
            throws SQLException {
        Optional<RegisteredInvitation> before = find(session, id);
        Outcome<RegisteredInvitation> outcome = decision.apply(before);
        if (outcome instanceof Outcome.Done<RegisteredInvitation> done && !before.equals(Optional.of(done.value()))) {
            put(session, done.value());
            DatabaseMark.countInvitation(session);
        }
        return outcome;
    }

    static void put(SqliteSession session, RegisteredInvitation invitation) throws SQLException {
        session.update(
                PUT,
                invitation.id().value(),
                invitation.inviter().map(Endpoint::nkey).orElse(""),
                invitation.terms().expiresAt().toEpochMilli(),
                new String(JsonWriter.object(invitation::writeFields), StandardCharsets.UTF_8));
    }

    /** Removes an invitation, and returns whether there was one. */
    static boolean remove(SqliteSession session, InvitationId id) throws SQLException {
        return session.update("DELETE FROM invitations WHERE id = ?", id.value()) > 0;
    }

    static RegisteredInvitation invitation(ResultSet row) throws SQLException {
        RecordTable.requireWhole(row);
        return RegisteredInvitation.fromJson(JsonObject.parse(row.getString(1).getBytes(StandardCharsets.UTF_8)));
    }
}

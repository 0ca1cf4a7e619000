package io.unibus.store.snapshot;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.User;
import io.unibus.protocol.UserStatus;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.RegisteredInvitation;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Revoked users and ended invitations, which an import writes as such although its snapshot has them active.
 *
 * @param users the time of each revocation
 */
public record Revocations(Map<Endpoint, Instant> users, Map<InvitationId, InvitationStatus> invitations) {
    public Revocations {
        users = Map.copyOf(users);
        invitations = Map.copyOf(invitations);
    }

    /** Returns those that a store has. */
    public static Revocations in(SnapshotSource store) {
        Map<Endpoint, Instant> users = new HashMap<>();
        Map<InvitationId, InvitationStatus> invitations = new HashMap<>();
        try (SnapshotCursor records = store.all()) {
            while (records.next().orElse(null) instanceof SnapshotRecord.OfUser record) {
                if (!record.user().isActive()) {
                    users.put(record.user().endpoint(), record.user().updatedAt());
                }
            }
        }
        try (SnapshotCursor records = store.from(SnapshotSection.INVITATIONS)) {
            while (records.next().orElse(null) instanceof SnapshotRecord.OfInvitation record) {
                if (record.invitation().status() != InvitationStatus.ACTIVE) {
                    invitations.put(
                            record.invitation().id(), record.invitation().status());
                }
            }
        }
        return new Revocations(users, invitations);
    }

    /** Returns a view of a source with these revocations. Closing it leaves the source open. */
    public SnapshotSource appliedTo(SnapshotSource source) {
        return new SnapshotSource() {
            @Override
            public long count() {
                return source.count();
            }

            @Override
            public SnapshotCursor from(SnapshotSection first) {
                return appliedTo(source.from(first));
            }

            @Override
            public void close() {}
        };
    }

    private SnapshotCursor appliedTo(SnapshotCursor records) {
        return new SnapshotCursor() {
            @Override
            public Optional<SnapshotRecord> next() {
                return records.next().map(record -> appliedTo(record));
            }

            @Override
            public void close() {
                records.close();
            }
        };
    }

    private SnapshotRecord appliedTo(SnapshotRecord record) {
        if (record instanceof SnapshotRecord.OfUser found) {
            User user = found.user();
            Instant at = users.get(user.endpoint());
            if (at != null) {
                return new SnapshotRecord.OfUser(new User(
                        user.endpoint(), user.handle(), user.role(), UserStatus.REVOKED, user.createdAt(), at));
            }
        } else if (record instanceof SnapshotRecord.OfInvitation found) {
            RegisteredInvitation open = found.invitation();
            InvitationStatus end = invitations.get(open.id());
            if (end != null) {
                return new SnapshotRecord.OfInvitation(new RegisteredInvitation(
                        open.terms(), open.inviter(), end, open.createdAt(), open.redemptions()));
            }
        }
        return record;
    }
}

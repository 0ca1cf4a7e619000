package io.unibus.store.jetstream;

import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.Outcome;
import io.unibus.store.kv.Deadline;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.InvitationRecord;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Writes and removes invitations in the bucket of the users. Thread-safe. */
final class InvitationWrites {
    private final BucketClient buckets;
    private final RepeatableWrites repeatable;
    private final InvitationView view;

    InvitationWrites(BucketClient buckets, InvitationView view) {
        this.buckets = buckets;
        this.repeatable = new RepeatableWrites(buckets);
        this.view = view;
    }

    Outcome<RegisteredInvitation> change(
            InvitationId id,
            Function<Optional<RegisteredInvitation>, Outcome<RegisteredInvitation>> decision,
            Deadline deadline) {
        return repeatable.change(
                BucketKeys.invitation(id),
                () -> view.basis(id),
                decision,
                invitation -> new InvitationRecord(invitation, Optional.empty()).toJson(),
                deadline);
    }

    void remove(InvitationId id, Deadline deadline) {
        RepeatableWrites.Basis<RegisteredInvitation> basis =
                buckets.readBoundedStale(Set.of(Bucket.USERS), () -> view.basis(id), deadline);
        if (basis.value().isPresent()) {
            buckets.delete(Bucket.USERS, BucketKeys.invitation(id), new Precondition.KeyAt(basis.revision()))
                    .ifPresent(revision -> buckets.users().awaitVisible(revision));
        }
    }
}

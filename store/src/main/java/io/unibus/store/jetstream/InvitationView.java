package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.PageRequest;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.InvitationRecord;
import io.unibus.store.records.UndecodableRecords;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The invitations in memory, which the {@link UserView} keeps up to date from its bucket. Thread-safe. */
final class InvitationView {
    private final SortedMap<InvitationId, RegisteredInvitation> invitations = new TreeMap<>();
    /** The revision of each key's last entry, which may be a delete marker. */
    private final Map<String, Long> revisions = new HashMap<>();

    private final UndecodableRecords undecodable = new UndecodableRecords(Bucket.USERS);

    synchronized RepeatableWrites.Basis<RegisteredInvitation> basis(InvitationId id) {
        String key = BucketKeys.invitation(id);
        undecodable.requireDecodable(key);
        return new RepeatableWrites.Basis<>(Optional.ofNullable(invitations.get(id)), revisions.getOrDefault(key, 0L));
    }

    synchronized List<RegisteredInvitation> page(Optional<Endpoint> inviter, PageRequest<InvitationId> page) {
        undecodable.requireAllDecodable();
        return new PageRequest<>(page.after(), Integer.MAX_VALUE)
                .of(invitations)
                .filter(it -> inviter.isEmpty() || it.inviter().equals(inviter))
                .limit(page.limit())
                .toList();
    }

    synchronized List<InvitationId> expiredBefore(Instant time, int limit) {
        return invitations.values().stream()
                .filter(it -> it.terms().expiresAt().isBefore(time))
                .map(RegisteredInvitation::id)
                .limit(limit)
                .toList();
    }

    synchronized void apply(BucketEntry entry) {
        undecodable.remove(entry.key());
        revisions.put(entry.key(), entry.revision());
        try {
            InvitationId id = BucketKeys.parseInvitation(entry.key());
            invitations.remove(id);
            if (!entry.deleted()) {
                RegisteredInvitation invitation =
                        InvitationRecord.fromJson(entry.value()).invitation();
                if (!invitation.id().equals(id)) {
                    throw new MalformedException("json", "it is the record of invitation " + invitation.id());
                }
                invitations.put(id, invitation);
            }
        } catch (MalformedException e) {
            undecodable.add(entry.key(), e);
        }
    }

    synchronized void clear() {
        invitations.clear();
        revisions.clear();
        undecodable.clear();
    }
}

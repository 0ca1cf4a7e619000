package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import io.unibus.store.packed.PackedMap;
import io.unibus.store.records.BucketKeys;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * An index of users by handle, with the revision at which each handle was last taken. Not thread-safe.
 */
final class HandleIndex {
    /** The public key of the user of each {@linkplain Handle#folded folded} handle. */
    private final PackedMap holders = new PackedMap();
    /** All users of each handle that several users have; only a store of an earlier version has such handles. */
    private final TreeMap<String, SortedSet<Endpoint>> shared = new TreeMap<>();

    /** The revision of each key {@link BucketKeys#takenHandle}. */
    private final PackedMap taken = new PackedMap();

    void add(User user) {
        String handle = user.handle().folded();
        Optional<Endpoint> other = holder(handle);
        if (other.isEmpty()) {
            holders.put(handle, user.endpoint().publicKey());
        } else {
            SortedSet<Endpoint> all = shared.computeIfAbsent(handle, unused -> new TreeSet<>());
            all.add(other.get());
            all.add(user.endpoint());
        }
    }

    void remove(User user) {
        String handle = user.handle().folded();
        SortedSet<Endpoint> all = shared.getOrDefault(handle, Collections.emptySortedSet());
        if (all.isEmpty()) {
            holders.remove(handle);
            return;
        }
        all.remove(user.endpoint());
        holders.put(handle, all.first().publicKey());
        if (all.size() == 1) {
            shared.remove(handle);
        }
    }

    /** Records the revision at which a user took a handle. */
    void take(String key, long revision) {
        taken.put(key, ByteBuffer.allocate(Long.BYTES).putLong(revision).array());
    }

    /** Returns the revision at which a handle was last taken; 0 if it never was. */
    long taken(Handle handle) {
        return taken.get(BucketKeys.takenHandle(handle))
                .map(bytes -> ByteBuffer.wrap(bytes).getLong())
                .orElse(0L);
    }

    /** Returns the users who have a handle, ordered by endpoint. */
    Stream<Endpoint> holders(Handle handle) {
        String key = handle.folded();
        SortedSet<Endpoint> all = shared.getOrDefault(key, Collections.emptySortedSet());
        return all.isEmpty() ? holder(key).stream() : all.stream();
    }

    private Optional<Endpoint> holder(String folded) {
        return holders.get(folded).map(Endpoint::ofPublicKey);
    }

    /** Returns all users who share their handle with others. */
    Stream<Endpoint> sharedHolders() {
        return shared.values().stream().flatMap(Collection::stream);
    }

    void clear() {
        holders.clear();
        shared.clear();
        taken.clear();
    }
}

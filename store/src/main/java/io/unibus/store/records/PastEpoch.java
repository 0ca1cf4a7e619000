package io.unibus.store.records;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.store.kv.BucketEntry;

/**
 * Refers to the key sets of an epoch that has ended. Whoever rekeys a room writes it before the room's new record,
 * which refers to the key sets of the new epoch only.
 *
 * @param version the version of the room's record that the rekey is based on. Of several concurrent rekeys, the one
 *     that succeeds has the highest version and knows all key sets of the epoch; so an attempt only replaces what lower
 *     versions wrote.
 */
public record PastEpoch(KeySets keySets, long version) {
    public static PastEpoch fromJson(byte[] bytes) {
        JsonObject json = JsonObject.parse(bytes);
        PastEpoch past = new PastEpoch(
                new KeySets(json.requiredString("key_set"), KeySets.parseJoiners(json.strings("joiners"))),
                json.requiredLong("version"));
        json.refuseUnknownFields();
        return past;
    }

    /** Parses the value of an entry. @throws io.unibus.store.errors.StoreUnusableException when it has another form */
    public static PastEpoch of(BucketEntry entry) {
        try {
            return fromJson(entry.value());
        } catch (MalformedException e) {
            throw UndecodableRecords.exception(Bucket.ROOM_KEYS, entry.key(), e.getMessage());
        }
    }

    public byte[] toJson() {
        return JsonWriter.object(json -> {
            json.field("key_set", keySets.name());
            json.field("version", version);
            if (!keySets.joiners().isEmpty()) {
                json.strings("joiners", KeySets.joinerLines(keySets.joiners()));
            }
        });
    }
}

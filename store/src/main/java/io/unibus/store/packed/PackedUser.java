package io.unibus.store.packed;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.UserStatus;
import io.unibus.store.kv.Revisioned;
import io.unibus.store.records.UserRecord;
import java.util.Optional;

/**
 * A {@link UserRecord} and its revision in about 60 bytes.
 *
 * @param bytes all but the endpoint; not copied, and never changed
 */
@SuppressWarnings({"ArrayRecordComponent", "EnumOrdinal"}) // the bytes never leave the process
public record PackedUser(Endpoint endpoint, byte[] bytes) {
    /** Packs a record. */
    public static PackedUser of(UserRecord record, long revision) {
        User user = record.user();
        PackedWriter out = new PackedWriter();
        out.number(revision);
        out.text(user.handle().value());
        out.number(user.role().ordinal());
        out.number(user.status().ordinal());
        out.time(user.createdAt());
        out.time(user.updatedAt());
        out.text(record.added());
        out.flag(record.revoked().isPresent());
        record.revoked().ifPresent(out::text);
        return new PackedUser(user.endpoint(), out.toBytes());
    }

    /** Returns the record with its revision. */
    public Revisioned<UserRecord> unpack() {
        PackedReader in = new PackedReader(bytes, 0);
        long revision = in.number();
        User user = new User(
                endpoint,
                new Handle(in.text()),
                UserRole.values()[(int) in.number()],
                UserStatus.values()[(int) in.number()],
                in.time(),
                in.time());
        return new Revisioned<>(
                new UserRecord(user, in.text(), in.flag() ? Optional.of(in.text()) : Optional.empty()), revision);
    }

    public User user() {
        return unpack().value().user();
    }

    public long revision() {
        return new PackedReader(bytes, 0).number();
    }
}

package io.unibus.store.snapshot;

import io.unibus.protocol.Room;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.store.snapshot.SnapshotRecord.OfKey;
import io.unibus.store.snapshot.SnapshotRecord.OfLink;
import io.unibus.store.snapshot.SnapshotRecord.OfMember;
import io.unibus.store.snapshot.SnapshotRecord.OfRoom;
import java.util.Optional;

/**
 * Verifies that the records of a snapshot form a consistent control plane. Every member, sealed key and link must
 * belong to a room, and no room may have the id of a deleted one. The owner of a room must be one of its members who
 * are owners. Members of an encrypted room need a sealed key of the current epoch. The links of a room must run without
 * gaps from the first one to the head, each with the hash of the previous link.
 *
 * <p>Reads the sections in parallel, room by room, in constant memory. Does not check that subjects are unique, which
 * the target does, nor the other rules of chains, which are verified by whoever accepts a link.
 */
public final class Integrity {
    private final PeekedCursor rooms;
    private final PeekedCursor members;
    private final PeekedCursor keys;
    private final PeekedCursor links;
    private final PeekedCursor deleted;

    private Integrity(
            PeekedCursor rooms, PeekedCursor members, PeekedCursor keys, PeekedCursor links, PeekedCursor deleted) {
        this.rooms = rooms;
        this.members = members;
        this.keys = keys;
        this.links = links;
        this.deleted = deleted;
    }

    /** @throws SnapshotException naming the first record that does not fit */
    public static void require(SnapshotSource source) {
        try (PeekedCursor rooms = new PeekedCursor(source.from(SnapshotSection.ROOMS));
                PeekedCursor members = new PeekedCursor(source.from(SnapshotSection.MEMBERS));
                PeekedCursor keys = new PeekedCursor(source.from(SnapshotSection.SEALED_KEYS));
                PeekedCursor links = new PeekedCursor(source.from(SnapshotSection.LINKS));
                PeekedCursor deleted = new PeekedCursor(source.from(SnapshotSection.DELETED_ROOMS))) {
            new Integrity(rooms, members, keys, links, deleted).check();
        }
    }

    private void check() {
        for (Optional<SnapshotRecord> record = rooms.peek();
                record.isPresent() && record.get() instanceof OfRoom room;
                record = rooms.peek()) {
            rooms.skip();
            requireNotDeleted(room);
            checkRoom(room.room());
            checkChain(room);
        }
        members.peek().filter(OfMember.class::isInstance).ifPresent(Integrity::failOrphan);
        nextKey().ifPresent(Integrity::failOrphan);
        links.peek().filter(OfLink.class::isInstance).ifPresent(Integrity::failOrphan);
    }

    private void requireNotDeleted(OfRoom room) {
        while (nextDeleted()
                .filter(record -> record.first().compareTo(room.first()) < 0)
                .isPresent()) {
            deleted.skip();
        }
        if (nextDeleted().filter(record -> record.first().equals(room.first())).isPresent()) {
            throw new SnapshotException(room.name() + " is also among the deleted rooms");
        }
    }

    private Optional<SnapshotRecord> nextDeleted() {
        return deleted.peek().filter(SnapshotRecord.OfDeletedRoom.class::isInstance);
    }

    /** Returns the next sealed key, or empty after the last one. */
    private Optional<SnapshotRecord> nextKey() {
        return keys.peek().filter(OfKey.class::isInstance);
    }

    private void checkChain(OfRoom room) {
        long number = 0;
        ChainDigest last = ChainDigest.NONE;
        Optional<RightsTable> rights = Optional.empty();
        for (Optional<SnapshotRecord> record = links.peek();
                record.isPresent() && record.get() instanceof OfLink link && belongs(link, room.room());
                record = links.peek()) {
            links.skip();
            number++;
            if (link.number() != number) {
                throw new SnapshotException("link " + number + " is missing before " + link.name());
            }
            if (!link.link().content().previous().equals(last)) {
                throw new SnapshotException(link.name() + " does not have the hash of the previous link");
            }
            last = link.link().hash();
            rights = link.link().content().rights();
        }
        requireHead(room, number == 0 ? Optional.empty() : Optional.of(new ChainHead(number, last)));
        if (!room.rights().equals(rights)) {
            throw new SnapshotException(room.name() + " has other rights than its last link");
        }
    }

    private static void requireHead(OfRoom room, Optional<ChainHead> last) {
        if (!room.head().equals(last)) {
            throw new SnapshotException(room.name() + " names "
                    + room.head().map(Integrity::text).orElse("no link") + " as its head, but its last link is "
                    + last.map(Integrity::text).orElse("missing"));
        }
    }

    private static String text(ChainHead head) {
        return head.number() + " " + head.hash();
    }

    private void checkRoom(Room room) {
        boolean ownerFound = false;
        skipKeysOfPastEpochs(room);
        for (Optional<SnapshotRecord> record = members.peek();
                record.isPresent() && record.get() instanceof OfMember member && belongs(member, room);
                record = members.peek()) {
            members.skip();
            ownerFound |=
                    member.member().isOwner() && member.member().endpoint().equals(room.owner());
            if (room.policy().encrypted()) {
                requireKey(room, member);
            }
        }
        if (!ownerFound) {
            throw new SnapshotException("room " + room.roomId() + " names " + room.owner()
                    + " as its owner, but that endpoint is not an owner among its members");
        }
        checkRemainingKeys(room);
    }

    private void skipKeysOfPastEpochs(Room room) {
        for (Optional<SnapshotRecord> record = nextKey();
                record.isPresent()
                        && belongs(record.get(), room)
                        && record.get().number() < room.epoch().number();
                record = nextKey()) {
            keys.skip();
        }
    }

    /** Requires a key of the member. Skips the keys of former members, which are stored between those of members. */
    private void requireKey(Room room, OfMember member) {
        Optional<SnapshotRecord> record = nextKey();
        while (record.isPresent()
                && belongs(record.get(), room)
                && record.get().last().compareTo(member.last()) < 0) {
            keys.skip();
            record = nextKey();
        }
        if (record.isEmpty()
                || !belongs(record.get(), room)
                || !record.get().last().equals(member.last())) {
            throw new SnapshotException(member.name() + " has no sealed key of the room's epoch " + room.epoch());
        }
    }

    private void checkRemainingKeys(Room room) {
        for (Optional<SnapshotRecord> record = nextKey();
                record.isPresent() && belongs(record.get(), room);
                record = nextKey()) {
            if (!room.policy().encrypted()) {
                throw new SnapshotException(record.get().name() + " exists, but the room is not encrypted");
            }
            if (record.get().number() > room.epoch().number()) {
                throw new SnapshotException(record.get().name() + " exists, but the room is at epoch " + room.epoch());
            }
            keys.skip();
        }
    }

    /**
     * Returns whether a record belongs to the room. Fails if it belongs to an earlier room id, since that room does not
     * exist.
     */
    private static boolean belongs(SnapshotRecord record, Room room) {
        int order = record.first().compareTo(room.roomId().value());
        if (order < 0) {
            failOrphan(record);
        }
        return order == 0;
    }

    private static void failOrphan(SnapshotRecord record) {
        throw new SnapshotException(record.name() + " exists, but its room does not");
    }
}

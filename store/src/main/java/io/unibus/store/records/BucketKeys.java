package io.unibus.store.records;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.invitation.InvitationId;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Builds and parses the keys of the buckets. Keys that begin with an underscore are no records, except those of invitations. The key of a member
 * or of a sealed key begins with the room id, so an id that begins with an underscore is escaped there with an equals
 * sign, which no room id has.
 */
public final class BucketKeys {
    private static final String ROOM = "room.";
    private static final String SUBJECT = "subject.";
    private static final String USER = "user.";
    private static final String LINK = "link.";
    private static final String TAKEN_HANDLE = "_handle.";
    private static final String INVITATION = "_invitation.";
    private static final String IMPORT = "_import.";
    private static final char ESCAPE = '=';

    private BucketKeys() {}

    public record OfMember(RoomId room, Endpoint endpoint) {}

    public record OfEpoch(RoomId room, Epoch epoch) {}

    public record OfLink(RoomId room, long number) {}

    /**
     * The parts of a sealed key's key.
     *
     * @param set the name of the key set
     */
    public record OfSealedKey(RoomId room, Epoch epoch, String set, Endpoint endpoint) {}

    /** Returns whether a key is that of a record. The other keys belong to read barriers, markers and taken handles. */
    public static boolean isRecord(String key) {
        return !key.startsWith("_") || isInvitation(key);
    }

    public static String room(RoomId room) {
        return ROOM + room;
    }

    public static RoomId parseRoom(String key) {
        return new RoomId(after(ROOM, key));
    }

    public static String subject(Subject subject) {
        return SUBJECT
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(subject.value().getBytes(StandardCharsets.US_ASCII));
    }

    public static boolean isSubject(String key) {
        return key.startsWith(SUBJECT);
    }

    public static Subject parseSubject(String key) {
        try {
            return new Subject(
                    new String(Base64.getUrlDecoder().decode(after(SUBJECT, key)), StandardCharsets.US_ASCII));
        } catch (MalformedException e) {
            throw e;
        } catch (IllegalArgumentException e) {
            throw malformed(key);
        }
    }

    public static String link(RoomId room, long number) {
        return LINK + room + "." + number;
    }

    public static boolean isLink(String key) {
        return key.startsWith(LINK);
    }

    public static OfLink parseLink(String key) {
        String[] parts = parts(after(LINK, key), 2);
        try {
            long number = Long.parseLong(parts[1]);
            OfLink link = new OfLink(new RoomId(parts[0]), number);
            if (number >= 1 && link(link.room(), number).equals(key)) {
                return link;
            }
        } catch (NumberFormatException e) {
            throw malformed(key);
        }
        throw malformed(key);
    }

    public static String user(Endpoint endpoint) {
        return USER + endpoint;
    }

    public static Endpoint parseUser(String key) {
        return new Endpoint(after(USER, key));
    }

    /**
     * Returns the key that is written whenever a user takes a handle. Its value is empty; only its revision matters.
     */
    public static String takenHandle(Handle handle) {
        return TAKEN_HANDLE
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(handle.folded().getBytes(StandardCharsets.UTF_8));
    }

    public static boolean isTakenHandle(String key) {
        return key.startsWith(TAKEN_HANDLE);
    }

    public static String invitation(InvitationId id) {
        return INVITATION + id;
    }

    public static boolean isInvitation(String key) {
        return key.startsWith(INVITATION);
    }

    public static InvitationId parseInvitation(String key) {
        return new InvitationId(after(INVITATION, key));
    }

    /** Returns the key of a part of the last import. */
    public static String importPart(int index) {
        return IMPORT + index;
    }

    public static boolean isImportPart(String key) {
        return key.startsWith(IMPORT);
    }

    public static String member(RoomId room, Endpoint endpoint) {
        return escaped(room) + "." + endpoint;
    }

    public static OfMember parseMember(String key) {
        String[] parts = parts(key, 2);
        return new OfMember(unescaped(parts[0]), new Endpoint(parts[1]));
    }

    public static String roomByMember(Endpoint endpoint, RoomId room) {
        return endpoint + "." + room;
    }

    public static OfMember parseRoomByMember(String key) {
        String[] parts = parts(key, 2);
        return new OfMember(new RoomId(parts[1]), new Endpoint(parts[0]));
    }

    public static String sealedKey(RoomId room, Epoch epoch, String set, Endpoint endpoint) {
        return escaped(room) + "." + epoch + "." + set + "." + endpoint;
    }

    public static OfSealedKey parseSealedKey(String key) {
        String[] parts = parts(key, 4);
        return new OfSealedKey(unescaped(parts[0]), Epoch.parse(parts[1]), parts[2], new Endpoint(parts[3]));
    }

    /** Returns the key of the {@link PastEpoch} of an epoch. */
    public static String pastEpoch(RoomId room, Epoch epoch) {
        return escaped(room) + "." + epoch;
    }

    public static OfEpoch parsePastEpoch(String key) {
        String[] parts = parts(key, 2);
        return new OfEpoch(unescaped(parts[0]), Epoch.parse(parts[1]));
    }

    public static boolean isPastEpoch(String key) {
        return key.split("\\.", -1).length == 2;
    }

    /** Returns a pattern that matches all sealed keys and all {@link PastEpoch}s of a room. */
    public static String allSealedKeys(RoomId room) {
        return escaped(room) + ".>";
    }

    /** Returns a pattern that matches all links of a room. */
    public static String allLinks(RoomId room) {
        return LINK + room + ".>";
    }

    /** Returns a pattern that matches all members of a room. */
    public static String allMembers(RoomId room) {
        return escaped(room) + ".>";
    }

    /** Returns a pattern that matches a room in the lists of all its members. */
    public static String allRoomsByMember(RoomId room) {
        return "*." + room;
    }

    private static String escaped(RoomId room) {
        return room.value().startsWith("_") ? ESCAPE + room.value() : room.value();
    }

    private static RoomId unescaped(String text) {
        return new RoomId(text.startsWith(ESCAPE + "_") ? text.substring(1) : text);
    }

    private static String after(String prefix, String key) {
        if (!key.startsWith(prefix)) {
            throw malformed(key);
        }
        return key.substring(prefix.length());
    }

    private static String[] parts(String key, int number) {
        String[] parts = key.split("\\.", -1);
        if (parts.length != number) {
            throw malformed(key);
        }
        return parts;
    }

    private static MalformedException malformed(String key) {
        return new MalformedException("key", "this version knows no record with the key " + key);
    }
}

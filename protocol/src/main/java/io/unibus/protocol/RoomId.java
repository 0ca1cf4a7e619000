package io.unibus.protocol;

import java.security.SecureRandom;

/** The permanent name of a room: 1 to 64 characters of {@code A-Z a-z 0-9 _ -}. Case matters. */
public record RoomId(String value) implements Comparable<RoomId> {
    /** The 32 digits of generated ids, ordered by value: those of Crockford's base 32, in lower case. */
    public static final String DIGITS = "0123456789abcdefghjkmnpqrstvwxyz";

    private static final int MAX_LENGTH = 64;
    private static final int RANDOM_LENGTH = 26;

    /** @throws MalformedException when it has another form */
    public RoomId {
        if (value.isEmpty() || value.length() > MAX_LENGTH || !Subject.isToken(value, 0, value.length())) {
            throw new MalformedException("room-id", "a room id has 1 to 64 characters of A-Z a-z 0-9 _ -");
        }
    }

    /** Returns a new id of 130 random bits. */
    public static RoomId random(SecureRandom random) {
        byte[] bytes = new byte[RANDOM_LENGTH];
        random.nextBytes(bytes);
        StringBuilder id = new StringBuilder(RANDOM_LENGTH);
        for (byte next : bytes) {
            id.append(DIGITS.charAt(Byte.toUnsignedInt(next) % DIGITS.length()));
        }
        return new RoomId(id.toString());
    }

    /** Returns whether this looks like an id that {@link #random} has made. */
    public boolean isGenerated() {
        return value.length() == RANDOM_LENGTH && value.chars().allMatch(digit -> DIGITS.indexOf(digit) >= 0);
    }

    @Override
    public int compareTo(RoomId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}

package io.unibus.protocol;

/**
 * The NATS subject of a room: tokens of {@code A-Z a-z 0-9 _ -} joined by dots, at most 255 characters, without
 * wildcards. Subjects that begin with an underscore ({@link BusSubjects}) or a dollar sign are reserved for the bus.
 */
public record Subject(String value) {
    private static final int MAX_LENGTH = 255;

    /** @throws MalformedException when it has another form */
    public Subject {
        if (value.length() > MAX_LENGTH || value.startsWith("_") || !hasOnlyTokens(value)) {
            throw new MalformedException(
                    "subject",
                    "a subject is at most 255 characters: tokens of A-Z a-z 0-9 _ - joined by dots,"
                            + " not beginning with an underscore, without * and >");
        }
    }

    private static boolean hasOnlyTokens(String text) {
        int from = 0;
        for (int dot = text.indexOf('.'); dot >= 0; dot = text.indexOf('.', from)) {
            if (!isToken(text, from, dot)) {
                return false;
            }
            from = dot + 1;
        }
        return isToken(text, from, text.length());
    }

    /** Returns whether a part of a text is one token: one or more characters of {@code A-Z a-z 0-9 _ -}. */
    static boolean isToken(String text, int from, int end) {
        for (int at = from; at < end; at++) {
            char c = text.charAt(at);
            if (!((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || c == '_' || c == '-')) {
                return false;
            }
        }
        return end > from;
    }

    /** Returns the subject of a room whose creator specified none. */
    public static Subject defaultFor(RoomId room) {
        return new Subject("room." + room.value());
    }

    @Override
    public String toString() {
        return value;
    }
}

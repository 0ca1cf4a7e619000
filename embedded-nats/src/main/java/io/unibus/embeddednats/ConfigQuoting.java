package io.unibus.embeddednats;

/** Quotes strings for the server's configuration and for JSON. */
final class ConfigQuoting {
    private ConfigQuoting() {}

    /**
     * Returns the value. Names, addresses, keys and paths must be plain: not empty, and without control characters
     * such as line breaks.
     *
     * @throws IllegalArgumentException for any other value
     */
    static String requirePlain(String what, String value) {
        if (value.isEmpty()) {
            throw new IllegalArgumentException("the " + what + " is empty");
        }
        if (value.codePoints().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the " + what + " holds control characters");
        }
        return value;
    }

    /** Returns a plain value in double quotes, valid both in JSON and in the server's configuration. */
    static String quoted(String value) {
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}

package io.unibus.protocol.message;

import io.unibus.protocol.MalformedException;
import java.util.Locale;
import java.util.Map;

/** The forms and sizes that senders keep to and receivers require. A method throws {@link MalformedException}, or returns its argument. */
public final class MessageLimits {
    /** The maximum length of one {@code part}. */
    public static final int MAX_PART_BYTES = 128 * 1024;
    /** The maximum number of services for calls of one instance. */
    public static final int MAX_SERVICES = 32;
    /** The maximum number of services in an announcement. Those after the first 32 take jobs, and have no description. */
    public static final int MAX_ANNOUNCED_SERVICES = 2_048;
    /** The maximum number of calls that a service handles at once. */
    public static final int MAX_CAPACITY = 1_024;
    /** The maximum length of the text of an error, in characters. */
    public static final int MAX_TEXT_LENGTH = 2_048;

    private static final int MAX_NAME_LENGTH = 64;
    private static final int MAX_DESCRIPTION_LENGTH = 256;
    private static final int MAX_HEADERS = 32;
    private static final int MAX_HEADER_LENGTH = 8_192;

    private MessageLimits() {}

    public static String requireService(String name) {
        return requireName("service", "the name of a service", name);
    }

    public static String requireCode(String code) {
        return requireName("error-code", "an error code", code);
    }

    private static String requireName(String what, String subject, String name) {
        boolean isValid = !name.isEmpty() && name.length() <= MAX_NAME_LENGTH;
        for (int i = 0; isValid && i < name.length(); i++) {
            char c = name.charAt(i);
            isValid = (c < 128 && Character.isLetterOrDigit(c)) || (i > 0 && "._-/".indexOf(c) >= 0);
        }
        if (!isValid) {
            throw new MalformedException(
                    what,
                    subject + " has 1 to " + MAX_NAME_LENGTH
                            + " characters of A-Z a-z 0-9 . _ - /, and begins with a letter or digit");
        }
        return name;
    }

    public static String requireDescription(String text) {
        if (text.length() > MAX_DESCRIPTION_LENGTH) {
            throw new MalformedException(
                    "description", "a description has at most " + MAX_DESCRIPTION_LENGTH + " characters");
        }
        return text;
    }

    public static int requireCapacity(int capacity) {
        if (capacity < 1 || capacity > MAX_CAPACITY) {
            throw new MalformedException("concurrency", "it is from 1 to " + MAX_CAPACITY + ", not " + capacity);
        }
        return capacity;
    }

    /** Requires at most 32 headers of 8,192 characters in all, whose values fit into a line of HTTP or an environment. */
    public static Map<String, String> requireHeaders(Map<String, String> headers) {
        int length = 0;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            String name = requireName("header", "the name of a header", header.getKey());
            if (!name.equals(name.toLowerCase(Locale.ROOT))) {
                throw new MalformedException("header", "the name of a header is in lower case");
            }
            if (header.getValue().chars().anyMatch(c -> Character.isISOControl(c) && c != '\t')) {
                throw new MalformedException("header", "the value of " + name + " has a control character");
            }
            length += name.length() + header.getValue().length();
        }
        if (headers.size() > MAX_HEADERS || length > MAX_HEADER_LENGTH) {
            throw new MalformedException(
                    "header",
                    "a call has at most " + MAX_HEADERS + " headers with " + MAX_HEADER_LENGTH
                            + " characters in all: send more in its body");
        }
        return headers;
    }
}

package io.unibus.protocol;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A format of stored data, and its newest version that this program knows. Data that names no version has version 1.
 * Newer data must be refused before any of it is interpreted or changed. Not part of the library's API.
 *
 * <p>JSON names its version in the field {@code format_version}. Other data begins with a tag such as {@code
 * unibus-cluster-key-1}, and a directory has its tag in the file {@value #DIRECTORY_FILE}.
 *
 * @param name the words of the tag, such as {@code cluster-key}
 */
public record StoredFormat(String name, int version) {
    /** The name of the file with the tag of a directory. */
    public static final String DIRECTORY_FILE = "format-version";

    private static final String FIELD = "format_version";

    /** Returns the tag of the version that this program writes. */
    public String tag() {
        return "unibus-" + name + "-" + version;
    }

    /** Writes the field with the version that this program writes. */
    public void writeField(JsonWriter json) {
        json.field(FIELD, version);
    }

    /**
     * Returns why a JSON object is too new, and what to do; empty if it is not.
     *
     * @param what names the data in the message
     * @throws MalformedException when its version is no number
     */
    public Optional<String> refusal(String what, JsonObject json) {
        return json.number(FIELD).flatMap(found -> refusal(what, found));
    }

    /**
     * Returns why data that begins with the given text is too new, and what to do; empty if it is not, or has no tag of
     * this format. The message repeats nothing of the text but the version.
     *
     * @param what names the data in the message
     */
    public Optional<String> refusal(String what, String beginning) {
        Matcher tag = Pattern.compile("unibus-" + Pattern.quote(name) + "-([0-9]{1,9})")
                .matcher(beginning);
        return tag.lookingAt() ? refusal(what, Long.parseLong(tag.group(1))) : Optional.empty();
    }

    private Optional<String> refusal(String what, long found) {
        return found <= version
                ? Optional.empty()
                : Optional.of(what + " has format version " + found + ", newer than the " + version
                        + " that this unibus knows: use the unibus that wrote it, or a newer one; it was not changed");
    }
}

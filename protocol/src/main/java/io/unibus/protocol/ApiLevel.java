package io.unibus.protocol;

import java.util.regex.Pattern;

/**
 * The set of fields in answers that a client understands, which it names in the header {@value Headers#API_LEVEL}. A
 * node leaves out the fields of higher levels, since clients of 0.1 refuse fields that they do not know.
 *
 * <p>To add a field to a response, write it inside {@code json.since(ApiLevel.V5, ...)}, with the level of the coming
 * release; the first new field after a release adds a constant. In {@code docs/openapi.yaml}, give it that
 * {@code x-api-level} and do not list it as {@code required}. Read it as optional, after
 * {@code JsonObject.parseAnswer}: older nodes do not send it. {@code AnswerFieldsIT} must meet it once;
 * {@code api/http-level-1.txt} never changes.
 *
 * @see JsonWriter#since
 */
public enum ApiLevel {
    /** The fields of 0.1, and the level of a request without the header. */
    V1(1),
    /** The fields of 0.2. */
    V2(2),
    /** The fields of 0.3. */
    V3(3),
    /** The fields of 0.4. */
    V4(4),
    /** The fields of 0.5. */
    V5(5);

    private static final Pattern FORM = Pattern.compile("[1-9][0-9]{0,8}");

    private final int number;

    ApiLevel(int number) {
        this.number = number;
    }

    /** Returns the highest level of this version. */
    public static ApiLevel latest() {
        return V5;
    }

    /**
     * Parses the value of the header. A level that this version does not know yet counts as its latest.
     *
     * @throws MalformedException when it is not a whole number from 1 on
     */
    public static ApiLevel parse(String text) {
        if (!FORM.matcher(text).matches()) {
            throw new MalformedException("api-level", "an API level is a whole number, 1 or more");
        }
        return values()[Math.min(Integer.parseInt(text), latest().number()) - 1];
    }

    /** Returns the value of the header for this level. */
    public int number() {
        return number;
    }
}

package io.unibus.protocol.internal.text;

import java.util.regex.Pattern;

/** Explains why the URL of a node is refused although it looks right. */
public final class TypedUrl {
    private static final Pattern UNDERSCORE = Pattern.compile("\\w+://[\\w.-]*_[^@]*");

    private TypedUrl() {}

    /** Returns a clause to append to the refusal, or empty text. Neither jnats nor Java's TLS takes a name with an underscore. */
    public static String advice(String url) {
        return UNDERSCORE.matcher(url).matches()
                ? "; the host name of a node cannot have an underscore, so give the host an alias without one"
                : "";
    }
}

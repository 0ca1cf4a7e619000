package io.unibus.node.config;

import io.unibus.protocol.SignedRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The site of a web page (RFC 6454), in lower case.
 *
 * @param authority the host, with the port unless that is the scheme's default
 */
public record WebOrigin(String scheme, String authority) {
    private static final Pattern FORM =
            Pattern.compile("(?<scheme>https?)://(?<authority>([a-z0-9._-]+|\\[[0-9a-f:.]+])(:\\d{1,5})?)/?");

    /** Parses an origin; empty if the text is none, as the {@code null} of a sandboxed page. */
    public static Optional<WebOrigin> parse(String text) {
        Matcher form = FORM.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!form.matches()) {
            return Optional.empty();
        }
        String scheme = form.group("scheme");
        return Optional.of(new WebOrigin(scheme, SignedRequest.authority(scheme, form.group("authority"))));
    }

    static List<WebOrigin> parseList(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(origin -> parse(origin)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "it must be origins like https://app.example or http://localhost:5173, with commas,"
                                        + " without a path or a wildcard")))
                .toList();
    }
}

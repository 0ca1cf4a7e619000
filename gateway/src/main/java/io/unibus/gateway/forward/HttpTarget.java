package io.unibus.gateway.forward;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The URL of a server, and the addresses below it that a caller may reach. */
public record HttpTarget(URI url) {
    private static final Pattern PATH_AND_QUERY = Pattern.compile("[/?][!-~&&[^#]]*");
    private static final Pattern AMBIGUOUS = Pattern.compile("//|[\\p{Cntrl}\\uFFFD]");
    /** Matches a backslash, or a segment that some server takes for the parent, such as {@code ..;x}. */
    private static final Pattern UPWARDS = Pattern.compile("\\\\|/ *+\\.\\.[. +]*+([/;?#\\p{Cntrl}]|$)");

    private static final Pattern ESCAPE = Pattern.compile("%(?:[uU]00)?(\\p{XDigit}{2})");
    private static final int MAX_DECODINGS = 4;

    /** Matches a name with an underscore, as containers have them. {@link URI} finds neither host nor port in it. */
    private static final Pattern UNDERSCORED = Pattern.compile("(?=.*_)(?<host>[\\w.-]+)(?::(?<port>\\d{1,5}))?");

    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException with a text that does not repeat the URL, which may hold a secret
     */
    public static HttpTarget parse(String text) {
        HttpTarget target = uriOf(text)
                .filter(url -> "http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                .filter(url -> url.getHost() != null || underscored(url).isPresent())
                .filter(url -> url.getUserInfo() == null && url.getFragment() == null)
                .map(HttpTarget::new)
                .filter(parsed -> parsed.port() <= 0xFFFF)
                .orElseThrow(() -> new IllegalArgumentException(
                        "it must be a URL like http://127.0.0.1:8000/api, without a user or a fragment"));
        if (target.isSecure() && underscored(target.url).isPresent()) {
            throw new IllegalArgumentException(
                    "no certificate is valid for a host name with an underscore: give the host an alias without one");
        }
        return target;
    }

    private static Optional<Matcher> underscored(URI url) {
        return Optional.ofNullable(url.getRawAuthority())
                .map(UNDERSCORED::matcher)
                .filter(Matcher::matches);
    }

    private static Optional<URI> uriOf(String text) {
        try {
            return Optional.of(URI.create(new URI(text).toASCIIString()));
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /**
     * Appends a caller's path and query, which may be empty, to the path of the URL, and returns the request target.
     *
     * @throws IllegalArgumentException when the result might lie outside the URL
     */
    public String resolve(String path) {
        String base = url.getRawPath().isEmpty() ? "/" : url.getRawPath();
        if (path.isEmpty()) {
            return url.getRawQuery() == null ? base : base + "?" + url.getRawQuery();
        }
        if (url.getRawQuery() != null) {
            throw new IllegalArgumentException("this service takes no path");
        }
        if (!PATH_AND_QUERY.matcher(path).matches() || !staysBelow(path.split("\\?", 2)[0])) {
            throw new IllegalArgumentException(
                    "the path must be like /models?page=2, percent-encoded, and without /../ or //");
        }
        return (path.startsWith("/") ? base.replaceFirst("/$", "") : base) + path;
    }

    /** Returns whether no server would resolve a path upwards, even one that decodes it more than once. */
    public static boolean staysBelow(String rawPath) {
        String path;
        try {
            path = URLDecoder.decode(rawPath.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return false;
        }
        if (AMBIGUOUS.matcher(path).find()) {
            return false;
        }
        for (int i = 0; i < MAX_DECODINGS && !UPWARDS.matcher(path).find(); i++) {
            Matcher escapes = ESCAPE.matcher(path);
            if (!escapes.find()) {
                return true;
            }
            path = escapes.replaceAll(
                    escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
        }
        return false;
    }

    boolean isSecure() {
        return url.getScheme().equals("https");
    }

    /** Returns the name or address of the server, without the brackets of IPv6. */
    String host() {
        return hostInUrl().replace("[", "").replace("]", "");
    }

    public String hostInUrl() {
        return underscored(url).map(name -> name.group("host")).orElseGet(url::getHost);
    }

    public int port() {
        int given = underscored(url)
                .map(name -> name.group("port"))
                .map(Integer::parseInt)
                .orElseGet(url::getPort);
        return given >= 0 ? given : defaultPort();
    }

    /** Returns the value of {@code Host}. */
    public String authority() {
        return hostInUrl() + (port() == defaultPort() ? "" : ":" + port());
    }

    private int defaultPort() {
        return isSecure() ? 443 : 80;
    }
}

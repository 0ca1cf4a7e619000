package io.unibus.cli.call;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The URL of a server that a command offers with {@code --http}, and the addresses below it that a caller may reach. */
public record HttpTarget(URI url) {
    /** Matches a decoded path that some server would resolve upwards, also after decoding it again. */
    private static final Pattern AMBIGUOUS = Pattern.compile("\\.\\.|//|[\\\\%\\p{Cntrl}\\uFFFD]");

    /** Converts the option's value. Its errors do not repeat the URL, which may hold a secret. */
    public static final class Converter implements ITypeConverter<HttpTarget> {
        @Override
        public HttpTarget convert(String text) {
            return parse(text)
                    .filter(url -> "http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                    .filter(url -> url.getHost() != null && url.getPort() <= 0xFFFF)
                    .filter(url -> url.getUserInfo() == null && url.getFragment() == null)
                    .map(HttpTarget::new)
                    .orElseThrow(() -> new TypeConversionException(
                            "it must be a URL like http://127.0.0.1:8000/api, without a user or a fragment"));
        }
    }

    /**
     * Returns the URL with a caller's path and query appended.
     *
     * @throws IllegalArgumentException when the result might lie outside the URL
     */
    URI resolve(String path) {
        if (path.isEmpty()) {
            return url;
        }
        if (url.getRawQuery() != null) {
            throw new IllegalArgumentException("this service takes no http-path");
        }
        String base = path.startsWith("/") ? url.toString().replaceFirst("/$", "") : url.toString();
        return parse(path)
                .filter(relative -> (path.startsWith("/") && !path.startsWith("//")) || path.startsWith("?"))
                .filter(relative ->
                        relative.getFragment() == null && path.chars().allMatch(c -> c < 0x7F))
                .filter(relative -> !AMBIGUOUS.matcher(relative.getPath()).find())
                .flatMap(relative -> parse(base + path))
                .orElseThrow(() -> new IllegalArgumentException(
                        "http-path must be like /models?page=2, percent-encoded, and without .. or //"));
    }

    private static Optional<URI> parse(String text) {
        try {
            return Optional.of(new URI(text));
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}

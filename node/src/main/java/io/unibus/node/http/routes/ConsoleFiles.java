package io.unibus.node.http.routes;

import io.unibus.node.http.exchange.HttpAnswer;
import io.unibus.node.http.exchange.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The console's page and the files that it loads, from the resources in {@code console}. They hold no data: the page's
 * scripts ask for it.
 */
public final class ConsoleFiles {
    private static final String FOLDER = "/console/page/";
    private static final Pattern FILE = Pattern.compile(FOLDER + "([a-z]+\\.(js|css|svg))");
    private static final Map<String, String> MEDIA_TYPES =
            Map.of("js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

    /** The script that builds elements, which the console shares with the room page. */
    private static final String TOOLKIT = "/io/unibus/gateway/chat/dom.js";

    /** Allows nothing inline or from elsewhere, and no script to turn text into markup. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    private static final Problem NO_SUCH_FILE =
            Problem.of(404, "no-such-route", "The console has no such file; load its page again.");

    private ConsoleFiles() {}

    /** Returns the page for the path {@code /}, and its files for {@code /console/page/NAME}. */
    public static Optional<HttpAnswer> find(String path) {
        if (path.equals("/")) {
            return read("index.html", "text/html");
        }
        Matcher file = FILE.matcher(path);
        return file.matches()
                ? read(file.group(1), MEDIA_TYPES.getOrDefault(file.group(2), "text/plain"))
                : Optional.empty();
    }

    /** Returns the page that a node serves in place of the console, which says how to open that. */
    static HttpAnswer signpost() {
        return read("signpost.html", "text/html").orElseThrow();
    }

    static HttpAnswer file(String name) {
        return find(FOLDER + name).orElseGet(NO_SUCH_FILE::answer);
    }

    private static Optional<HttpAnswer> read(String name, String mediaType) {
        String resource = name.equals("dom.js") ? TOOLKIT : "console/" + name;
        try (InputStream file = ConsoleFiles.class.getResourceAsStream(resource)) {
            if (file == null) {
                return Optional.empty();
            }
            return Optional.of(HttpAnswer.text(mediaType, new String(file.readAllBytes(), StandardCharsets.UTF_8))
                    .withHeader("Content-Security-Policy", POLICY)
                    .withHeader("Cross-Origin-Resource-Policy", "same-origin"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

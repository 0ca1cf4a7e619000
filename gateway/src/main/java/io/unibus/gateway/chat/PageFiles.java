package io.unibus.gateway.chat;

import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.loopback.HttpProblem;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves the files of the page from the jar. They hold no secret. */
final class PageFiles {
    private static final Pattern FILE = Pattern.compile("/([a-z-]+\\.(html|css|js|svg))");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

    /** With trusted types and no policy for them, the browser refuses to parse any string as markup. */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:;"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types 'none'";

    private PageFiles() {}

    /** Sets the headers that keep other origins from embedding an answer, and the page from loading anything else. */
    static void protect(Exchange exchange) {
        exchange.setHeader("Content-Security-Policy", POLICY);
        exchange.setHeader("Cross-Origin-Resource-Policy", "same-origin");
        exchange.setHeader("Cross-Origin-Opener-Policy", "same-origin");
        exchange.setHeader("X-Content-Type-Options", "nosniff");
        exchange.setHeader("X-DNS-Prefetch-Control", "off"); // the name in a link can carry a secret
        exchange.setHeader("Cache-Control", "no-store");
    }

    private static @Nullable InputStream open(String name) throws IOException {
        return name.equals("marked.js") ? openParser() : PageFiles.class.getResourceAsStream(name);
    }

    /** Opens the Markdown parser. Its path in the WebJar has the version. */
    private static @Nullable InputStream openParser() throws IOException {
        try (InputStream description =
                PageFiles.class.getResourceAsStream("/META-INF/maven/org.webjars.npm/marked/pom.properties")) {
            if (description == null) {
                return null;
            }
            Properties artifact = new Properties();
            artifact.load(description);
            return PageFiles.class.getResourceAsStream(
                    "/META-INF/resources/webjars/marked/" + artifact.getProperty("version") + "/lib/marked.esm.js");
        }
    }

    static void serve(Exchange exchange) throws IOException {
        Matcher file = FILE.matcher(exchange.path().equals("/") ? "/index.html" : exchange.path());
        boolean isFile = exchange.method().equals("GET") && file.matches();
        try (InputStream content = isFile ? open(file.group(1)) : null) {
            if (content == null) {
                throw new HttpProblem(404, "not-found", "There is no such file: the page is at /.");
            }
            exchange.respond(
                    200, Objects.requireNonNull(TYPES.get(file.group(2))) + "; charset=utf-8", content.readAllBytes());
        }
    }
}

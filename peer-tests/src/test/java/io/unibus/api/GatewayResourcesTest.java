package io.unibus.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Generates the gateway's routes and its OpenAPI document from {@code api/gateway.txt}, and compares the committed ones. */
final class GatewayResourcesTest {
    private static final Path RESOURCES = Path.of("../gateway/src/main/resources/io/unibus/gateway/http");
    private static final String SAMPLE = """
            operation page  -- Get a page
              0.2 route GET /page none
              0.2 response Page
              0.2 query limit
              0.2 param limit? integer
              0.2 result more boolean

            operation search  -- Search the pages
              new route GET /search none
              new response Hits
              new query limit
              new param limit? integer
              new result more integer
            """;

    @Test
    void resourcesAreGeneratedFromTheDescription() throws IOException {
        GatewayDescription description = GatewayDescription.read();
        GatewayGaps gaps = new GatewayGaps("openapi");
        String routes = RoutesDocument.of(description);
        String openApi = OpenApiDocument.of(description, Files.readString(Path.of("../api/gateway-http.yaml")), gaps);

        assertThat(RoutesDocument.breaks(Files.readString(RESOURCES.resolve("routes.txt")), routes))
                .as("Changes that break programs which follow the docs of a release. If users gain by a break,"
                        + " delete its lines in routes.txt by hand too, and give the upgrade step in CHANGELOG.md")
                .isEmpty();
        gaps.assertIntended();
        assertCommitted("routes.txt", routes);
        assertCommitted("openapi.yaml", openApi);
    }

    @ParameterizedTest
    @CsvSource({
        "GET /page, GET /pages, 1",
        "/page none, /page fields, 1",
        "0.2 query limit, '', 1",
        "0.2 param limit? integer, 0.2 param limit? string, 1",
        "operation page, operation pages, 2",
        "GET /search, GET /hits, 0",
        "new query limit, '', 0",
        "Get a page, Read a page, 0"
    })
    void onlyChangesOfReleasedRoutesAreBreaks(String from, String to, int breaks) {
        String committed = RoutesDocument.of(GatewayDescription.parse(SAMPLE));
        String next = RoutesDocument.of(GatewayDescription.parse(SAMPLE.replace(from, to)));

        assertThat(RoutesDocument.breaks(committed, next)).hasSize(breaks);
    }

    @ParameterizedTest
    @CsvSource({
        "-- Get a page, '', operation page needs a summary",
        "new response Hits, '', operation search needs one line",
        "new query limit, query limit, the version of",
        "new query limit, new query limt, operation search has no param limt",
        "/search, /page, operation search needs a route of its own",
        "more integer, more count, has no value count",
        "Hits, Page, Page.more is both",
        "new param limit?, new param limit, limit is both"
    })
    void mistakeInTheDescriptionIsNamed(String from, String to, String message) {
        String text = SAMPLE.replace(from, to);

        assertThatThrownBy(() -> OpenApiDocument.of(GatewayDescription.parse(text), "{}", new GatewayGaps("openapi")))
                .hasMessageContaining(message);
    }

    private static void assertCommitted(String name, String text) throws IOException {
        if (Boolean.getBoolean("unibus.golden.write")) {
            Files.writeString(RESOURCES.resolve(name), text);
        }
        assertThat(RESOURCES.resolve(name))
                .as("run this test with -Dunibus.golden.write=true to write the file anew")
                .usingCharset(UTF_8)
                .hasContent(text);
    }
}

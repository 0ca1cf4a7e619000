package io.unibus.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.api.GatewayDescription;
import io.unibus.client.CallException;
import io.unibus.client.MessageLoss;
import io.unibus.client.call.PresenceEvent;
import io.unibus.client.invitation.InvitationInfo;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.gateway.operation.Operations;
import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.MemberRole;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the gateway's operations, routes and error codes with {@code api/gateway.txt}. {@code GatewayApiIT} compares the fields. */
final class GatewayApiTest {
    private static final String GATEWAY = "../gateway/src/main/java/io/unibus/gateway";
    private static final String COMMAND = "../cli/src/main/java/io/unibus/cli/gateway";
    private static final String CODE = "\\s*\"([a-z-]+)\"";

    private final GatewayDescription description;

    GatewayApiTest() throws IOException {
        description = GatewayDescription.read();
    }

    @Test
    void operationsAreTheDescribedOnes() {
        Set<String> operations = new TreeSet<>(Operations.names());
        operations.addAll(List.of("ack", "cancel", "send", "finish"));

        assertThat(operations).containsExactlyInAnyOrderElementsOf(description.names("operation"));
        assertThat(operations)
                .allSatisfy(name -> assertThat(Operations.isStream(name))
                        .as("%s is a stream", name)
                        .isEqualTo(
                                !description.lines("operation " + name, "item").isEmpty()));
    }

    @Test
    void routesAreTheDescribedOnes() {
        assertThat(Route.ALL).map(Route::operation).containsExactlyInAnyOrderElementsOf(description.names("operation"));
        for (Route route : Route.ALL) {
            String section = "operation " + route.operation();
            assertThat(description.lines(section, "route"))
                    .containsExactly(route.method() + " " + route.path() + " " + word(route.body()));
            assertThat(route.query().keySet())
                    .as(section)
                    .containsExactlyElementsOf(description.lines(section, "query").stream()
                            .map(line -> line.split(" ", 2)[0])
                            .toList());
        }
    }

    @Test
    void enumsHaveTheDescribedWords() {
        Map<String, Enum<?>[]> enums = Map.of(
                "role",
                MemberRole.values(),
                "presence-kind",
                PresenceEvent.Kind.values(),
                "job-state",
                JobInfo.State.values(),
                "job-phase",
                JobPhase.values(),
                "invitation-state",
                InvitationInfo.State.values(),
                "loss-cause",
                MessageLoss.Cause.values(),
                "ran",
                CallException.Ran.values());

        enums.forEach((name, constants) -> assertThat(Arrays.stream(constants).map(GatewayApiTest::word))
                .containsExactlyInAnyOrderElementsOf(description.lines("enum " + name, "word")));
    }

    @Test
    void errorsOfTheGatewayAreTheDescribedOnes() throws IOException {
        // Up to the next comma, since a condition may choose between two codes.
        String raised = "(?:new GatewayException\\(|Exception\\.class,|refuse\\(\\s*line,)[^,;]*";

        assertThat(findInSources(raised, GATEWAY, COMMAND))
                .flatMap(match ->
                        Pattern.compile(CODE).matcher(match.group()).results().toList())
                .map(match -> new GatewayException(match.group(1), ""))
                .map(error -> error.code() + " " + error.number() + " " + Problems.status(error))
                .hasSameElementsAs(description.lines("errors", "code"));
    }

    @Test
    void errorsOfCallsAreTheDescribedOnes() throws IllegalAccessException {
        List<String> errors = new ArrayList<>();
        for (Field constant : CallException.class.getFields()) {
            GatewayException error = GatewayException.of(new CallException((String) constant.get(null), ""));
            assertThat(error.number()).isEqualTo(-32000);
            errors.add(error.code() + " " + Problems.status(error));
        }

        assertThat(errors).hasSameElementsAs(description.lines("errors", "call"));
    }

    @Test
    void errorsOfTheHttpServerAreTheDescribedOnes() throws IOException {
        assertThat(findInSources("new HttpProblem\\(\\s*(\\d+)," + CODE, GATEWAY + "/http", GATEWAY + "/loopback"))
                .filteredOn(
                        match -> !match.group(2).equals("link-used")) // only the pages of chat and console have links
                .map(match -> match.group(2) + " " + match.group(1))
                .hasSameElementsAs(description.lines("errors", "http"));
    }

    /** Searches the source code, since error codes stand where they are raised, and many need a broken bus to occur. */
    private static List<MatchResult> findInSources(String pattern, String... directories) throws IOException {
        List<MatchResult> matches = new ArrayList<>();
        for (String directory : directories) {
            try (Stream<Path> files = Files.walk(Path.of(directory))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    Pattern.compile(pattern)
                            .matcher(Files.readString(file))
                            .results()
                            .forEach(matches::add);
                }
            }
        }
        return matches;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

package io.unibus.cluster.platforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.cluster.Command;
import io.unibus.cluster.GuideShell;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Types the manual's commands for containers on a host of namespaces. There, {@code docker.py} replays the last stage of
 * the Dockerfile and the settings of {@code compose.yaml}. No engine runs, and neither does the stage that builds the jar.
 */
final class ContainersIT {
    private static final String INNER_URLS = "'--public-url=https://a:8420,https://b:8420,https://c:8420'";
    private static final List<String> IN_NAMESPACES =
            List.of("unshare", "--net", "--pid", "--kill-child", "--mount-proc");

    private static final String SEND = """
            unibus room create team.chat --name alice --history 1h
            unibus send team.chat --transport nats 'from the host'
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    void assumeTools() {
        String problem = Command.problemOf(
                inNamespaces("sh", "-ec", "tini --version; socat -V; /usr/bin/python3 -c 'import yaml'"));
        assumeTrue(problem.isEmpty(), "this test needs root, and dev/install-test-tools --full: " + problem);
    }

    @Test
    void hostJoinsTheNodeOfTheManual() {
        String printed = type(
                "check_out \"$THIS_TREE\"",
                manual("docker run"),
                "docker wait-until-healthy unibus",
                manual("docker exec"),
                SEND,
                """
                orphan=$(docker exec unibus sh -c 'sleep infinity >/dev/null & echo $!')
                docker exec unibus sh -c "kill $orphan; while test -e /proc/$orphan; do sleep 0.1; done"
                docker exec unibus unibus ca >ca.pem
                curl -s --noproxy '*' --cacert ca.pem -w 'a stranger gets %{http_code}' https://localhost:8420/rooms
                unibus listen team.chat --until-end
                """);

        assertThat(printed).contains("a stranger gets 401").endsWith("alice: from the host\n");
    }

    @Test
    void hostJoinsTheClusterOfTheComposeFileAndOutlivesANode() {
        String printed = type("check_out \"$THIS_TREE\"", manual("docker compose"), SEND, """
                docker stop-and-remove a
                docker wait-until-healthy b
                docker wait-until-healthy c
                unibus send team.chat --transport nats 'without a'
                unibus listen team.chat --until-end
                """);

        assertThat(printed).endsWith("alice: from the host\nalice: without a\n");
    }

    @Test
    void volumeAndSettingsOfTheReleasedImageKeepWorking() {
        provideRelease(ReleasedTree.COMMIT);
        String start = """
                docker build -f packaging/Dockerfile -t unibus .
                docker run -d --name node -v data:/var/lib/unibus -v ./node.properties:/etc/node.properties:ro \
                    -e UNIBUS_CONFIG=/etc/node.properties -e UNIBUS_NATS=0.0.0.0:9001 -e UNIBUS_INSECURE=true \
                    -p 127.0.0.1:9000:9000 -p 127.0.0.1:9001:9001 unibus
                docker wait-until-healthy node
                """;

        String printed = type("""
                printf '%s\\n' http=0.0.0.0:9000 http-names=127.0.0.1:9000 >node.properties
                unibus identity new alice.seed
                export UNIBUS_URL=http://127.0.0.1:9000 UNIBUS_IDENTITY=alice.seed
                check_out "$RELEASED_TREE"
                """, start, SEND, """
                docker stop-and-remove node
                check_out "$THIS_TREE"
                """, start, """
                unibus send team.chat --transport nats 'after the upgrade'
                unibus listen team.chat --until-end
                """);

        assertThat(printed).endsWith("alice: from the host\nalice: after the upgrade\n");
    }

    /** The volumes of 0.4.0 (7d03c53) belong to nodes with other names, and their invitations lead into their own network by default. */
    @ParameterizedTest
    @CsvSource({ReleasedTree.COMMIT + ", " + INNER_URLS, "7d03c53, ''"})
    void volumesAndPeersOfTheReleasedComposeFileKeepWorking(String commit, String inviteOptions) {
        provideRelease(commit);
        variables.put("INVITE_OPTIONS", inviteOptions);

        String printed = type("""
                check_out "$RELEASED_TREE"
                unibus cluster-key cluster.key && chown root:8420 cluster.key && chmod 0440 cluster.key
                docker compose -f packaging/compose.yaml up --build --wait
                # This peer is in the network of the nodes. Its own node only keeps the container running.
                docker run -d --name peer -e XDG_CONFIG_HOME=/var/lib/unibus/config unibus node --http 127.0.0.1:0 --nats 127.0.0.1:0
                docker exec peer unibus join "$(docker exec a unibus invite --name bob --admin $INVITE_OPTIONS)"
                docker exec peer unibus room create team.chat --name bob --history 1h
                docker exec peer unibus send team.chat 'before the upgrade'

                docker stop-and-remove a b c
                check_out "$THIS_TREE"
                docker compose -f packaging/compose.yaml up --build --wait
                docker exec peer unibus send team.chat --transport nats 'after the upgrade'
                docker exec peer unibus join --profile carol \
                    "$(docker exec a unibus invite --name carol --public-url https://a:8420,https://b:8420,https://c:8420)"
                docker exec peer unibus listen team.chat --until-end
                """);

        assertThat(printed).endsWith("bob: before the upgrade\nbob: after the upgrade\n");
    }

    private void provideRelease(String commit) {
        variables.put(
                "RELEASED_TREE",
                ReleasedTree.ofCommit(scenario.unibus(), commit).toString());
    }

    private static String manual(String text) {
        return GuideShell.block("../operation/install.md", "sh", text);
    }

    /** Runs commands on a new host, requires their success, and returns their standard output. */
    private String type(String... commands) {
        String script = Unibus.root()
                .resolve("cluster-tests/src/test/containers/host.sh")
                .toString();
        ProcessBuilder host = new SdkTools(scenario).builder(inNamespaces("bash", script, String.join("\n", commands)));
        host.environment().keySet().removeIf(name -> name.matches("(?i)https?_proxy"));
        host.environment().putAll(variables);
        host.environment().put("THIS_TREE", Unibus.root().toString());
        host.environment().put("REPLAY_LOGS", scenario.logs().toString());
        host.environment().put("REPLAY_HANG_SECONDS", Long.toString(HangLimit.DURATION.toSeconds()));
        Unibus.Result result = scenario.unibus().run(host, HangLimit.DURATION.multipliedBy(5));
        assertThat(result.exitCode()).as(result.errors()).isZero();
        return result.output();
    }

    private static List<String> inNamespaces(String... command) {
        List<String> whole = new ArrayList<>(IN_NAMESPACES);
        whole.addAll(List.of(command));
        return whole;
    }
}

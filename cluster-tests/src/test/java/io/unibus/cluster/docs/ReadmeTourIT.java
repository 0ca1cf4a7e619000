package io.unibus.cluster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The tours of the README and of the manual do what they say, typed line by line into one shell. */
final class ReadmeTourIT {
    /** A tour has many commands. */
    private static final Duration LIMIT = HangLimit.DURATION.multipliedBy(3);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void everyCommandOfTheTourWorks() throws IOException {
        Path directory = Files.createDirectory(scenario.directory("reader"));

        Unibus.Result result = type("README.md", directory);

        assertThat(result.errors()).contains("bob has joined team.chat");
        assertThat(result.output()).contains(" as alice, U", " as bob, U", "member of team.chat");
        assertThat(result.output()).as("what Alice hears").endsWith("bob: Hello\n");
    }

    @Test
    void everyCommandWithoutInvitationStringsWorks() throws IOException {
        Path directory = Files.createDirectory(scenario.directory("reader"));

        Unibus.Result result = type("docs/operation/security.md", directory);

        assertThat(result.errors().lines())
                .as("what the tour says beside its answers: the warning about the admin's identity, and who listens")
                .satisfiesExactly(
                        line -> assertThat(line)
                                .startsWith("unibus: keep this admin's identity out of other NATS clients"),
                        line -> assertThat(line).startsWith("listening to team.chat as "));
        String bob = Identity.load(directory.resolve("bob.seed")).endpoint().nkey();
        assertThat(result.output()).contains("team.chat", "Alice", "Bob", bob);
        assertThat(result.output())
                .as("what Bob has verified: a room made, an invitation, a new key")
                .containsPattern("subject team.chat, epoch 2\\nlink +3, ");
        assertThat(result.output()).as("what Bob hears").endsWith("Alice: Hello, Bob\n");
    }

    @Test
    void nodeWithoutOptionsRefusesAStrangerAndSaysHowToJoin() {
        URI url = scenario.aNode().withOwnBusAuth().start().awaitReady().http();
        String seed = scenario.directory("stranger.seed").toString();
        String stranger =
                scenario.unibus().run("identity", "new", seed).output().strip();

        for (String command : List.of("room create team", "send team Hello")) {
            String typed = command + " --url " + url + " --identity " + seed;
            Unibus.Result refused = scenario.unibus().run(typed.split(" ", -1));
            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.errors()).contains("`unibus join`", "`unibus user add " + stranger + " --handle NAME`");
        }
    }

    private Unibus.Result type(String page, Path directory) throws IOException {
        Files.createSymbolicLink(directory.resolve("bin"), Unibus.root().resolve("bin"));
        // The commands find the node by its data directory, so the default ports stay free for the reader's own node.
        scenario.aNode()
                .in(directory.resolve("unibus-data"))
                .withOwnBusAuth()
                .start()
                .awaitReady();

        // longer pauses, for a listener that is slow to start or to print what it hears
        String typed = Readme.tour(page).replace("sleep 3", "sleep 10").replace("sleep 1;", "sleep 10;");
        ProcessBuilder shell = scenario.unibus().builder(List.of()).directory(directory.toFile());
        shell.command("bash", "-euo", "pipefail", "-c", typed);
        shell.environment().put("XDG_CONFIG_HOME", directory.resolve("config").toString());
        shell.environment().put("XDG_STATE_HOME", directory.resolve("state").toString());
        Unibus.Result result = scenario.unibus().run(shell, LIMIT);

        assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
        return result;
    }
}

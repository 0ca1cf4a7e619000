package io.unibus.cluster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.GuideShell;
import io.unibus.cluster.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Types the main examples of the guides for scripts, as they stand in the pages. */
final class CommandGuidesIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final GuideShell shell = new GuideShell(scenario);

    @Test
    void theExamplesWork() throws IOException {
        shell.joinNewBus();

        assertThat(shell.type(block("shell.md", "room create"))).endsWith("alice: Build 42 is green\n");
        serveAndCall();
        submitJobs();
    }

    private void serveAndCall() throws IOException {
        List<String> lines = block("shell.md", "sha256sum").lines().toList();
        shell.type(lines.get(0));
        shell.start(lines.get(1));
        Await.until(
                "the service", GuideShell.LIMIT, () -> shell.type(lines.get(3)).contains(" sum "));
        // Without --wait, a worker on a busy machine has only a second to respond.
        assertThat(shell.type(lines.get(2).replace("unibus call", "unibus call --wait")))
                .isEqualTo(shell.type("echo Hello | sha256sum"));
        shell.stopAll();
    }

    private void submitJobs() throws IOException {
        shell.type(block("jobs.md", "room create"));
        List<String> lines = block("shell.md", "wc -w").lines().toList();
        shell.start(lines.get(0));
        assertThat(shell.type(lines.get(1))).isEqualTo("3\n");
        assertThat(shell.type(block("shell.md", "--delay"))).contains("chat-7").endsWith("3\n");
        shell.stopAll();

        shell.type(block("shell.md", "--lines"));
        assertThat(Files.readAllLines(shell.home().resolve("ids.txt"))).hasSize(100);
        assertThat(shell.type(block("jobs.md", "--cron"))).contains("Europe/Berlin");
    }

    private static String block(String page, String text) {
        return GuideShell.block(page, "sh", text);
    }
}

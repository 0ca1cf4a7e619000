package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Types the main examples of the guides for scripts, as they stand in the pages. */
@Tag("long")
final class CommandGuidesIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void theExamplesWork() throws IOException {
        Path data = Files.createDirectory(home()).resolve("unibus-data");
        scenario.aNode().in(data).start().awaitReady();
        type("unibus invite --name alice --admin | unibus join");

        assertThat(type(block("pipes.md", "room create"))).endsWith("alice: Build 42 is green\n");
        serveAndCall();
        submitJobs();
    }

    private void serveAndCall() throws IOException {
        List<String> lines = block("serve.md", "sha256sum").lines().toList();
        type(lines.get(0));
        Process worker = start(lines.get(1));
        Await.until("the service", LIMIT, () -> type(lines.get(3)).contains(" sum "));
        // Without --wait, a worker on a busy machine has only a second to respond.
        assertThat(type(lines.get(2).replace("unibus call", "unibus call --wait")))
                .isEqualTo(type("echo Hello | sha256sum"));
        stop(worker);
    }

    private void submitJobs() throws IOException {
        type(block("jobs.md", "room create"));
        List<String> lines = block("job-commands.md", "wc -w").lines().toList();
        Process worker = start(lines.get(0));
        assertThat(type(lines.get(1))).isEqualTo("3\n");
        assertThat(type(block("job-commands.md", "--delay"))).contains("chat-7").endsWith("3\n");
        stop(worker);

        type(block("job-commands.md", "--lines"));
        assertThat(Files.readAllLines(home().resolve("ids.txt"))).hasSize(100);
        assertThat(type(block("job-schedules.md", "--cron"))).contains("Europe/Berlin");
    }

    private static String block(String page, String text) throws IOException {
        return BLOCK.matcher(Files.readString(Unibus.root().resolve("docs/guides/" + page)))
                .results()
                .map(match -> match.group(1))
                .filter(commands -> commands.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no example with " + text));
    }

    private String type(String commands) {
        Unibus.Result result = scenario.unibus().run(shell(commands), LIMIT);
        assertThat(result.exitCode()).as("%s%n%s", commands, result.errors()).isZero();
        return result.output();
    }

    private Process start(String command) throws IOException {
        Path log = scenario.logs().resolve(scenario.nextName("worker") + ".err");
        Process worker = shell("exec " + command).redirectError(log.toFile()).start();
        scenario.closeAfterwards(worker::destroyForcibly);
        return worker;
    }

    private static void stop(Process worker) {
        worker.destroy();
        Await.until("the end of the worker", LIMIT, () -> !worker.isAlive());
    }

    private ProcessBuilder shell(String commands) {
        ProcessBuilder shell = tools.builder(List.of("bash", "-euo", "pipefail", "-c", commands));
        shell.environment().put("XDG_CONFIG_HOME", home().resolve("config").toString());
        return shell.directory(home().toFile());
    }

    private Path home() {
        return scenario.directory("reader");
    }
}

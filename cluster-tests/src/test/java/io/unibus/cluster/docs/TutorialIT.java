package io.unibus.cluster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Types the commands of the tutorial, and compares their output with the page. Each machine is a directory with its own profiles.
 * {@code BundlesIT} tests the installation of the packages.
 */
final class TutorialIT {
    private static final Pattern BLOCK_AND_OUTPUT =
            Pattern.compile("```(?:sh|python|ts)\n((?s:.*?))```(?:\n\n```text\n([^`]*)```)?");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);
    private final List<MatchResult> blocks = BLOCK_AND_OUTPUT
            .matcher(read(Unibus.root().resolve("docs/guides/tutorial.md")))
            .results()
            .toList();
    private final List<MatchResult> unusedBlocks = new ArrayList<>(blocks);
    private String taskFile = "";

    /** Sets the variables that the reader's terminal has by now. */
    private String typedBefore = "";

    @Test
    void everyStepPrintsWhatThePageShows() throws IOException, InterruptedException {
        tools.assumePython();
        tools.installTypeScriptTools();
        Path project = scenario.directory("typescript");
        tools.buildTypeScriptInto(Files.createDirectories(project.resolve("node_modules/unibus")));
        Path server = Files.createDirectory(scenario.directory("server"));
        Path laptop = Files.createDirectory(scenario.directory("laptop"));
        take("pip install");
        take("npm install");

        runTasks(server, ".py", "unibus.App", "from tasks import");
        runTasks(project, ".mts", "new App", "import { email }");

        Terminal node = type(server, "unibus node", "");
        type(server, "--admin", "").awaitSuccess();
        type(server, "room create", "").awaitSuccess();
        Terminal invite = type(server, "invite team.chat", "");
        type(laptop, "\nunibus join", read(invite.output())).awaitSuccess();
        invite.awaitSuccess();
        Files.writeString(laptop.resolve("agent.py"), take("room.serve").group(1));
        Terminal agent = type(laptop, "agent.py", "");
        type(server, "unibus listen", "").awaitSuccess();
        type(server, "unibus call", "").awaitSuccess();
        Files.writeString(server.resolve("caller.py"), take("sync.connect").group(1));
        type(server, "caller.py", "").awaitSuccess();

        assertThat(unusedBlocks).isEmpty();
        for (Terminal running : List.of(agent, node)) {
            running.process().destroy();
            running.awaitSuccess();
        }
    }

    /** Follows the steps 2 to 4 in the language of a file's ending. */
    private void runTasks(Path machine, String ending, String definition, String submission) throws IOException {
        Files.writeString(machine.resolve("tasks" + ending), take(definition).group(1));
        Files.writeString(machine.resolve("welcome" + ending), take(submission).group(1));
        taskFile = "tasks" + ending;
        Terminal first = type(machine, "unibus dev", "");
        typedBefore = read(first.output()).lines().findFirst().orElseThrow() + "\n";
        type(machine, "welcome" + ending, "").awaitSuccess();
        Terminal submit = type(machine, "job submit", "");
        submit.awaitSuccess();
        Terminal questions = type(machine, "job questions", "");
        questions.awaitPrinted("Refund 25 EUR for order 17?");
        questions.process().destroy();
        String job = typedBefore + "id=" + read(submit.output());
        typedBefore = "PID=" + read(first.output()).replaceAll("(?s).*order 17 in process (\\d+).*", "$1") + "\n";
        type(machine, "kill -9", "").awaitSuccess();
        Await.until(
                "the end of unibus dev",
                HangLimit.DURATION,
                () -> !first.process().isAlive());

        Terminal second = type(machine, "unibus dev", "");
        typedBefore = job;
        type(machine, "job answer", "").awaitSuccess();
        type(machine, "job result", "").awaitSuccess();
        second.process().destroy();
        second.awaitSuccess();
        assertThat(read(second.output())).doesNotContain("Looking up");
        typedBefore = "";
    }

    /** Returns the first block that contains the text, in which a leading line break stands for the start of a line. */
    private MatchResult take(String text) {
        MatchResult block = blocks.stream()
                .filter(each -> ("\n" + each.group(1)).contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the tutorial has no block with " + text));
        unusedBlocks.remove(block);
        return block;
    }

    /** Starts the first block that contains the text, and waits for the output that the page shows after it. */
    private Terminal type(Path machine, String text, String input) throws IOException {
        MatchResult block = take(text);
        String command =
                block.group(1).replaceAll("10\\.0\\.0\\.1:\\d+", "127.0.0.1:0").replace("tasks.py", taskFile);
        String name = scenario.nextName("terminal");
        Path output = machine.resolve(name + ".out");
        Path errors = scenario.logs().resolve(name + ".err");
        // A program replaces its shell, so that it gets the test's signals.
        String script =
                typedBefore + command.replace(" PID", " $PID").replaceFirst("^(?=unibus|python3|node)", "exec ");
        ProcessBuilder shell = tools.builder(List.of("bash", "-o", "pipefail", "-c", script))
                .directory(machine.toFile())
                .redirectInput(
                        Files.writeString(machine.resolve(name + ".in"), input).toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        shell.environment().put("XDG_CONFIG_HOME", machine.resolve("config").toString());
        shell.environment()
                .merge("PATH", SdkTools.pinned("node").resolveSibling("") + ":", (rest, first) -> first + rest);
        Process process = shell.start();
        scenario.closeAfterwards(process::destroyForcibly);

        if (block.group(2) != null) {
            // Only a terminal gets a line break after a job's result.
            String end = command.contains("job result") ? "" : "\n";
            String shown = Pattern.quote(block.group(2).stripTrailing() + end).replace("…", "\\E.*\\Q");
            Await.until(
                    "the output of " + command,
                    HangLimit.DURATION,
                    () -> !process.isAlive() || read(output).matches(shown));
            assertThat(read(output)).as("%s%s", command, read(errors)).matches(shown);
        }
        return new Terminal(process, output, errors);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Terminal(Process process, Path output, Path errors) {
        void awaitPrinted(String text) {
            Await.until(text, HangLimit.DURATION, () -> read(output).contains(text));
        }

        void awaitSuccess() {
            Await.until("the end of the command that writes " + output, HangLimit.DURATION, () -> !process.isAlive());
            assertThat(process.exitValue()).as("%s", read(errors)).isZero();
        }
    }
}

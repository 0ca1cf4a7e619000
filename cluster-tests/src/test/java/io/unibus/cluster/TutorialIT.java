package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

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
 * {@link BundlesIT} tests the installation of the wheel.
 */
final class TutorialIT {
    private static final Pattern BLOCK_AND_OUTPUT =
            Pattern.compile("```(?:sh|python)\n([^`]*)```(?:\n\n```text\n([^`]*)```)?");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);
    private final List<MatchResult> blocks = new ArrayList<>(BLOCK_AND_OUTPUT
            .matcher(read(Unibus.root().resolve("docs/guides/tutorial.md")))
            .results()
            .toList());

    /** Sets the variables that the reader's terminal has by now. */
    private String typedBefore = "";

    @Test
    void everyStepPrintsWhatThePageShows() throws IOException {
        tools.assumePython();
        Path server = Files.createDirectory(scenario.directory("server"));
        Path laptop = Files.createDirectory(scenario.directory("laptop"));
        assertThat(blocks.remove(0).group(1)).contains("pip install");

        runFirstJob(server);

        Terminal node = type(server, "unibus node", "");
        type(server, "--admin", "").awaitSuccess();
        type(server, "room create", "").awaitSuccess();
        Terminal invite = type(server, "unibus invite", "");
        type(laptop, "unibus join", read(invite.output())).awaitSuccess();
        invite.awaitSuccess();
        Files.writeString(laptop.resolve("agent.py"), blocks.remove(0).group(1));
        Terminal agent = type(laptop, "agent.py", "");
        type(server, "unibus listen", "").awaitSuccess();
        type(server, "unibus call", "").awaitSuccess();
        Files.writeString(server.resolve("caller.py"), blocks.remove(0).group(1));
        type(server, "caller.py", "").awaitSuccess();

        assertThat(blocks).isEmpty();
        for (Terminal running : List.of(agent, node)) {
            running.process().destroy();
            running.awaitSuccess();
        }
    }

    private void runFirstJob(Path machine) throws IOException {
        Files.writeString(machine.resolve("worker.py"), blocks.remove(0).group(1));
        Terminal first = type(machine, "unibus dev", "");
        List<String> printed = read(first.output()).lines().toList();
        typedBefore = printed.get(0) + "\nPID=" + printed.get(2).replaceAll("\\D", "") + "\n";
        Terminal submit = type(machine, "job submit", "");
        submit.awaitSuccess();
        typedBefore += "id=" + read(submit.output());
        Terminal questions = type(machine, "job questions", "");
        Await.until(
                "the question",
                HangLimit.DURATION,
                () -> read(questions.output()).contains("Publish GOOD MORNING?"));
        questions.process().destroy();
        type(machine, "kill -9", "").awaitSuccess();
        Await.until(
                "the end of unibus dev",
                HangLimit.DURATION,
                () -> !first.process().isAlive());

        Terminal second = type(machine, "unibus dev", "");
        Await.until(
                "the worker", HangLimit.DURATION, () -> read(second.output()).contains("is ready"));
        type(machine, "job answer", "").awaitSuccess();
        type(machine, "job result", "").awaitSuccess();
        second.process().destroy();
        second.awaitSuccess();
        assertThat(read(first.output())).contains("Writing the draft");
        assertThat(read(second.output())).doesNotContain("Writing the draft");
        typedBefore = "";
    }

    /** Starts the next block, which must contain the text, and waits for the output that the page shows after it. */
    private Terminal type(Path machine, String text, String input) throws IOException {
        MatchResult block = blocks.remove(0);
        String command = block.group(1).replaceAll("10\\.0\\.0\\.1:\\d+", "127.0.0.1:0");
        assertThat(command).contains(text);
        String name = scenario.nextName("terminal");
        Path output = machine.resolve(name + ".out");
        Path errors = scenario.logs().resolve(name + ".err");
        // A program replaces its shell, so that it gets the test's signals.
        String script = typedBefore + command.replace(" PID", " $PID").replaceFirst("^(?=unibus|python3)", "exec ");
        ProcessBuilder shell = tools.builder(List.of("bash", "-o", "pipefail", "-c", script))
                .directory(machine.toFile())
                .redirectInput(
                        Files.writeString(machine.resolve(name + ".in"), input).toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        shell.environment().put("XDG_CONFIG_HOME", machine.resolve("config").toString());
        Process process = shell.start();
        scenario.closeAfterwards(process::destroyForcibly);

        if (block.group(2) != null) {
            String shown = Pattern.quote(block.group(2)).replace("…", "\\E.*\\Q");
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
        void awaitSuccess() {
            Await.until("the end of the command that writes " + output, HangLimit.DURATION, () -> !process.isAlive());
            assertThat(process.exitValue()).as("%s", read(errors)).isZero();
        }
    }
}

package io.unibus.cluster.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.NpmDirectory;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of the TypeScript library of the last release against the gateway of this build. */
final class ReleasedTypeScriptIT {
    /** The tests that put jobs into a room with a history, which only a queue accepts now. */
    private static final List<String> WITH_JOBS_IN_A_HISTORY = List.of(
            "calls.ts test('a job waits for its worker, and comes again when it was given up'",
            "hook.ts t.test('surrounds single and bulk jobs, and adds no header outside a queue'");

    /** The tests that expect a new queue to lack flows. */
    private static final List<String> WITH_A_PLAIN_QUEUE = List.of(
            "agents.ts test('an agent fails at once in a queue without flows'",
            "flows.ts test('flows: output needs no upgrade, and a signal does'");

    /** The calls that answer one of several questions without its id. */
    private static final List<String> WITH_AN_UNNAMED_QUESTION = List.of(
            "changed-questions.ts job.answer('yes')",
            "idle-runs.ts job.answer('yes')",
            "questions.ts job.answer('no')");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void libraryPassesItsTestsWithThisGateway() throws Exception {
        SdkTools tools = new SdkTools(scenario);
        tools.installTypeScriptTools();
        Path library = ReleasedTree.copyLibrary(scenario, "typescript");
        leaveOut(library, WITH_JOBS_IN_A_HISTORY);
        leaveOut(library, WITH_A_PLAIN_QUEUE);
        for (String call : WITH_AN_UNNAMED_QUESTION) {
            String[] words = call.split(" ", 2);
            ReleasedTree.replaceOnce(
                    library.resolve("test/" + words[0]),
                    words[1],
                    words[1].replace(")", ", { question: (await job.question())?.id })"));
        }
        // One test starts a node itself, and connects with an identity that it never adds.
        ReleasedTree.replaceOnce(library.resolve("test/stops.ts"), "['node', ", "['node', '--bus-auth', 'off', ");
        new NpmDirectory(library, Optional.empty()).installPackages();

        assertThat(tools.run(library, "npm", "test")).containsPattern("(?m) pass [1-9]");
    }

    /** Passes the body of each test to a function that does nothing, since the compiler would refuse the imports of a deleted one. */
    private static void leaveOut(Path library, List<String> tests) throws IOException {
        for (String test : tests) {
            String[] words = test.split(" ", 2);
            ReleasedTree.replaceOnce(library.resolve("test/" + words[0]), words[1], "((..._: unknown[]) => {})(''");
        }
    }
}

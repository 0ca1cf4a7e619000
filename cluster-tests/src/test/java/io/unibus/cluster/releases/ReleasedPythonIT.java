package io.unibus.cluster.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of the Python library of the last release against the gateway of this build. */
final class ReleasedPythonIT {
    /** The tests that put jobs into a room with a history, which only a queue accepts now. */
    private static final List<String> WITH_JOBS_IN_A_HISTORY = List.of(
            "test_calls.py test_job_waits_for_its_worker_and_keeps_its_outcome",
            "test_files.py test_large_result_fails_outside_a_queue",
            "test_hook.py test_added_headers_are_dropped_outside_a_queue");

    /** The tests that expect a new queue to lack flows. */
    private static final List<String> WITH_A_PLAIN_QUEUE = List.of(
            "test_agents.py test_queue_without_flows_fails_the_first_attempt",
            "test_flows.py test_flows_need_an_upgrade");

    /** The calls that answer one of several questions without its id. */
    private static final List<String> WITH_AN_UNNAMED_QUESTION = List.of(
            "test_branches.py job.answer(\"fine\")",
            "test_holds.py job.answer(\"yes\")",
            "test_questions.py job.answer(\"no\")");

    /** The lines in which a member with all rights cannot cancel the job of another. In a new queue, it is a manager. */
    private static final String REFUSED_CANCEL = """
                    with self.assertRaises(unibus.UnibusError) as refused:
                        await found.cancel()
                    self.assertEqual((refused.exception.code, str(refused.exception).count("job-not-yours")), \
            ("job-not-yours", 1), refused.exception)
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void libraryPassesItsTestsWithThisGateway() throws Exception {
        SdkTools tools = new SdkTools(scenario);
        tools.assumePython();
        Path library = ReleasedTree.copyLibrary(scenario, "python");
        leaveOut(library, WITH_JOBS_IN_A_HISTORY);
        leaveOut(library, WITH_A_PLAIN_QUEUE);
        ReleasedTree.replaceOnce( // a client without a home needs a place for its state
                library.resolve("tests/test_deployment.py"), "TMPDIR=temporary", "XDG_STATE_HOME=temporary");
        ReleasedTree.replaceOnce(library.resolve("tests/test_queues.py"), REFUSED_CANCEL, "");
        for (String call : WITH_AN_UNNAMED_QUESTION) {
            String[] words = call.split(" ", 2);
            ReleasedTree.replaceOnce(
                    library.resolve("tests/" + words[0]),
                    words[1],
                    words[1].replace(")", ", question=(await job.question()).id)"));
        }

        assertThat(tools.run(library, "env", "PYTHONPATH=" + library.resolve("src"), "python3", "-m", "unittest"))
                .containsPattern("(?m)^Ran [1-9]");
    }

    private static void leaveOut(Path library, List<String> tests) throws IOException {
        for (String test : tests) {
            String[] words = test.split(" ", 2);
            ReleasedTree.replaceOnce(
                    library.resolve("tests/" + words[0]), "def " + words[1] + "(", "def _" + words[1] + "(");
        }
    }
}

package io.unibus.cluster.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.cluster.Command;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of the Python library against the packaged jar. */
final class PythonSdkIT {
    /** The rules that live only in the library, and the successes and errors of each feature. */
    private static final List<String> CORE = List.of(
            "test_front_page",
            "test_agents",
            "test_branches",
            "test_calls",
            "test_fake_queue",
            "test_files",
            "test_flows",
            "test_gateway",
            "test_holds",
            "test_hook",
            "test_order",
            "test_package",
            "test_platform",
            "test_questions",
            "test_queues",
            "test_replays",
            "test_rooms",
            "test_run_vectors",
            "test_socket",
            "test_steps",
            "test_step_errors",
            "test_step_values",
            "test_stops",
            "test_stored_errors",
            "test_sync",
            "test_task_definitions",
            "test_tasks",
            "test_teams",
            "test_testing",
            "test_undos");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void theLibraryPassesItsCoreTests() {
        tools.assumePython();

        requirePassing("python3", CORE);
    }

    /** Runs each {@code test*.py} that is not of the core. */
    @Test
    void theLibraryPassesItsExtendedTests() throws IOException {
        tools.assumePython();

        try (Stream<Path> files = Files.list(SdkTools.PYTHON.resolve("tests"))) {
            List<String> modules = files.map(file -> file.toFile().getName())
                    .filter(name -> name.startsWith("test") && name.endsWith(".py"))
                    .map(name -> name.replace(".py", ""))
                    .filter(module -> !CORE.contains(module))
                    .sorted()
                    .toList();
            requirePassing("python3", modules);
        }
    }

    @Test
    void theDocumentsExampleSurvivesKilledWorkersAndARestartedNode() {
        tools.assumePython();

        requirePassing("python3", List.of("documents_under_faults"));
    }

    @Test
    void theBlockingBusWorksUnderGevent() {
        tools.assumePython();
        String pinned = System.getenv().getOrDefault("MCP_TEST_TOOLS", ".") + "/bin/python3";
        Optional<String> python = Stream.of(Path.of(pinned).toAbsolutePath().toString(), "python3", "/usr/bin/python3")
                .filter(each ->
                        Command.problemOf(List.of(each, "-c", "import gevent")).isEmpty())
                .findFirst();
        assumeTrue(python.isPresent(), "no python3 in $MCP_TEST_TOOLS/bin, on the PATH or in /usr/bin has gevent");

        requirePassing(python.orElseThrow(), List.of("under_gevent"));
    }

    @Test
    void theCoreTestsAndGeventPassWithSharedGateways() {
        tools.shareGateways();

        theLibraryPassesItsCoreTests();
        theBlockingBusWorksUnderGevent();
    }

    @Test
    void theExtendedTestsPassWithSharedGateways() throws IOException {
        tools.shareGateways();

        theLibraryPassesItsExtendedTests();
    }

    @Test
    void onlyABusyGatewayHasTheBatchPolicy() {
        tools.assumePython();
        assumeTrue(
                Command.problemOf(List.of("chrt", "--batch", "0", "true")).isEmpty(), "this test needs Linux's chrt");

        requirePassing("python3", List.of("batch_policy"));
    }

    /** The pinned Python has pydantic, since the package {@code mcp} needs it. */
    @Test
    void modelsOfPydanticAreValues() {
        requirePassing(SdkTools.pinned("python3").toString(), List.of("pydantic_values"));
    }

    /** The pinned Python has the frameworks and mypy. */
    @Test
    void tasksFitDjangoSqlAlchemyAndTheTypeChecker() {
        requirePassing(SdkTools.pinned("python3").toString(), List.of("tasks_in_frameworks"));
    }

    @Test
    void aWorkerSetsUpDjangoAndClosesItsConnections() {
        requirePassing(SdkTools.pinned("python3").toString(), List.of("django_worker"));
    }

    private void requirePassing(String python, List<String> modules) {
        List<String> command = new ArrayList<>(List.of(python, "-m", "unittest", "--verbose"));
        modules.forEach(module -> command.add("tests." + module));

        String printed = tools.run(SdkTools.PYTHON, command.toArray(String[]::new));

        System.out.println(printed);
        assertThat(printed).containsPattern("(?m)^Ran [1-9]").doesNotContain("skipped=");
    }
}

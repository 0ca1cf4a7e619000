package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of the Python library against the packaged jar. */
final class PythonSdkIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void thePythonLibraryPassesItsTests() {
        tools.assumePython();

        String printed = tools.run(SdkTools.PYTHON, "python3", "-m", "unittest", "--verbose");

        System.out.println(printed);
        assertThat(printed).containsPattern("(?m)^Ran [1-9]").doesNotContain("skipped=");
    }

    @Test
    void theDocumentsExampleSurvivesKilledWorkersAndARestartedNode() {
        tools.assumePython();

        assertThat(tools.run(SdkTools.PYTHON, "python3", "-m", "unittest", "tests.documents_under_faults"))
                .containsPattern("(?m)^Ran [1-9]");
    }

    /** The pinned Python has pydantic, since the package {@code mcp} needs it. */
    @Test
    void modelsOfPydanticAreValues() {
        String python = SdkTools.pinned("python3").toString();

        assertThat(tools.run(SdkTools.PYTHON, python, "-m", "unittest", "tests.pydantic_values"))
                .containsPattern("(?m)^Ran [1-9]");
    }
}

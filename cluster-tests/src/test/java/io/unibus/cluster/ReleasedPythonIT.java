package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tests of each released Python library against the gateway of this build. */
final class ReleasedPythonIT {
    /** The one assertion that is left out. It expects the refusal of a changed offer, which a gateway now accepts. */
    private static final String REFUSED_OFFER = " +with self.fails\\(\"conflict\"\\):\n.*rate_limit.*\n";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @ParameterizedTest
    @ValueSource(strings = {ReleasedTree.VERSION, "0.5.0", "0.4.0", "0.3.0", "0.2.0"})
    void libraryPassesItsTestsWithThisGateway(String version) throws Exception {
        SdkTools tools = new SdkTools(scenario);
        tools.assumePython();
        Path library = ReleasedTree.copyLibrary(scenario, version, "python");
        if (version.equals("0.5.0")) {
            Path test = library.resolve("tests/test_shared_gateway.py");
            Files.writeString(test, Files.readString(test).replaceFirst(REFUSED_OFFER, ""));
        }

        assertThat(tools.run(library, "env", "PYTHONPATH=" + library.resolve("src"), "python3", "-m", "unittest"))
                .containsPattern("(?m)^Ran [1-9]");
    }
}

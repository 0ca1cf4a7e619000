package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.NpmDirectory;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tests of each released TypeScript library against the gateway of this build. */
final class ReleasedTypeScriptIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @ParameterizedTest
    @ValueSource(strings = {ReleasedTree.VERSION, "0.5.0", "0.4.0", "0.3.0", "0.2.0"})
    void libraryPassesItsTestsWithThisGateway(String version) throws Exception {
        SdkTools tools = new SdkTools(scenario);
        tools.installTypeScriptTools();
        Path library = ReleasedTree.copyLibrary(scenario, version, "typescript");
        new NpmDirectory(library, Optional.empty()).installPackages();

        assertThat(tools.run(library, "npm", "test")).containsPattern("(?m) pass [1-9]");
    }
}

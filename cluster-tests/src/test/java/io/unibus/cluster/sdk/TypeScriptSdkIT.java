package io.unibus.cluster.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of the TypeScript library against the packaged jar. */
final class TypeScriptSdkIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SdkTools tools = new SdkTools(scenario);

    @Test
    void theLibraryPassesItsCoreTests() throws IOException, InterruptedException {
        requirePassing("core");
    }

    @Test
    void theLibraryPassesItsExtendedTests() throws IOException, InterruptedException {
        requirePassing("extended");
    }

    @Test
    void theLibraryPassesItsTestsWithSharedGateways() throws IOException, InterruptedException {
        tools.shareGateways();

        requirePassing("all");
    }

    private void requirePassing(String suites) throws IOException, InterruptedException {
        tools.installTypeScriptTools();
        tools.run(SdkTools.TYPESCRIPT, "npm", "run", "build:tests");

        String printed = tools.run(
                SdkTools.TYPESCRIPT, "node", "--test", "--test-reporter=spec", "build/test/" + suites + ".js");

        System.out.println(printed);
        assertThat(printed).containsPattern("(?m) pass [1-9]").containsPattern("(?m) skipped 0$");
    }
}

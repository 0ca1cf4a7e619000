package io.unibus.cluster.packages;

import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the workflows for GitHub's runners without running them. */
final class WorkflowIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void actionlintFindsNothing() {
        String actionlint = SdkTools.pinned("WORKFLOW_TEST_TOOLS", "actionlint").toString();

        new SdkTools(scenario).run(Unibus.root().resolve(".github/workflows"), actionlint, "bundles.yml", "tests.yml");
    }
}

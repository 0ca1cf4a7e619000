package io.unibus.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs a sample class through JUnit with {@link PartFilter} and {@link ResultRecorder}. */
final class PartRunTest {
    private static final PartTable TABLE =
            PartTable.parse(List.of("[good]", "Sample", "[bad]", "Sample#fails", "[idle]", "Sample#aborts"));

    abstract static class Contract {
        @Nested
        @SuppressWarnings("ClassCanBeStatic") // JUnit nests only inner classes
        class Inherited {
            @RepeatedTest(2)
            void passes() {}
        }
    }

    static final class Sample extends Contract {
        @Test
        void fails() {
            throw new AssertionError();
        }

        @Test
        void aborts() {
            Assumptions.abort();
        }
    }

    @Test
    void classRunsAgainUntilItHasPassed(@TempDir Path directory) throws IOException {
        ResultFile results = new ResultFile(directory.resolve("results"));

        for (String parts : List.of("good,bad,idle", "good,idle", "good", "good")) {
            run(parts, results);
        }

        assertThat(Files.readAllLines(results.path()))
                .map(line -> line.replaceFirst(".*Sample (\\w+ \\d+) \\d+ \\d+", "$1"))
                .containsExactly("FAILED 4", "SKIPPED 3", "PASSED 2");
    }

    @Test
    void unknownPartIsRefused(@TempDir Path directory) {
        assertThatThrownBy(() -> run("god", new ResultFile(directory.resolve("results"))))
                .hasMessageContaining("choose from [bad, good, idle]");
    }

    private static void run(String parts, ResultFile results) {
        LauncherConfig config = LauncherConfig.builder()
                .enablePostDiscoveryFilterAutoRegistration(false)
                .enableTestExecutionListenerAutoRegistration(false)
                .addPostDiscoveryFilters(new PartFilter(parts, TABLE, results.passedClasses()))
                .addTestExecutionListeners(new ResultRecorder(results))
                .build();
        LauncherFactory.create(config)
                .execute(LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectClass(Sample.class))
                        .build());
    }
}

package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the check by which CI refuses skipped tests, on reports as Failsafe writes them. */
final class SkipCheckIT {
    private static final String REPORT = """
            <testsuite name="a.PageIT" time="1.5">
              <testcase name="loads" classname="a.PageIT"/>
              <testcase name="shows(String)[1]" classname="a.PageIT">
                <skipped type="org.opentest4j.TestAbortedException"><![CDATA[there is no chromium]]></skipped>
              </testcase>
            </testsuite>
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @ParameterizedTest
    @CsvSource({"a.PageIT#shows, 0", "a.PageIT#loads, 1", "'# a.PageIT#shows', 1"})
    void onlyAListedTestMayBeSkipped(String list, int exitCode) throws IOException {
        SdkTools tools = new SdkTools(scenario);
        tools.assumePython();
        Files.writeString(Files.createDirectories(scenario.directory(".ci")).resolve("allowed-skips.txt"), list);
        Files.writeString(
                Files.createDirectories(scenario.directory("node/target/failsafe-reports"))
                        .resolve("TEST-a.PageIT.xml"),
                REPORT);
        List<String> command = List.of(
                "python3",
                Unibus.root().resolve(".ci/check_reports.py").toString(),
                scenario.root().toString());

        Unibus.Result checked = scenario.unibus().run(tools.builder(command), Duration.ofSeconds(30));

        assertThat(checked.exitCode()).as(checked.errors()).isEqualTo(exitCode);
        assertThat(checked.output()).contains("a.PageIT#shows: there is no chromium");
    }
}

package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the check by which CI refuses skipped and failed tests, on reports as Failsafe writes them. */
final class ReportCheckIT {
    private static final String PASSED = "a.PageIT PASSED 2 9 9";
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
    @CsvSource({
        "a.PageIT PASSED 2 9 9, 0, 2 tests ran",
        "a.PageIT FAILED 2 9 9;a.PageIT PASSED 2 9 9, 0, 2 tests ran",
        "a.PageIT FAILED 2 9 9, 1, FAILED: PageIT",
        "a.OtherIT PASSED 2 9 9, 1, NOT RUN: PageIT"
    })
    void eachClassOfThePartMustHavePassed(String results, int exitCode, String finding) throws IOException {
        Unibus.Result checked = check(results.replace(";", System.lineSeparator()));

        assertThat(checked.exitCode()).as(checked.errors()).isEqualTo(exitCode);
        assertThat(checked.output()).contains(finding);
    }

    @Test
    void skippedTestFailsTheRunWithItsReason() throws IOException {
        write("node/target/failsafe-reports/TEST-a.PageIT.xml", REPORT);

        Unibus.Result checked = check(PASSED);

        assertThat(checked.exitCode()).isOne();
        assertThat(checked.output()).contains("a.PageIT#shows: there is no chromium");
    }

    @ParameterizedTest
    @CsvSource({
        "surefire-reports/TEST-b.xml, <testsuite><testcase><failure/></testcase></testsuite>",
        "failsafe-reports/TEST-b.xml, <testsuite><testcase><error/></testcase></testsuite>",
        "failsafe-reports/failsafe-summary.xml, <failsafe-summary><failures>1</failures></failsafe-summary>",
        "failsafe-reports/failsafe-summary.xml, <failsafe-summary><failureMessage>crash</failureMessage></failsafe-summary>"
    })
    void failureInAnyReportFailsTheRun(String file, String report) throws IOException {
        write("store/target/" + file, report);

        Unibus.Result checked = check(PASSED);

        assertThat(checked.exitCode()).isOne();
        assertThat(checked.output()).contains("FAILED");
    }

    @Test
    void failedTestShowsTheEndOfItsOutput() throws IOException {
        write(
                "store/target/failsafe-reports/TEST-b.xml",
                "<testsuite><testcase><failure/><system-out>early" + "\n".repeat(100)
                        + "WARN no quorum</system-out></testcase></testsuite>");

        assertThat(check(PASSED).output()).contains("WARN no quorum").doesNotContain("early");
    }

    private Unibus.Result check(String results) throws IOException {
        SdkTools tools = new SdkTools(scenario);
        tools.assumePython();
        write("results", results);
        write("dev/test-parts.txt", "[ci]\nPageIT#shows\n[disks]\nDiskIT\n");
        List<String> command = List.of(
                "python3",
                Unibus.root().resolve("dev/check_reports.py").toString(),
                scenario.root().toString(),
                scenario.directory("results").toString(),
                "ci");
        return scenario.unibus().run(tools.builder(command), HangLimit.DURATION);
    }

    private void write(String name, String content) throws IOException {
        Path file = scenario.root().resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }
}

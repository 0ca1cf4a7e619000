package io.unibus.node.cli.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckResultTest {
    @ParameterizedTest
    @CsvSource({"degraded,warning,1", "degraded,critical,2", "no-quorum,critical,2", "not-ready,warning,2"})
    void exitCodeFollowsVerdictAndSeverity(String verdict, String severity, int exitCode) {
        assertThat(withProblem(verdict, severity, "It is so.").state().exitCode).isEqualTo(exitCode);
    }

    @Test
    void figuresFollowTheBar() {
        CheckResult result = of("""
                {'ready':true,'health':{'verdict':'healthy','summary':'All is well.','problems':[]},
                 'node':{'name':'n1','now':'2026-01-01T00:00:00Z'},'disk':{'free_bytes':9},'backup':{'age_seconds':7},
                 'tls':{'certificate_expires_at':'2026-01-31T12:00:00Z'},
                 'cluster':{'failure_tolerance':1,'nodes':[{'answers':true},{'answers':false}]}}""");

        assertThat(result.line())
                .isEqualTo("UNIBUS OK - n1: healthy. All is well."
                        + " | failure_tolerance=1 nodes_up=1 disk_free=9B certificate_days=30 backup_age=7s");
    }

    @Test
    void textOfTheNodeStaysOneShortLineWithoutABar() {
        assertThat(withProblem("degraded", "warning", "a|b\\nc" + "x".repeat(5_000))
                        .line())
                .startsWith("UNIBUS WARNING - the node: degraded. a/b\\nc")
                .hasSizeLessThan(800);
    }

    @Test
    void answerWithoutAVerdictIsNotThatOfANode() {
        assertThatThrownBy(() -> of("{'ready':true}")).isInstanceOf(MalformedException.class);
    }

    private static CheckResult withProblem(String verdict, String severity, String text) {
        return of("{'ready':true,'health':{'verdict':'%s','problems':[{'severity':'%s','text':'%s'}]}}"
                .formatted(verdict, severity, text));
    }

    private static CheckResult of(String status) {
        return CheckResult.of(JsonObject.parseAnswer(status.replace('\'', '"').getBytes(UTF_8)));
    }
}

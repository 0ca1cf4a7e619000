package io.unibus.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ProgramProcessTest {
    @Test
    void wrapperOnlyPassesOnTheArguments() {
        assertThat(ProgramProcess.isWrapper("timeout", List.of("9", "unibus", "gateway", "--stdio")))
                .isTrue();
        assertThat(ProgramProcess.isWrapper("dash", List.of("-c", "unibus gateway --stdio --profile a")))
                .isTrue();
        assertThat(ProgramProcess.isWrapper("dash", List.of("-c", "cat | unibus gateway --stdio")))
                .isFalse();
        assertThat(ProgramProcess.isWrapper("python3", List.of("-c", "run('unibus gateway --stdio')")))
                .isFalse();
        assertThat(ProgramProcess.isWrapper("node", List.of("server.js", "--stdio")))
                .isFalse();
    }

    @Test
    void psAgreesWithProc() {
        long pid = ProcessHandle.current().pid();
        ProcessStatus status = ProcessStatus.fromPs(pid).orElseThrow();

        assertThat(status.group()).isEqualTo(ProcessStatus.of(pid).orElseThrow().group());
        assertThat(status.state()).isIn('R', 'S');
        assertThat(ProcessStatus.fromPs(Integer.MAX_VALUE)).isEmpty();
    }
}

package io.unibus.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.job.selection.PhaseArguments;
import io.unibus.cli.value.StateArgument;
import io.unibus.client.job.JobPhase;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ArgumentConvertersTest {
    @Test
    void choicesAreTakenInAnyCase() {
        assertThat(new ArgumentConverters.ToStartPosition().convert("Saved")).isSameAs(StartPosition.SAVED);
        assertThat(new ArgumentConverters.ToFirstStart().convert("ALL")).isSameAs(StartPosition.ALL);
        assertThat(new PhaseArguments().convert("FAILED")).isEqualTo(JobPhase.FAILED);
    }

    @Test
    void stateThatMayBeAFilterIsDoubted() {
        for (String text :
                List.of("in-progress", "timed_out", "failed|done", "failed done", "failed, ", "open", "failed/done")) {
            assertThat(new StateArgument(text).doubt(true).orElseThrow()).contains("filters nothing", "--phase");
            assertThat(new StateArgument(text).doubt(false).orElseThrow()).doesNotContain("--phase");
            assertThat(new StateArgument(text).isMistypedFilter()).isTrue();
        }
        assertThat(new StateArgument("").isMistypedFilter()).isTrue();
        assertThat(new StateArgument("").doubt(false)).isEmpty();
        for (String path : List.of("./failed", "/done", "failed/", "states/failed")) {
            assertThat(new StateArgument(path).doubt(true)).isEmpty();
            assertThat(new StateArgument(path).isMistypedFilter()).isFalse();
        }
    }

    @Test
    void limitMayBeZero() {
        assertThat(new ArgumentConverters.ToByteLimit().convert("0")).isZero();
        assertThat(new ArgumentConverters.ToByteLimit().convert("64KiB")).isEqualTo(65_536);
    }
}

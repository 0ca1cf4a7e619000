package io.unibus.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BenchmarkOptionsTest {
    @Test
    void allNamesEveryPartOnce() {
        assertThat(BenchmarkOptions.parse(List.of("calls", "all")).parts()).containsExactly(BenchmarkPart.values());
    }

    @Test
    void partsRunInTheirOwnOrderAndThreeByDefault() {
        assertThat(BenchmarkOptions.parse(List.of()).parts())
                .containsExactly(BenchmarkPart.CLIENT, BenchmarkPart.CALLS, BenchmarkPart.JOB_RATES);
        assertThat(BenchmarkOptions.parse(List.of("histories", "--json", "growth"))
                        .parts())
                .containsExactly(BenchmarkPart.GROWTH, BenchmarkPart.HISTORIES);
    }

    @Test
    void optionsReplaceThoseOfTheQuickRun() {
        BenchmarkOptions options = BenchmarkOptions.parse(List.of("--rounds", "7", "--quick", "--warm-up", "40"));

        assertThat(options.rounds()).isEqualTo(7);
        assertThat(options.seconds()).isEqualTo(1);
        assertThat(options.warmUp()).isEqualTo(40);
    }

    @Test
    void wrongArgumentsAreRefused() {
        assertThatThrownBy(() -> BenchmarkOptions.parse(List.of("--rooms", "9")))
                .hasMessage("--rooms needs at least 400, not 9");
        assertThatThrownBy(() -> BenchmarkOptions.parse(List.of("reed"))).hasMessage("there is no part reed");
        assertThatThrownBy(() -> BenchmarkOptions.parse(List.of("--fast"))).hasMessage("there is no option --fast");
        assertThatThrownBy(() -> BenchmarkOptions.parse(List.of("--rounds")))
                .hasMessage("--rounds needs a number greater than 0, not nothing");
        assertThatThrownBy(() -> BenchmarkOptions.parse(List.of("--rounds", "0")))
                .hasMessage("--rounds needs a number greater than 0, not 0");
    }

    @Test
    void aPartTakesOnlyItsOwnRows() {
        BenchmarkOptions options = BenchmarkOptions.parse(List.of("--rows", "four,one", "--after", "9", "cost"));

        assertThat(options.rows()).containsExactlyInAnyOrder(BenchmarkRow.ONE, BenchmarkRow.FOUR);
        assertThat(options.cost().after()).isEqualTo(9);
        assertThatThrownBy(() -> BenchmarkOptions.parse(List.of("cost", "--rows", "plain")))
                .hasMessage(
                        "--rows needs some of files,start,cold,cold_unarchived,one,four,calls,submissions,ports, not plain");
        assertThatThrownBy(() -> BenchmarkOptions.parse(List.of("--rows", "one")))
                .hasMessage("--rows needs a part that has rows, such as cost");
    }

    @Test
    void jobsStandsForItsFourParts() {
        assertThat(BenchmarkOptions.parse(List.of("jobs", "job-flows")).parts())
                .extracting(BenchmarkPart::label)
                .containsExactly("job-rates", "job-backlog", "job-flows", "job-cluster");
    }

    @Test
    void helpDescribesEveryPart() throws IOException {
        String launcher = Files.readString(Path.of("../bin/bench"));

        for (BenchmarkPart part : BenchmarkPart.values()) {
            assertThat(launcher).containsPattern("\n  " + part.label() + " {2,}\\w");
        }
    }
}

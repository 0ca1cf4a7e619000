package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerReportTest {
    @ParameterizedTest
    @CsvSource({"1, 1, false", "2, 2, false", "3, 3, false", "3, 2, true", "4, 3, false", "5, 4, false", "5, 3, true"})
    void newcomerStaysOutOnlyIfAnAbsentMemberMakesItIndispensable(int members, int present, boolean staysOut) {
        assertThat(leaderOf(members, present).wouldDependOn("new")).isEqualTo(staysOut);
    }

    @Test
    void absentMemberMayReturnEvenIfOnlyItsIdIsKnown() {
        List<ReplicaReport> followers = List.of(follower("n2", true), follower("id:" + PeerId.of("n3"), false));

        assertThat(leaderOf(3, 2).wouldDependOn("n3")).isFalse();
        assertThat(new ServerReport("n1", "ID", "2.15.1", "n1", 3, followers, Map.of()).wouldDependOn("n3"))
                .isFalse();
    }

    private static ServerReport leaderOf(int members, int present) {
        List<ReplicaReport> followers = IntStream.rangeClosed(2, members)
                .mapToObj(number -> follower("n" + number, number <= present))
                .toList();
        return new ServerReport("n1", "ID", "2.15.1", "n1", members, followers, Map.of());
    }

    private static ReplicaReport follower(String name, boolean isPresent) {
        return new ReplicaReport(name, true, false, Duration.ofSeconds(isPresent ? 1 : 60), 0);
    }
}

package io.unibus.node.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.restart.StopPolicy.Decision;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StopPolicyTest {
    private static final int NEVER = 10_000;

    private final StopPolicy policy = new StopPolicy();
    private long now;

    @ParameterizedTest
    @CsvSource({"RUNAWAY, 0", "SILENCE, 60", "ORDERED_REPAIR, 0", "HOLE, 30", "RAFT_DAMAGE, " + NEVER})
    void onlyAUselessOrDamagedServerCostsTheQuorum(StopCause cause, int seconds) {
        assertThat(secondsToRestart(cause, false)).isEqualTo(seconds);
    }

    @Test
    void pauseOfTheWholeHostIsNoSilence() {
        policy.report(0, StopCause.SILENCE, false);

        assertThat(policy.report(3_600_000, StopCause.SILENCE, false)).isEqualTo(Decision.TOO_EARLY);
    }

    @Test
    void allCausesShareOneBackoffThatNeverGivesUpAndEndsWithCalm() {
        assertThat(IntStream.range(0, 9)
                        .map(round ->
                                secondsToRestart(round % 2 == 0 ? StopCause.HOLE : StopCause.FAILED_WRITES, true)))
                .containsExactly(0, 5, 10, 20, 40, 80, 160, 300, 300);
        assertThat(secondsToRestart(StopCause.RUNAWAY, true)).isZero();

        now += 400_000;
        assertThat(IntStream.range(0, 2).map(round -> secondsToRestart(StopCause.HOLE, true)))
                .containsExactly(0, 5);
    }

    @ParameterizedTest
    @CsvSource({"RUNAWAY, 0", "EXPOSED_HOLE, 1"})
    void harmfulServerWaitsOnlyForDamageThatARestartHasNotCured(StopCause cause, int seconds) {
        assertThat(IntStream.range(0, 4).map(round -> secondsToRestart(cause, false)))
                .containsExactly(seconds, 5, 10, 20);

        policy.damageFound();
        assertThat(secondsToRestart(cause, false)).isEqualTo(seconds);
        assertThat(secondsToRestart(cause, false)).isEqualTo(80);
    }

    @ParameterizedTest
    @CsvSource({"true, 60", "false, 900"})
    void repairWaitsForAnOperatorsLease(boolean keepsQuorum, int seconds) {
        assertThat(policy.grantLease(now)).isTrue();

        assertThat(secondsToRestart(StopCause.HOLE, keepsQuorum)).isEqualTo(seconds);
    }

    @Test
    void leaseIsRefusedFromTheWishForARepairToTheNextServer() {
        policy.grantLease(0);
        policy.report(0, StopCause.HOLE, true);
        assertThat(policy.grantLease(0)).isFalse();

        policy.report(60_000, StopCause.HOLE, true);
        assertThat(policy.confirm(60_000, StopCause.HOLE, true, false)).isEqualTo(Decision.RESTART);
        policy.withdraw(StopCause.HOLE);
        assertThat(policy.grantLease(60_000)).isFalse();

        policy.serverStarted();
        assertThat(policy.grantLease(60_000)).isTrue();
    }

    private int secondsToRestart(StopCause cause, boolean keepsQuorum) {
        for (int seconds = 0; seconds < NEVER; seconds++) {
            Decision decision = policy.report(now, cause, keepsQuorum);
            if ((decision == Decision.CLAIMED ? policy.confirm(now, cause, keepsQuorum, false) : decision)
                    == Decision.RESTART) {
                policy.serverStarted();
                return seconds;
            }
            now += 1_000;
        }
        return NEVER;
    }
}

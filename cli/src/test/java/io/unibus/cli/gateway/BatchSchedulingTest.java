package io.unibus.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchSchedulingTest {
    private final List<Boolean> changes = new ArrayList<>();
    private int refusals;
    private long requests;

    private final BatchScheduling scheduling = new BatchScheduling(isBatch -> {
        changes.add(isBatch);
        return refusals-- <= 0;
    });

    @Test
    void onlyABusyGatewayHasTheBatchPolicyAndAShortPauseKeepsIt() throws InterruptedException {
        tick(0, 49, 49, 0);
        assertThat(changes).isEmpty();

        tick(50, 0, 0, 0, 900, 49, 0, 0);
        assertThat(changes).containsExactly(true);

        tick(0, 0, 0);
        assertThat(changes).containsExactly(true, false);
    }

    @Test
    void aFailedChangeIsRepeatedUntilItSucceeds() throws InterruptedException {
        tick(50);
        refusals = 6;

        assertThat(tick(new int[9])).isTrue();
        tick(0, 0, 0);
        assertThat(changes).containsExactly(true, false, false, false, false, false, false, false);
    }

    @Test
    void aHostThatRefusesIsGivenUp() throws InterruptedException {
        refusals = Integer.MAX_VALUE;

        assertThat(tick(50, 50, 50, 50)).isTrue();
        assertThat(tick(50)).isFalse();
    }

    /** Returns whether the watch goes on after the last tick. */
    private boolean tick(int... newRequests) throws InterruptedException {
        boolean goesOn = true;
        for (int count : newRequests) {
            requests += count;
            goesOn = scheduling.tick(requests);
        }
        return goesOn;
    }
}

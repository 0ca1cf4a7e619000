package io.unibus.client.internal.job.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobRecord;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a lease whose records the history stores, and its readers refuse. */
final class JobLeaseTest {
    private static final Endpoint SELF = Identity.generate(new SecureRandom()).endpoint();
    private static final Duration LEASE = Duration.ofSeconds(60);

    private final JobEntry job = new JobEntry(
            origin(1), new JobRecord.Job(1, "s", LEASE, 2, Optional.empty(), MessageType.TEXT, new byte[0]), 0);
    private final JobLease lease = new JobLease(job, SELF, 7, 0);
    private long now;

    private static RecordOrigin origin(long position) {
        return new RecordOrigin(
                "m" + position, new MessagePosition(position, 0), 1, SELF, Optional.empty(), Instant.EPOCH);
    }

    private void writeAccepted() {
        JobRecord.Claim claim = (JobRecord.Claim) lease.takeDue(now).orElseThrow();
        job.claim(origin(2), claim, now);
        lease.written(claim, true, now);
        lease.update(now, true);
    }

    /** Goes to the next time at which the lease wants something, and has a record that is due then refused. */
    private void refuseNext() {
        now = lease.wakeAt();
        lease.update(now, true);
        lease.takeDue(now).ifPresent(record -> lease.written(record, true, now));
        lease.update(now, true);
    }

    @Test
    void aRefusedClaimIsRepeatedEverMoreSlowlyUntilItCounts() {
        List<Long> delays = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            refuseNext();
            assertThat(lease.state()).isEqualTo(JobLease.State.CLAIMING);
            delays.add(Duration.ofNanos(lease.wakeAt() - now).toMillis());
        }
        assertThat(delays).containsExactly(500L, 1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 30_000L, 30_000L);

        now = lease.wakeAt();
        writeAccepted();

        assertThat(lease.state()).isEqualTo(JobLease.State.HELD);
    }

    @Test
    void aRefusedRenewalDoesNotLengthenTheLease() {
        writeAccepted();

        while (lease.state() == JobLease.State.HELD && now < 2 * LEASE.toNanos()) {
            refuseNext();
        }

        assertThat(lease.state()).isEqualTo(JobLease.State.OVER);
        assertThat(Duration.ofNanos(now)).isEqualTo(LEASE);
    }
}

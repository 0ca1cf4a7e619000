package io.unibus.client.internal.job.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.ServiceInfo;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobRecord;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests four workers of one member, each with two slots. */
final class WorkerRanksTest {
    private static final Endpoint MEMBER = Identity.generate(new SecureRandom()).endpoint();
    private static final JobRecord.Job JOB =
            new JobRecord.Job(1, "work", Duration.ofMinutes(1), 1, Optional.empty(), MessageType.TEXT, new byte[0]);
    private static final List<JobEntry> JOBS = IntStream.rangeClosed(1, 50)
            .mapToObj(position -> new JobEntry(origin("s", position), JOB, 0))
            .toList();

    private static RecordOrigin origin(String session, int position) {
        return new RecordOrigin(
                MEMBER.nkey() + "-" + session + "-" + position + "-0",
                new MessagePosition(position, 0),
                1,
                MEMBER,
                Optional.empty(),
                Instant.EPOCH);
    }

    /** Returns how many of the first workers claim a job at once, while the sessions hold one job for each mention. */
    private static long claimants(JobEntry job, int workers, String... sessions) {
        List<RecordOrigin> claims = IntStream.range(0, sessions.length)
                .mapToObj(i -> origin(sessions[i], 100 + i))
                .toList();
        return IntStream.range(0, workers)
                .filter(own -> new WorkerRanks(present(own), "work", claims).delay(job) == 0)
                .count();
    }

    private static List<InstanceInfo> present(int own) {
        List<ServiceInfo> services = List.of(new ServiceInfo("work", "", 2, true));
        return IntStream.range(0, 4)
                .mapToObj(i ->
                        new InstanceInfo(String.valueOf(i).repeat(32), MEMBER, Optional.empty(), services, i == own))
                .toList();
    }

    @Test
    void oneWorkerClaimsAtOnceWhileNoneIsFull() {
        assertThat(JOBS).allMatch(job -> claimants(job, 4, "b", "c", "d") == 1);
    }

    @Test
    void anIdleWorkerClaimsAtOnceWhicheverAreFull() {
        assertThat(JOBS).allMatch(job -> claimants(job, 2, "c", "c", "d", "d") >= 1);
        assertThat(JOBS).allMatch(job -> claimants(job, 1, "b", "b", "c", "c", "d", "d") == 1);
    }
}

package io.unibus.cli.job;

import static io.unibus.client.HistoryJobRecords.claim;
import static io.unibus.client.HistoryJobRecords.done;
import static io.unibus.client.HistoryJobRecords.job;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnreachableException;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobSalvage;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.testing.TestBus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Moves the jobs that an earlier release has left in a history into a queue. */
final class HistorySalvageIT {
    private static final HistoryPolicy LIMITS = new HistoryPolicy(Duration.ofHours(1), 64 << 20);

    private final TestBus bus = new TestBus();
    private final UnibusClient owner = bus.connect("Alice");
    private final Endpoint guest = bus.profile("Bob").identity().endpoint();
    private final BusRoom alice = create("old", RoomPolicy.DEFAULT.withHistory(LIMITS));
    private final JobQueue queue =
            create("new", RoomPolicy.DEFAULT.withQueue(LIMITS)).jobs();

    @AfterEach
    void close() {
        bus.close();
    }

    private BusRoom create(String subject, RoomPolicy policy) {
        return owner.createRoom(Optional.of(new Subject(subject)), policy, Optional.empty());
    }

    private BusRoom inviteBob() {
        alice.invite(guest, "Bob");
        return bus.connect("Bob").room(alice.id());
    }

    private static void write(BusRoom member, FrameMessage record) {
        member.publish(record.type(), record.bytes()).join();
    }

    private String submit(BusRoom member, String key, String content) {
        write(member, job("shout", key, content));
        List<JobInfo> jobs = alice.salvageJobs().jobs();
        return jobs.get(jobs.size() - 1).id();
    }

    private static void finish(BusRoom worker, String job, String error, String result) {
        write(worker, claim(job));
        write(worker, done(job, error, result));
    }

    private CommandRun salvage(String person, String... words) {
        return salvage(0, person, words);
    }

    private CommandRun salvage(int exitCode, String person, String... words) {
        String profile = bus.profile(person).file().toString();
        CommandRun run =
                CommandRun.of(Stream.concat(Stream.of("job", "salvage", "old", "--profile", profile), Stream.of(words))
                        .toList());
        assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
        return run;
    }

    private List<String> contentsOfTheQueue() {
        return queue.list().stream()
                .map(job -> queue.find(job.id())
                        .orElseThrow()
                        .request()
                        .orElseThrow()
                        .content()
                        .bytes())
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void openJobsAreCopiedOnceAndEndedOnesArePrinted() {
        BusRoom bob = inviteBob();
        finish(bob, submit(alice, "first", "one"), "", "ONE");
        finish(alice, submit(bob, "", "two"), "too-quiet", "speak up");
        write(bob, claim(submit(alice, "same", "running")));
        alice.publish("an ordinary message").join();
        String others = submit(bob, "same", "waiting");

        assertThat(salvage("Alice", "new", "--yes").err()).contains("--ended").doesNotContain("cannot read");
        assertThat(salvage("Alice", "new", "--yes").out()).containsPattern("jobs +0 +2 +2");

        assertThat(contentsOfTheQueue()).containsExactly("running", "waiting");
        assertThat(queue.list())
                .extracting(job -> job.key().orElseThrow(), JobInfo::maxAttempts)
                .containsExactly(tuple("same", 3), tuple("salvaged-" + others, 3));
        assertThat(salvage("Alice", "--ended").out().lines())
                .satisfiesExactly(
                        line -> assertThat(line)
                                .contains("\"state\":\"done\"", "\"key\":\"first\"")
                                .containsSubsequence(
                                        "\"content\"", "\"text\":\"one\"", "\"result\"", "\"text\":\"ONE\""),
                        line -> assertThat(line)
                                .contains("\"state\":\"failed\"", "\"error\":\"too-quiet\"")
                                .containsSubsequence("\"text\":\"two\"", "\"text\":\"speak up\""));
    }

    @Test
    void limitedMemberCannotPlantAJob() {
        BusRoom bob = inviteBob();
        submit(alice, "", "genuine");
        submit(bob, "", "under the key from before the limit");
        alice.allow(guest, MemberRights.parse("send"));

        write(bus.connect("Bob").room(alice.id()), job("shout", "", "planted"));
        salvage("Alice", "new", "--yes");

        assertThat(contentsOfTheQueue()).containsExactly("genuine");
        assertThat(salvage("Alice", "--ended").out().lines())
                .singleElement()
                .asString()
                .contains("\"error\":\"not-allowed\"", "under the key from before the limit");
    }

    @Test
    void laterMemberIsToldOfWhatItCannotRead() {
        submit(alice, "", "early");
        alice.rekey();
        inviteBob();
        finish(alice, submit(alice, "", "late"), "", "LATE");

        CommandRun run = salvage(1, "Bob", "--ended");

        assertThat(run.err()).contains("you cannot read 1 of the history's frames", "the member who joined first");
        assertThat(run.out().lines()).singleElement().asString().contains("LATE");
    }

    @Test
    void secondMemberCopiesOnlyWhatTheFirstCouldNotRead() {
        submit(alice, "", "early");
        alice.rekey();
        BusRoom bob = inviteBob();
        owner.room("new").invite(guest, "Bob");
        submit(alice, "same", "of Alice");
        submit(bob, "same", "of Bob");
        salvage(1, "Bob", "new", "--yes");

        assertThat(salvage("Alice", "new", "--yes").out()).containsPattern("jobs +1 +2 +0");

        assertThat(contentsOfTheQueue()).containsExactly("of Alice", "of Bob", "early");
    }

    @Test
    void jobThatEndsAfterTheReadingStopsTheCopy() {
        String job = submit(alice, "", "one");
        JobSalvage found = alice.salvageJobs();

        finish(alice, job, "", "ONE");

        assertThatExceptionOfType(UnreachableException.class)
                .isThrownBy(() -> found.copyTo(queue))
                .withMessageContaining("stop the programs");
        assertThat(queue.list()).isEmpty();
    }

    @Test
    void jobsBeyondOnePartKeepTheirOrder() {
        List<String> keys =
                IntStream.range(0, 22).mapToObj(number -> "job " + number).toList();
        keys.forEach(key -> write(alice, job("shout", key, "x".repeat(896 << 10))));

        alice.salvageJobs().copyTo(queue);

        assertThat(queue.list()).extracting(job -> job.key().orElseThrow()).isEqualTo(keys);
    }
}

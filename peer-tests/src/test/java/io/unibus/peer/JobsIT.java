package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ClientListener;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests jobs between real clients, on a node that lets only those in who are on its allowlist. */
final class JobsIT {
    private static final HistoryPolicy LIMITS = new HistoryPolicy(Duration.ofHours(1), 16L << 20);

    @RegisterExtension
    final TestBus bus = new TestBus();

    private final BlockingQueue<Throwable> handlerFailures = new LinkedBlockingQueue<>();
    private final UnibusClient submitter = connect("alice");
    private final BusRoom room = submitter.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(LIMITS));

    private Endpoint endpoint(String name) {
        return bus.profile(name).identity().endpoint();
    }

    private UnibusClient connect(String name) {
        ClientListener listener = new ClientListener() {
            @Override
            public void onHandlerFailed(RoomId failedIn, Throwable failure) {
                handlerFailures.add(failure);
            }
        };
        return bus.connect(name, client -> client.stateless().listener(listener));
    }

    private JobQueue inviteBob() {
        room.invite(endpoint("bob"), "Bob");
        return connect("bob").room(room.id()).jobs();
    }

    private static void assertFails(JobHandle job, String code, String text) {
        assertThatThrownBy(() -> job.await(HangLimit.DURATION)).isInstanceOfSatisfying(CallException.class, error -> {
            assertThat(error.code()).isEqualTo(code);
            assertThat(error.getMessage()).contains(text).doesNotContain("secret");
        });
    }

    @Test
    void aJobWaitsForAWorkerAndItsResultForTheSubmittersNextRun() {
        JobRequest request = JobRequest.to("greet").text("world").key("first");
        String id = room.jobs().submit(request).id();
        room.publish("no record").join();
        room.publish(new MessageType("unibus/claim"), new byte[] {1}).join();
        submitter.close();
        BusRoom again = connect("alice").room(room.id());
        again.invite(endpoint("bob"), "Bob");

        ServiceHandle service =
                connect("bob").room(room.id()).jobs().work("greet", job -> job.reply("hello " + job.text()));
        JobResult result = again.jobs().submit(request).await(HangLimit.DURATION);

        assertThat(result.text()).isEqualTo("hello world");
        assertThat(result.worker()).isEqualTo(endpoint("bob"));
        assertThat(service.awaitIdle(HangLimit.DURATION)).isTrue();
        assertThat(again.jobs().list(EnumSet.allOf(JobPhase.class), 10))
                .map(JobDetails::info)
                .extracting(JobInfo::id, JobInfo::state, JobInfo::attempts, JobInfo::workerName)
                .containsExactly(tuple(id, JobInfo.State.DONE, 1, Optional.of(new MemberName("Bob"))));
        assertThat(again.jobs().find(id).orElseThrow().await(Duration.ZERO).text())
                .isEqualTo("hello world");
        assertThat(again.jobs().find("other")).isEmpty();
    }

    @Test
    void threadsThatSubmitOneKeyGetOneJob() {
        List<CompletableFuture<String>> ids = IntStream.range(0, 4)
                .mapToObj(number -> CompletableFuture.supplyAsync(
                        () -> room.jobs().submit(JobRequest.to("once").key("k")).id(),
                        task -> new Thread(task).start()))
                .toList();

        assertThat(ids.stream().map(CompletableFuture::join).distinct()).hasSize(1);
        assertThat(room.jobs().list()).hasSize(1);
    }

    @Test
    void aHandlerThatThrowsEndsItsJobAndKeepsItsSecrets() {
        inviteBob().work("fail", job -> {
            if (job.text().equals("own")) {
                throw new CallException("no-paper", "the tray is empty");
            }
            throw new IllegalStateException("secret");
        });
        JobRequest once = JobRequest.to("fail").attempts(1);

        assertFails(room.jobs().submit(once.text("own")), "no-paper", "the tray is empty");
        assertFails(room.jobs().submit(once.text("other")), CallException.FAILED, "IllegalStateException");
        assertThat(handlerFailures).singleElement().isInstanceOf(IllegalStateException.class);
        assertThat(room.jobs().list()).extracting(JobInfo::state).containsOnly(JobInfo.State.FAILED);
    }

    @Test
    void aWorkerLeavesTheJobsOfThoseWhomItDoesNotAllow() {
        JobQueue bobs = inviteBob();
        JobHandle refused = room.jobs().submit("own", "");
        bobs.work(ServiceOffer.named("own").allow(endpoint("bob")), job -> {});

        assertThat(bobs.submit("own", "").await(HangLimit.DURATION).text()).isEmpty();
        assertThat(bobs.find(refused.id()).orElseThrow().info().state()).isEqualTo(JobInfo.State.WAITING);
    }

    @Test
    void aMemberThatReturnsDoesNotTakeAJobForOpenThatEndedWithoutIt() {
        room.invite(endpoint("bob"));
        JobHandle job = room.jobs().submit("work", "");
        room.remove(endpoint("bob"));
        room.jobs().work("work", any -> {});
        assertThat(job.await(HangLimit.DURATION).attempt()).isEqualTo(1);
        room.rekey();

        assertThat(inviteBob().list()).isEmpty();
    }

    @Test
    void roomsThatAreNoQueuesRefuse() {
        Map.of(
                        "room-not-a-queue",
                        RoomPolicy.DEFAULT.withHistory(LIMITS),
                        "room-without-history",
                        RoomPolicy.DEFAULT,
                        "room-not-encrypted",
                        new RoomPolicy(false).withHistory(LIMITS))
                .forEach((code, policy) -> assertThatThrownBy(submitter.createRoom(Optional.empty(), policy)::jobs)
                        .isInstanceOfSatisfying(
                                ProblemException.class,
                                problem -> assertThat(problem.code()).isEqualTo(code)));
    }
}

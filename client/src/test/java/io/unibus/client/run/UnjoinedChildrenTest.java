package io.unibus.client.run;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the success of a handler means for its children, in simulated time. Bob works on the parents, with one slot. */
final class UnjoinedChildrenTest {
    private static final JobRequest MAIL = JobRequest.to("mail").text("receipt");
    private static final JobRequest PAY = JobRequest.to("pay");

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final List<String> sent = new ArrayList<>();
    private int runs;
    private boolean isMailDown;

    @AfterEach
    void close() {
        scene.close();
    }

    private JobHandle start(JobHandler handler) {
        world.alice.in(scene.room).upgrade();
        scene.jobs(world.bob).work(ServiceOffer.named("work").concurrency(1), job -> {
            runs++;
            handler.handle(job);
            job.reply("ordered");
        });
        JobHandle job = scene.submit(JOB);
        world.time.pass(MOMENT);
        return job;
    }

    private void serveMail() {
        scene.jobs(world.carol).work("mail", job -> {
            if (isMailDown) {
                throw JobFailureException.permanent("bounced", "no such address");
            }
            sent.add(job.text());
        });
    }

    private static List<JobPhase> childrenOf(JobHandle job) {
        return job.details().children().stream()
                .map(JobDetails.ChildInfo::phase)
                .toList();
    }

    @Test
    void parentWaitsWithoutASlotAndItsHandlerRunsOnce() {
        JobHandle job = start(run -> {
            if (run.text().isEmpty()) {
                run.spawnAll("mail", List.of(MAIL, MAIL));
            }
        });

        scene.submit(JOB.text("other")).await(MOMENT);
        job.signal("unheard", "");
        world.time.pass(MOMENT);
        assertThat(job.details().waitsFor()).contains(JobDetails.WaitReason.CHILDREN);
        scene.trim();
        serveMail();

        assertThat(job.await(LONG).text()).isEqualTo("ordered");
        assertThat(job.info().attempts()).isEqualTo(1);
        assertThat(sent).hasSize(2);
        assertThat(runs).isEqualTo(2);
    }

    @Test
    void childOfAStoredStepOfAnEarlierRunIsAwaited() {
        JobHandle job = start(run -> {
            run.step("notify", () -> run.spawn("mail", MAIL).name());
            run.sleep("nap", PARKED);
        });
        world.time.pass(PARKED.plus(PARKED));
        serveMail();

        job.await(LONG);
        assertThat(sent).containsExactly("receipt");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failedChildFailsItsParentAndARetryRepeatsOnlyTheChild(boolean failsFirst) {
        isMailDown = true;
        serveMail();
        JobHandle job = start(run -> {
            run.spawn("mail", MAIL);
            if (failsFirst) {
                run.sleep("nap", MOMENT);
            }
        });

        assertFails("bounced", job);
        assertThat(job.details().errors().get(0).text())
                .isEqualTo("the handler has returned, but the child 'mail' has failed: no such address");
        isMailDown = false;
        job.retry();

        assertThat(job.await(LONG).text()).isEqualTo("ordered");
        assertThat(sent).containsExactly("receipt");
        assertThat(runs).isEqualTo(1);
    }

    @Test
    void retrySpawnsAChildAgainThatWasForgotten() {
        isMailDown = true;
        serveMail();
        JobHandle job = start(run -> run.spawn("mail", MAIL));
        assertFails("bounced", job);
        isMailDown = false;
        firstChildOf(job).forget();

        job.retry();

        assertThat(job.await(LONG).text()).isEqualTo("ordered");
        assertThat(sent).containsExactly("receipt");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retryNeverSucceedsWithoutAChildOfAStoredStep(boolean hasRun) {
        if (hasRun) {
            serveMail();
        }
        JobHandle job = start(run -> {
            run.step("notify", () -> run.spawn("mail", MAIL).name());
            run.sleep("nap", MOMENT);
            if (runs == 1) {
                throw JobFailureException.permanent("broken", "as planned");
            }
        });
        assertFails("broken", job);

        job.retry();

        if (hasRun) {
            assertThat(job.await(LONG).text()).isEqualTo("ordered");
        } else {
            assertFails("cancelled", job);
        }
    }

    private JobHandle firstChildOf(JobHandle job) {
        return scene.jobs(world.alice)
                .find(job.details().children().get(0).id())
                .orElseThrow();
    }

    @Test
    void cancelOfTheChildEndsTheWait() {
        JobHandle job = start(run -> run.spawn("mail", MAIL));

        firstChildOf(job).cancel();

        assertThat(job.await(MOMENT).text()).isEqualTo("ordered");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delay", "time-out", "time-out in a step", "race"})
    void childThatWasDelayedOrGivenUpIsCancelledAtOnce(String way) {
        JobHandle job = start(run -> {
            List<ChildJob> card = List.of(run.spawn("pay", way.equals("delay") ? PAY.delay(MOMENT) : PAY));
            run.spawn("mail", MAIL);
            switch (way) {
                case "time-out" -> run.joinOutcomes(card, Optional.of(MOMENT));
                case "time-out in a step" -> run.step("wait", () -> "" + run.joinOutcomes(card, Optional.of(MOMENT)));
                case "race" ->
                    run.first("either", List.of(() -> run.join(card).get(0).text(), () -> {
                        run.sleep("patience", MOMENT);
                        return "late";
                    }));
                default -> {}
            }
            run.sleep("replay", PARKED);
        });
        world.time.pass(Duration.ofMinutes(1));

        assertThat(childrenOf(job)).containsExactly(JobPhase.CANCELLED, JobPhase.WAITING);
        serveMail();
        assertThat(job.await(MOMENT).text()).isEqualTo("ordered");
        assertThat(sent).containsExactly("receipt");
    }

    @Test
    void failureThatAStoredStepHasJoinedDoesNotFailTheParent() {
        isMailDown = true;
        serveMail();

        JobHandle job = start(run -> {
            run.step("try", () -> "" + run.joinOutcomes(List.of(run.spawn("mail", MAIL)), Optional.empty()));
            run.sleep("replay", PARKED);
        });

        assertThat(job.await(LONG).text()).isEqualTo("ordered");
    }

    @Test
    void childThatAnOldWorkerMayHaveGivenUpIsNotAwaited() {
        JobHandle job = start(run -> {
            RunHost host = ((RunHost.Provider) run).host();
            if (runs == 1) {
                run.storeChildren(Map.of("pay", PAY));
                host.note(List.of(
                        RunEvent.of(RunEvent.Kind.BEGIN, "1 join pay", 0),
                        RunEvent.of(RunEvent.Kind.CANCEL, "1 join pay", 0)));
                host.restart();
            }
        });

        assertThat(job.await(MOMENT).text()).isEqualTo("ordered");
    }

    @Test
    void jobWithoutAFreeStepIsReplayed() {
        JobHandle job = start(run -> {
            run.spawn("mail", MAIL);
            for (int i = 0; i < 999; i++) {
                run.storeStep("line " + i, MessageType.TEXT, new byte[0]);
            }
        });
        world.time.pass(Duration.ofMinutes(3));
        serveMail();

        assertThat(job.await(LONG).text()).isEqualTo("ordered");
        assertThat(sent).containsExactly("receipt");
        assertThat(runs).isEqualTo(2);
    }
}

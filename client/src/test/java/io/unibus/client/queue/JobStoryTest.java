package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.unibus.client.CallException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.internal.inspect.JobStories;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.inspect.StoryEvent;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.chain.MemberRights;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the stories of jobs in simulated time. Alice owns the queue, Bob works, and a new client of Carol reads. */
final class JobStoryTest {
    private static final JobQuestion PAY = JobQuestion.of("pay", "Pay 480?").choices(List.of("Yes", "No"));

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;

    @AfterEach
    void close() {
        scene.close();
    }

    private JobHandle start(JobHandler handler) {
        world.alice.in(scene.room).upgrade();
        scene.work(world.bob, handler);
        JobHandle job = scene.submit(JOB);
        world.time.pass(PARKED);
        return job;
    }

    private JobHandle seenBy(SimulatedPeer peer, JobHandle job) {
        return scene.jobs(peer).find(job.id()).orElseThrow();
    }

    private JobStories stories() {
        return QueueAdmin.of(scene.jobs(world.carol)).stories();
    }

    private JobStory storyAtEnd(JobHandle job) {
        job.await(LONG);
        return stories().of(job, 5);
    }

    private static <T> List<T> all(Class<T> kind, JobStory story) {
        return story.events().stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private static String kindsOf(JobStory story) {
        return story.events().stream()
                .map(event -> event.getClass().getSimpleName())
                .collect(Collectors.joining(" "));
    }

    @Test
    void doneJobShowsTheAnswerOnWhichItActed() {
        JobHandle job = start(run -> {
            run.step("lookup", () -> "ééé");
            run.ask(PAY);
        });
        String signal = job.details().awaitedSignal().orElseThrow();
        seenBy(world.bob, job).signal(signal, "No");
        job.signal(signal, "x".repeat(60_000));
        assertThat(all(StoryEvent.Answer.class, stories().of(job, 0)))
                .map(StoryEvent.Answer::outcome)
                .containsOnly(StoryEvent.Reception.IGNORED);
        job.answer("yes", Optional.of("lost in transit"), Optional.empty());

        JobStory story = storyAtEnd(job);

        assertThat(kindsOf(story)).isEqualTo("Submitted Step Question Answer Answer Answer Ended");
        assertThat(all(StoryEvent.Answer.class, story))
                .map(one -> tuple(
                        one.source().sender().orElseThrow(),
                        one.text().orElseThrow(),
                        one.comment().orElse(""),
                        one.outcome()))
                .containsExactly(
                        tuple(world.bob.endpoint(), "No", "", StoryEvent.Reception.IGNORED),
                        tuple(world.alice.endpoint(), "x".repeat(200) + "…", "", StoryEvent.Reception.IGNORED),
                        tuple(world.alice.endpoint(), "Yes", "lost in transit", StoryEvent.Reception.ACCEPTED));
        assertThat(all(StoryEvent.Question.class, story).get(0).text()).contains("Pay 480?");
        assertThat(story.events().get(1).source().value().orElseThrow().bytes())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("éé");
        assertThat(seenBy(world.carol, job).stepValue("lookup").map(JobContent::size))
                .contains(6L);
        assertThat(stories().endedSince()).isEmpty();
    }

    @Test
    void timeOutsAreEventsAndBookkeepingIsNot() {
        JobHandle job = start(run -> {
            run.step("outer", () -> run.step("inner", () -> "x"));
            try {
                run.step("mail", StepOption.KEEP_FAILURE, () -> {
                    throw JobFailureException.permanent("bounced", "no such address");
                });
            } catch (CallException e) {
                run.sleep("nap", MOMENT);
            }
            run.ask(PAY.timeout(MOMENT));
            run.waitForSignal(SignalWait.named("go").timeout(MOMENT));
            run.joinOutcomes(List.of(run.spawn("late", JobRequest.to("absent"))), Optional.of(MOMENT));
        });

        JobStory story = storyAtEnd(job);

        assertThat(all(StoryEvent.Step.class, story))
                .map(step -> step.name() + (step.isFailure() ? " failed" : ""))
                .containsExactly("inner", "outer", "mail failed");
        assertThat(all(StoryEvent.TimedOut.class, story))
                .map(one -> one.awaited() + " " + one.name())
                .containsExactly("ANSWER pay", "SIGNAL go", "CHILDREN ");
        assertThat(all(StoryEvent.Child.class, story))
                .map(StoryEvent.Child::outcome)
                .containsExactly(StoryEvent.JobOutcome.CANCELLED);
        assertThat(all(StoryEvent.Sleep.class, story)).hasSize(1);
        assertThat(story.events()).hasSize(11);
    }

    @Test
    void questionIsReplacedAndThenWithdrawn() {
        AtomicBoolean asks = new AtomicBoolean(true);
        JobHandle job = start(run -> {
            if (asks.get()) {
                run.ask(PAY);
            }
            run.sleep("nap", Duration.ofMinutes(1));
        });
        job.askAgain(Optional.empty());
        world.time.pass(PARKED);
        asks.set(false);
        job.signal("wake", "");

        JobStory story = storyAtEnd(job);

        assertThat(kindsOf(story)).isEqualTo("Submitted Question AskAgain Question Signal Sleep Withdrawn Ended");
        assertThat(all(StoryEvent.Question.class, story))
                .map(StoryEvent.Question::outcome)
                .containsExactly(StoryEvent.QuestionOutcome.REPLACED, StoryEvent.QuestionOutcome.WITHDRAWN);
    }

    @Test
    void signalAfterARetryIsAccepted() {
        JobHandle job =
                start(run -> run.reply(run.waitForSignal(SignalWait.named("go").timeout(MOMENT))
                        .orElseThrow(() -> JobFailureException.permanent("late", "no signal"))
                        .text()));
        QueueScene.assertFails("late", job);
        world.alice.in(scene.room).allow(world.carol.endpoint(), MemberRights.parse("read,call"));
        seenBy(world.carol, job).signal("go", "no");
        job.signal("go", "yes");
        job.retry();

        JobStory story = storyAtEnd(job);

        assertThat(kindsOf(story)).isEqualTo("Submitted TimedOut FailedAttempt Signal Signal Ended");
        assertThat(all(StoryEvent.Signal.class, story))
                .map(StoryEvent.Signal::outcome)
                .containsExactly(StoryEvent.Reception.IGNORED, StoryEvent.Reception.ACCEPTED);
    }

    @Test
    void partlyTrimmedStorySaysSoAndGuessesNoAnswer() {
        JobHandle job = start(run -> {
            run.step("early", () -> "x");
            run.ask(PAY);
            run.waitForSignal("go");
        });
        job.answer("Yes");
        world.time.pass(PARKED);
        scene.trim();
        long trimmed = scene.room.history().first();
        job.signal("go", "");
        job.await(LONG);
        scene.storage.shown = frame -> Optional.of(frame).filter(any -> frame.position() >= trimmed);

        JobStory story = storyAtEnd(job);

        assertThat(kindsOf(story)).isEqualTo("Submitted Step Question Answer Signal Ended");
        assertThat(story.missing()).isEqualTo(4);
        assertThat(all(StoryEvent.Answer.class, story).get(0).outcome()).isEqualTo(StoryEvent.Reception.UNKNOWN);
        assertThat(seenBy(world.carol, job).stepValue("early")).isEmpty();
        assertThat(stories().endedSince())
                .as("no ended job was in the trimmed part")
                .isEmpty();
    }
}

package io.unibus.client.run;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.ProblemException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.Threat;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.SignalOutcome;
import io.unibus.client.job.SignalWait;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the questions of jobs in simulated time. Alice owns the queue, Bob works, and Carol submits. */
public final class QuestionPromisesTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private int amount = 48;

    @AfterEach
    void close() {
        scene.close();
    }

    private JobQuestion refund() {
        return JobQuestion.of("refund", "Refund " + amount + "?").choices(List.of("Refund", "Decline"));
    }

    /** Returns Alice's handle of a job that has run once. */
    private JobHandle start(JobHandler handler) {
        world.alice.in(scene.room).upgrade();
        scene.work(world.bob, handler);
        JobHandle job = scene.jobs(world.carol).submit(JOB);
        world.time.pass(PARKED);
        return seenBy(world.alice, job);
    }

    private JobHandle startAsking(Supplier<JobQuestion> question) {
        return start(job -> job.reply(job.ask(question.get())
                .map(answer -> answer.text() + answer.comment().orElse(""))
                .orElse("none")));
    }

    private JobHandle seenBy(SimulatedPeer peer, JobHandle job) {
        return scene.jobs(peer).find(job.id()).orElseThrow();
    }

    private void answer(JobHandle job, String text) {
        assertThat(job.answer(text, Optional.empty(), job.question().map(OpenQuestion::id)))
                .isTrue();
        world.time.pass(PARKED);
    }

    private void signal(SimulatedPeer peer, JobHandle job, String text) {
        assertThat(seenBy(peer, job).signal(job.details().awaitedSignal().orElseThrow(), text))
                .isNotEqualTo(SignalOutcome.REPEATED);
        world.time.pass(PARKED);
    }

    private void rename(SimulatedPeer peer, String name) {
        world.alice.in(scene.room).remove(peer.endpoint());
        world.alice.in(scene.room).invite(peer.endpoint(), name);
    }

    private static void assertRefused(String code, Runnable request) {
        assertThat(assertThrows(ProblemException.class, request::run).code()).isEqualTo(code);
    }

    @Test
    void choiceCountsAsItLooksUnlessAnotherLooksTheSame() {
        String choice = "\ufeffDon’t pay −48,00\u00a0EUR";
        JobHandle job =
                startAsking(() -> JobQuestion.of("pay", "Pay?").choices(List.of(choice, "3\u00a0PM", "3\u202fPM")));

        assertRefused("invalid-answer", () -> job.answer("3 PM"));
        answer(job, "don't pay -48,00 EUR");

        assertThat(job.await(MOMENT).text()).isEqualTo(choice);
    }

    @Test
    @Threat("approve its own job")
    void onlyAnOwnersChoiceCounts() {
        JobHandle job = startAsking(this::refund);
        OpenQuestion asked = job.question().orElseThrow();

        assertRefused("question-not-yours", () -> seenBy(world.carol, job).answer("Refund"));
        assertRefused("invalid-answer", () -> job.answer("yes"));
        signal(world.carol, job, "Refund");

        assertThat(scene.jobs(world.alice).questions()).containsExactly(asked).allMatch(OpenQuestion::mayAnswer);
        assertThat(scene.jobs(world.carol).questions()).hasSize(1).noneMatch(OpenQuestion::mayAnswer);
        assertThat(job.details().steps()).hasSize(1);
        job.answer(" dECLINE\n", Optional.of(": too\nmuch"), Optional.of(asked.id()));
        assertThat(job.await(MOMENT).text()).isEqualTo("Decline: too\nmuch");
    }

    @Test
    @Threat("use an answer for another question")
    void changedQuestionIsAskedAgainEvenAfterItsAnswerWasUsed() {
        JobHandle job = start(run -> {
            run.ask(refund());
            run.sleep("nap", MINUTE);
        });
        Optional<String> first = job.question().map(OpenQuestion::id);
        amount = 480;
        answer(job, "refund");

        assertThat(job.answer("refund", Optional.empty(), first)).isFalse();
        assertRefused("question-closed", () -> job.answer("decline", Optional.empty(), first));
        assertRefused("question-closed", () -> job.answer("refund", Optional.of("late"), first));
        assertRefused("question-not-named", () -> job.answer("refund"));
        assertRefused("question-closed", () -> seenBy(world.bob, job).answer("refund", Optional.empty(), first));
        assertThat(job.question().orElseThrow().text()).isEqualTo("Refund 480?");
        answer(job, "decline");
        amount = 48;
        world.time.pass(MINUTE);

        assertThat(job.question().map(OpenQuestion::id)).isPresent().isNotEqualTo(first);
        assertThat(job.details().steps().subList(0, 3))
                .map(name -> new String(job.stepValue(name).orElseThrow().bytes(), StandardCharsets.UTF_8))
                .containsExactly("Refund 48?", "Refund 480?", "Decline");
        assertThat(job.stepValue("absent")).isEmpty();

        answer(job, "refund");
        assertFails("question-changed", job);
    }

    @Test
    void answerWithoutAnIdCountsOnlyWhileTheJobHasAskedOneQuestion() {
        JobHandle job = start(run -> {
            run.ask(JobQuestion.of("small", "Refund 48?").timeout(QueueScene.LONG));
            run.reply(run.ask(JobQuestion.of("large", "Refund 4800?"))
                    .orElseThrow()
                    .text());
        });
        assertThat(job.answer("yes")).isTrue();
        world.time.pass(PARKED);
        String open = job.question().orElseThrow().id();

        ProblemException refusal = assertThrows(ProblemException.class, () -> job.answer("yes"));

        assertThat(refusal.code()).isEqualTo("question-not-named");
        assertThat(refusal).hasMessageContainingAll("Refund 4800?", job.id() + " --question " + open);
        assertThat(job.details().signals()).hasSize(1);
        answer(job, "no");
        assertThat(job.await(MOMENT).text()).isEqualTo("no");
    }

    @Test
    void choiceCountsAsACommandShowsIt() {
        JobHandle job = startAsking(() -> refund().choices(List.of("3\u00a0PM", "3\u202fPM")));

        answer(job, "3[U+202F]PM");

        assertThat(job.await(MOMENT).text()).isEqualTo("3\u202fPM");
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void answerThatWasActedOnIsNeverContradicted(boolean hasChoices, boolean paysInChild) {
        scene.jobs(world.bob).work("pay", child -> {});
        JobHandle job = start(run -> {
            JobQuestion question = refund().choices(hasChoices ? List.of("Pay " + amount, "Decline") : List.of());
            String answer = run.ask(question).orElseThrow().text();
            if (paysInChild) {
                run.spawn("pay", JobRequest.to("pay"));
            } else {
                run.step("pay", () -> answer);
            }
            run.waitForSignal("parcel");
            run.reply(answer);
        });
        answer(job, "Pay 48");
        amount = 480;
        signal(world.alice, job, "arrived");

        if (!hasChoices) { // otherwise no choice could pass, so nobody is asked
            answer(job, "Decline");
        }
        assertFails("question-changed", job);

        amount = 48; // as the error advises
        job.retry();
        world.time.pass(PARKED);
        if (!hasChoices) {
            answer(job, "Pay 48");
        }
        assertThat(job.await(MOMENT).text()).isEqualTo("Pay 48");
    }

    @Test
    void answerMayChangeWhileNothingRestsOnIt() {
        scene.jobs(world.bob).work("other", child -> {});
        JobHandle job = start(run -> {
            run.spawn("before", JobRequest.to("other"));
            String answer = run.ask(refund()).orElseThrow().text();
            run.ask(JobQuestion.of("reason", "Why?"));
            run.waitForSignal("go");
            run.spawn("after", JobRequest.to("other"));
            run.sleep("nap", MINUTE);
            run.reply(answer);
        });
        answer(job, "Refund");
        answer(job, "because");
        amount = 480;
        signal(world.alice, job, "");

        answer(job, "Decline");

        assertThat(job.await(QueueScene.LONG).text()).isEqualTo("Decline");
    }

    @Test
    void ownerHasAQuestionAskedAgainForANewKey() {
        SimulatedPeer old = world.invite(scene.room, "dave");
        SimulatedPeer gone = world.invite(scene.room, "erin");
        rename(old, "boss");
        rename(gone, "deputy");
        JobHandle job = startAsking(() -> refund().allow(List.of("deputy", "boss")));
        Optional<String> first = job.question().map(OpenQuestion::id);
        world.alice.in(scene.room).remove(gone.endpoint());
        SimulatedPeer boss = world.invite(scene.room, "frank");
        rename(boss, "boss");
        assertRefused("invalid-question", () -> job.askAgain(first));
        world.alice.in(scene.room).remove(old.endpoint());
        JobHandle bosses = seenBy(scene.started(boss), job);
        assertThat(assertThrows(ProblemException.class, () -> bosses.answer("refund")))
                .hasMessageContaining("unibus job ask-again");

        assertRefused("question-not-yours", () -> bosses.askAgain(first));
        bosses.signal("ask again " + first.orElseThrow(), "");
        world.time.pass(PARKED);
        assertThat(job.question().map(OpenQuestion::id)).isEqualTo(first);

        job.askAgain(first);
        world.time.pass(PARKED);
        assertRefused("question-closed", () -> job.askAgain(first));
        answer(bosses, "refund");
        assertThat(job.await(MOMENT).text()).isEqualTo("Refund");
    }

    @Test
    void askingAgainWakesAnIdleRunRestartsTheTimeOutAndIsNoChange() {
        JobHandle job = startAsking(() -> refund().timeout(MINUTE));
        for (int round = 0; round < 4; round++) {
            Instant before = job.question().flatMap(OpenQuestion::deadline).orElseThrow();
            job.askAgain(Optional.empty());
            world.time.pass(Duration.ofSeconds(1));
            assertThat(job.question().flatMap(OpenQuestion::deadline).orElseThrow())
                    .isAfter(before);
        }

        assertThat(job.await(QueueScene.LONG).text()).isEqualTo("none");
    }

    @Test
    void answerCountsUntilAWorkerHasAskedAgain() {
        JobHandle job = startAsking(this::refund);
        world.bob.stop();

        job.askAgain(Optional.empty());
        answer(job, "refund");

        scene.work(world.carol, run -> run.reply(run.ask(refund()).orElseThrow().text()));
        assertThat(job.await(MOMENT).text()).isEqualTo("Refund");
    }

    @Test
    void answerThatRacesWithAskingAgainSucceedsExactlyIfItCounts() {
        startAsking(this::refund);
        int storedInVain = 0;
        for (int round = 0; round < 60; round++) {
            JobHandle job = scene.submit(JOB);
            world.time.pass(round % 2 == 0 ? PARKED : MOMENT);
            Optional<String> first = job.question().map(OpenQuestion::id);
            job.askAgain(first);
            world.time.pass(Duration.ofMillis(round / 4));
            boolean counts = false;
            try {
                counts = job.answer("refund", Optional.empty(), first);
            } catch (ProblemException e) {
                assertThat(e.code()).isEqualTo("question-closed");
                assertRefused("question-closed", () -> job.answer("refund", Optional.empty(), first));
                storedInVain += job.details().signals().size() - 1;
            }
            world.time.pass(PARKED);

            assertThat(job.details().phase()).isEqualTo(counts ? JobPhase.DONE : JobPhase.DELAYED);
        }
        assertThat(storedInVain).isPositive();
    }

    @Test
    void thirdChangeInARowFailsTheJobUntilItIsRetried() {
        JobHandle job = startAsking(this::refund);
        for (int change = 0; change < 3; change++) {
            amount++;
            answer(job, "refund");
        }
        assertFails("question-changed", job);

        job.retry();
        world.time.pass(PARKED);
        answer(job, "decline");

        assertThat(job.await(MOMENT).text()).isEqualTo("Decline");
    }

    @Test
    void invalidSignalChangesOnlyTheAwaitedName() {
        JobHandle job = startAsking(() -> refund().timeout(MINUTE));
        OpenQuestion asked = job.question().orElseThrow();

        signal(world.alice, job, "perhaps");

        assertThat(job.question()).contains(asked);
        assertThat(job.details().due()).isEqualTo(asked.deadline());
        assertThat(job.details().steps()).hasSize(1);
        signal(world.alice, job, "REFUND\n");
        assertThat(job.await(MOMENT).text()).isEqualTo("Refund");
    }

    @Test
    void questionNeedsNoWorkerToStayOrToClose() {
        JobHandle late = startAsking(() -> refund().timeout(MINUTE));
        JobHandle job = scene.submit(JOB);
        world.time.pass(PARKED);
        world.bob.stop();

        signal(world.alice, job, "perhaps");
        answer(job, "refund");

        assertRefused("question-closed", () -> job.answer("decline"));
        world.time.pass(MINUTE);
        assertRefused("question-closed", () -> late.answer("refund"));
        scene.work(
                world.carol,
                run -> run.reply(run.ask(refund()).map(JobAnswer::text).orElse("none")));
        assertThat(job.await(MOMENT).text()).isEqualTo("Refund");
        assertThat(late.await(MOMENT).text()).isEqualTo("none");
    }

    /** The libraries of 0.5.0 ask in this way. */
    @Test
    void anotherOrderOfTurnsKeepsTheOpenQuestion() {
        List<String> names = new ArrayList<>(List.of("a", "b"));
        JobHandle job = start(run -> run.reply(names.stream()
                .map(name -> name
                        + run.storeQuestion("ask " + name, JobQuestion.of(name, "Why?"))
                                .orElseThrow()
                                .text())
                .collect(Collectors.joining())));
        Collections.reverse(names);

        signal(world.carol, job, "wake up");

        assertThat(job.details().steps()).hasSize(1);
        answer(job, "1");
        answer(job, "2");
        assertThat(job.await(MOMENT).text()).isEqualTo("b2a1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retryAsksAnewUnlessTheHandlerHasActedOnTheTimeOuts(boolean acts) {
        JobHandle job = start(run -> {
            Optional<JobAnswer> first = run.ask(refund().timeout(MINUTE));
            Optional<JobAnswer> second = run.ask(refund().timeout(MINUTE));
            if (acts) {
                run.step("tell", () -> "");
            }
            if (first.isEmpty() || second.isEmpty()) {
                throw JobFailureException.permanent("unanswered", "nobody has answered");
            }
        });
        assertFails("unanswered", job);

        job.retry();
        world.time.pass(PARKED);

        if (!acts) {
            answer(job, "refund");
            answer(job, "refund");
        }
        assertThat(job.details().phase()).isEqualTo(acts ? JobPhase.FAILED : JobPhase.DONE);
    }

    @Test
    void nameMustBeThatOfOneMemberAndThenStaysWithIt() {
        JobHandle job = startAsking(() -> refund().allow(List.of("boss")));
        assertFails("invalid-question", job);
        assertThat(job.details().errors()).singleElement().asString().contains("no member has");
        SimulatedPeer dave = world.invite(scene.room, "dave");
        SimulatedPeer erin = world.invite(scene.room, "erin");
        rename(dave, "boss");
        rename(erin, "boss");
        job.retry();
        assertFails("invalid-question", job);
        assertThat(job.details().errors()).last().asString().contains("2 members have");
        rename(erin, "erin");
        job.retry();
        world.time.pass(PARKED);

        rename(dave, "dave");
        rename(erin, "boss");
        world.start(List.of(dave, erin));
        signal(erin, job, "Refund");

        assertRefused("question-not-yours", () -> job.answer("refund"));
        assertThat(job.details().steps()).hasSize(1);
        answer(seenBy(dave, job), "decline");
        assertThat(job.await(MOMENT).text()).isEqualTo("Decline");
    }

    @Test
    void questionIsListedOnlyUnderItsOwnDigest() {
        JobHandle job = start(run -> {
            StoredQuestion shown = new StoredQuestion(
                    BinaryId.parse(run.id()), "ask refund", 1, 1, 0, refund(), List.of(), 0, QueueRecord.Wait.ENDLESS);
            String id = run.text().isEmpty() ? "a".repeat(32) : shown.id();
            run.storeStep("ask refund ↻" + id, StoredQuestion.TYPE, shown.toBytes());
            run.storeSignalWait("wait", SignalWait.named(run.text().equals("other") ? "other" : "answer " + id));
        });
        scene.submit(JOB.text("other"));
        JobHandle sound = scene.submit(JOB.text("sound"));
        world.time.pass(PARKED);

        assertThat(scene.jobs(world.alice).questions()).map(OpenQuestion::job).containsExactly(sound.id());
        assertRefused("question-closed", () -> job.answer("refund"));
    }

    @Test
    void newMemberListsTheQuestionsOfATrimmedLog() {
        JobHandle first = startAsking(this::refund);
        scene.jobs(world.alice).submitAll(Collections.nCopies(99, JOB));
        world.time.pass(MINUTE);
        scene.trim();

        List<OpenQuestion> open =
                scene.jobs(scene.started(world.invite(scene.room, "dave"))).questions();

        assertThat(open).hasSize(100);
        assertThat(open.get(0).job()).isEqualTo(first.id());
    }
}

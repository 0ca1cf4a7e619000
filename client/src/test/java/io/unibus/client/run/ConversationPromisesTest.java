package io.unibus.client.run;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.UnibusClient;
import io.unibus.client.internal.inspect.JobStories;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.client.internal.relay.TurnStore;
import io.unibus.client.job.ConversationTurn;
import io.unibus.client.job.ConversationTurn.CallState;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OutputPart;
import io.unibus.client.job.RoomConversations;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SignalOutcome;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests stored conversations in simulated time. Bob runs an agent whose only new message is its input, and whose result is its history. */
final class ConversationPromisesTest {
    private static final Duration KEEP = Duration.ofMinutes(30);

    private static final String MARKS = "unibus/turn/deleted/";

    private final QueueScene scene = new QueueScene(2 << 20);
    private final SimulatedWorld world = scene.world;
    private final RoomConversations conversations = scene.jobs(world.alice).conversations();
    private final RoomValues values = scene.jobs(world.alice).values();
    private final TurnStore store = TurnStore.of(scene.jobs(world.bob));
    private final List<TurnStore.BegunTurn> begun = new ArrayList<>();
    private TurnStore.TurnTerms terms = new TurnStore.TurnTerms("plain", KEEP, 200_000, false, false);

    @BeforeEach
    void start() {
        world.alice.in(scene.room).upgrade();
        scene.work(world.bob, job -> {
            try {
                reply(job);
            } catch (ProblemException e) {
                throw JobFailureException.permanent(e.code(), e.detail());
            }
        });
    }

    @AfterEach
    void close() {
        scene.close();
    }

    private void reply(IncomingJob job) throws Exception {
        TurnStore.BegunTurn turn = store.begin(job.id(), job.text(), terms);
        begun.add(turn);
        if (job.text().equals("pay")) {
            say(job, 1, "I pay.");
            store.noteCall(job.id(), "a", "refund", "{}", CallState.DONE);
            store.noteCall(job.id(), "a", "refund", "{}", CallState.BEGUN);
            say(job, 2, job.waitForSignal("go").text());
        } else if (job.text().equals("fail")) {
            throw JobFailureException.permanent("broken", "the model is gone");
        } else if (job.text().equals("outage")) {
            throw JobFailureException.permanent("model-unavailable", "the model is gone");
        } else if (job.text().equals("delegate")) {
            say(job, 1, "I ask.");
            job.join(List.of(job.spawn("child", JobRequest.to("helper").text("secret"))));
        } else if (job.text().equals("delegate and fail")) {
            job.join(List.of(job.spawn("child", JobRequest.to("helper").text("secret"))));
            throw JobFailureException.permanent("broken", "the model is gone");
        } else if (job.text().equals("think")) {
            job.waitForSignal("go");
        } else if (job.text().equals("pay and fail")) {
            store.noteCall(job.id(), "a", "refund", "{}", CallState.DONE);
            throw JobFailureException.permanent("blocked", "a guard has found a card");
        }
        store.finish(job.id(), Optional.of("[" + (job.text().equals("ramble") ? digits(400_000) : job.text()) + "]"));
        job.reply(turn.history());
    }

    private void say(IncomingJob job, int number, String text) throws Exception {
        job.step("model " + number, () -> {
            job.emit(new MessageType("text/plain;said=" + number), text.getBytes(StandardCharsets.UTF_8));
            return "";
        });
        store.noteText(job.id(), new ConversationTurn.SaidText(number, text));
    }

    private void letCarolManageNothing() {
        world.alice.in(scene.room).allow(world.carol.endpoint(), MemberRights.parse("read,send,call"));
        world.time.pass(MOMENT);
    }

    private JobHandle send(String group, String text) {
        return scene.submit(JOB.group(group).text(text));
    }

    private String historyFor(String group, String text) {
        return send(group, text).await(LONG).text();
    }

    private JobHandle parked(String group) {
        JobHandle job = send(group, "pay");
        world.time.pass(PARKED);
        return job;
    }

    private List<ConversationTurn> lastUntold() {
        return begun.get(begun.size() - 1).untold();
    }

    private List<String> groups() {
        return conversations.list().stream()
                .map(RoomConversations.ConversationInfo::group)
                .toList();
    }

    private static String digits(int count) {
        return new Random(count).ints(count, 1, 10).mapToObj(Integer::toString).collect(Collectors.joining());
    }

    private static String textOf(LiveOutput output) {
        StringBuilder text = new StringBuilder();
        for (Optional<OutputPart> part = output.next(LONG); part.isPresent(); part = output.next(LONG)) {
            assertThat(part.get().gap()).isFalse();
            text.setLength(part.get().restarted() ? 0 : text.length());
            text.append(part.get().text());
        }
        return text.toString();
    }

    @Test
    void largeTurnOutlastsARekeyAndATrimForALaterMember() {
        String large = digits(150_000);
        assertThat(historyFor("anna", large)).isEqualTo("[]");
        assertThat(historyFor("annabel", "7")).isEqualTo("[]");
        world.alice.rekey(scene.room);
        scene.trim();

        assertThat(historyFor("anna", "2")).isEqualTo("[" + large + "]");
        RoomConversations later =
                scene.jobs(scene.started(world.invite(scene.room, "dave"))).conversations();
        assertThat(later.turns("anna")).extracting(ConversationTurn::input).containsExactly(large, "2");
        assertThat(later.turns("anna", "other")).isEmpty();
        assertThat(groups()).containsExactly("anna", "annabel");

        assertThat(later.delete("anna")).isTrue();
        assertThat(later.delete("anna")).isFalse();
        assertThat(groups()).containsExactly("annabel");
        assertThat(values.list(MARKS)).hasSize(2);
        assertThat(values.list("")).hasSize(3);
    }

    @Test
    void historyHasTheLatestWholeTurnsAndATooLargeOneHidesNone() {
        terms = new TurnStore.TurnTerms("plain", KEEP, 7, false, false);
        Stream.of("1", "2", "3", "44444444").forEach(text -> send("anna", text));

        assertThat(historyFor("anna", "5")).isEqualTo("[2,3]");
        assertThat(lastUntold()).extracting(ConversationTurn::input).containsExactly("44444444");
        assertThat(historyFor("anna", "6")).isEqualTo("[3,5]");
        assertThat(lastUntold()).isEmpty();

        terms = new TurnStore.TurnTerms("another", KEEP, 100, false, false);
        assertThat(historyFor("anna", "7")).isEqualTo("[]");
        assertThat(lastUntold()).hasSize(6);
    }

    @Test
    void turnWithoutMessagesHidesNoHistory() {
        Stream.of("1", "").forEach(text -> send("anna", text));

        assertThat(historyFor("anna", "2")).isEqualTo("[1]");
        assertThat(conversations.turns("anna").get(1).messages()).contains("[]");
    }

    @Test
    void refusedInputIsNotToldButItsCallsAndOtherInterruptedTurnsAre() {
        JobHandle stopped = send("anna", "think");
        world.time.pass(PARKED);
        assertThat(stopped.cancel()).isTrue();
        Stream.of("outage", "pay and fail", "fail").forEach(text -> send("anna", text));

        assertThat(historyFor("anna", "1")).isEqualTo("[]");
        assertThat(lastUntold())
                .extracting(ConversationTurn::input)
                .containsExactly("think", "outage", "(This message is left out.)");
        assertThat(lastUntold().get(2).calls())
                .extracting(ConversationTurn.ToolCall::arguments)
                .containsExactly("{}");
    }

    @Test
    void fullHistoryKeepsItsBeginningForManyTurns() {
        terms = new TurnStore.TurnTerms("plain", KEEP, 100, true, false);

        List<String> histories = IntStream.range(100, 160)
                .mapToObj(n -> historyFor("anna", "" + n))
                .skip(21)
                .toList();

        assertThat(histories).allMatch(history -> history.length() > 40 && history.length() <= 81);
        assertThat(histories.stream().map(history -> history.substring(0, 4)).distinct())
                .hasSizeLessThan(8);
    }

    @Test
    void stoppedTurnIsToldWithItsPaymentEvenAfterManyFailures() {
        terms = new TurnStore.TurnTerms("plain", KEEP, 100, false, false);
        assertThat(parked("anna").cancel()).isTrue();
        List<JobHandle> failed =
                Stream.generate(() -> send("anna", "fail")).limit(50).toList();

        assertThat(historyFor("anna", "1")).isEqualTo("[]");
        assertThat(lastUntold()).hasSize(1);
        assertThat(lastUntold().get(0).state()).isEqualTo(ConversationTurn.State.INTERRUPTED);
        assertThat(lastUntold().get(0).calls())
                .containsExactly(new ConversationTurn.ToolCall("a", "refund", "…", CallState.DONE, 1));
        assertThat(failed.get(0).retry()).isTrue();
        assertFails("turn-superseded", failed.get(0));
    }

    @Test
    void openTurnDoesNotBringADeletedConversationBack() {
        letCarolManageNothing();
        JobHandle own = parked("anna");
        assertThat(conversations.delete("anna")).isTrue();
        assertFails("cancelled", own);

        JobHandle job = parked("anna");
        assertThat(scene.jobs(world.carol).conversations().delete("anna")).isTrue();
        assertThat(job.signal("go", "Paid.")).isEqualTo(SignalOutcome.ACCEPTED);

        assertFails("conversation-deleted", job);
        assertThat(groups()).isEmpty();
        assertThat(historyFor("anna", "1")).isEqualTo("[]");
        assertThat(conversations.turns("anna")).hasSize(1);
    }

    @Test
    void deletedConversationIsNotShownThroughItsJobs() {
        letCarolManageNothing();
        scene.jobs(world.bob).work("helper", job -> job.reply("helped"));
        JobHandle done = send("anna", "delegate");
        done.await(LONG);
        String child = done.details().children().get(0).id();
        JobHandle failed = send("anna", "fail");
        assertFails("broken", failed);
        JobHandle otherGroup = send("bert", "1");
        JobHandle otherService = scene.submit(JobRequest.to("helper").group("anna"));
        world.time.pass(MOMENT);

        assertThat(scene.jobs(world.carol).conversations().delete("anna")).isTrue();
        JobHandle next = send("anna", "2");
        next.await(LONG);

        JobQueue later = scene.jobs(scene.started(world.invite(scene.room, "dave")));
        String[] shown = {otherGroup.id(), otherService.id(), next.id()};
        assertThat(archivedBy(later)).containsExactlyInAnyOrder(shown);
        assertThat(later.list(Set.of(JobPhase.values()), 9))
                .extracting(job -> job.info().id())
                .containsExactlyInAnyOrder(shown);
        assertThat(List.of(done.id(), child, failed.id()))
                .allMatch(id -> later.find(id).isEmpty());
        assertFails("conversation-deleted", done);
        assertContentsAreHidden(done);
        assertThat(failed.details().errors()).allMatch(error -> error.text().isEmpty());
        assertThat(failed.retry()).isTrue();
        assertFails("conversation-deleted", failed);
        assertThat(conversations.turns("anna"))
                .extracting(ConversationTurn::input)
                .containsExactly("2");
    }

    @Test
    void deletionFindsArchivedJobsAndItsMarksOutlastThem() {
        scene.jobs(world.bob).work("helper", job -> job.reply("helped"));
        JobHandle done = send("anna", "delegate");
        done.await(LONG);
        scene.trim();
        JobQueue later = scene.jobs(scene.started(world.invite(scene.room, "dave")));
        assertThat(later.search(JobQuery.all()).hasNext()).isTrue();

        assertThat(later.conversations().delete("anna")).isTrue();

        assertThat(later.search(JobQuery.all()).hasNext()).isFalse();
        assertThat(later.find(done.details().children().get(0).id())).isEmpty();
        for (int second = 0; second < 3600 && !values.list(MARKS).isEmpty(); second++) {
            world.time.pass(Duration.ofSeconds(1)); // as a condition, each look would cause the event for the next
        }
        assertThat(values.list(MARKS)).isEmpty();
        assertThat(later.stats().retention().archiveFullness()).isZero();
    }

    @Test
    void deletionFindsTheArchivedChildOfAForgottenTurn() {
        scene.jobs(world.bob).work("helper", job -> job.reply("helped"));
        JobHandle failed = send("anna", "delegate and fail");
        assertFails("broken", failed);
        String child = failed.details().children().get(0).id();
        assertThat(failed.forget()).isTrue();
        scene.trim();
        JobQueue later = scene.jobs(scene.started(world.invite(scene.room, "dave")));
        assertThat(later.find(child)).isPresent();

        assertThat(later.conversations().delete("anna")).isTrue();

        assertThat(later.find(child)).isEmpty();
    }

    private static List<String> archivedBy(JobQueue queue) {
        List<String> ids = new ArrayList<>();
        StoryFeed feed =
                QueueAdmin.of(queue).stories().feed(Set.of(JobPhase.values()), Optional.empty(), Optional.empty());
        StoryFeed.Listener listener = new StoryFeed.Listener() {
            @Override
            public void ended(JobStory story, String cursor) {
                ids.add(story.job().info().id());
            }

            @Override
            public void skipped(StoryFeed.Gap gap, String cursor) {
                throw new AssertionError(gap);
            }
        };
        assertThat(Stream.generate(() -> feed.read(listener)).limit(100)).contains(StoryFeed.Progress.AT_END);
        return ids;
    }

    private void assertContentsAreHidden(JobHandle job) {
        JobStories stories = QueueAdmin.of(scene.jobs(world.alice)).stories();
        assertThat(job.request()).isEmpty();
        List<Executable> reads = List.of(job::output, () -> job.stepValue("model 1"), () -> stories.of(job, 100));
        assertThat(reads)
                .map(read -> assertThrows(CallException.class, read).code())
                .containsOnly("conversation-deleted");
    }

    @Test
    void openTurnOfADeletedConversationCanOnlyBeCancelled() {
        letCarolManageNothing();
        JobHandle job = parked("anna");
        assertThat(scene.jobs(world.carol).conversations().delete("anna")).isTrue();
        world.time.pass(MOMENT);

        assertContentsAreHidden(job);
        assertThat(scene.jobs(world.alice).find(job.id()).orElseThrow().cancel())
                .isTrue();
        assertThat(scene.jobs(world.alice).find(job.id())).isEmpty();
    }

    @Test
    void deletionFindsJobsWhoseTurnsAreGoneAndItsMarksExpire() {
        scene.jobs(world.bob).work("helper", job -> job.reply("helped"));
        terms = new TurnStore.TurnTerms("plain", Duration.ZERO, 200_000, false, false);
        JobHandle job = send("anna", "delegate");
        world.time.pass(Duration.ofMinutes(3));
        assertThat(values.list("")).isEmpty();

        assertThat(conversations.delete("anna")).isFalse();

        assertThat(scene.jobs(world.alice).find(job.id())).isEmpty();
        world.time.pass(QueueScene.MAX_AGE.plusMinutes(2));
        assertThat(values.list(MARKS)).hasSize(2);
        world.time.pass(QueueScene.MAX_AGE);
        assertThat(values.list("")).isEmpty();
    }

    @Test
    void salvageLeavesOutAMarkedJob() {
        JobHandle deleted = scene.submit(JobRequest.to("absent").group("anna"));
        JobHandle other = scene.submit(JobRequest.to("absent").group("bert"));

        values.put(MARKS + deleted.id(), "");

        assertThat(world.alice.in(scene.room).salvageJobs().jobs())
                .extracting(job -> job.id())
                .containsExactly(other.id());
    }

    @Test
    void markHidesNoJobWithoutAGroup() {
        JobHandle job = scene.submit(JOB.text("1"));
        job.await(LONG);

        values.put(MARKS + job.id(), "");

        assertThat(scene.jobs(world.alice).find(job.id())).isPresent();
    }

    @Test
    void listCountsNoDeletedTurnOrConversation() {
        parked("anna");
        assertThat(conversations.delete("anna")).isTrue();
        Stream.of("1", "2").forEach(text -> send("anna", text).await(LONG));
        parked("bert");
        assertThat(conversations.delete("bert")).isTrue();

        assertThat(conversations.list())
                .extracting(RoomConversations.ConversationInfo::turns)
                .containsExactly(2);
        assertThat(store.latest(1)).isEqualTo(conversations.list());
    }

    @Test
    void expirySparesOpenConversationsAndValuesOfOtherTypes() {
        send("idle", "1").await(LONG);
        String lookAlike = values.list("").get(0).name().replace("/000000001.", "/000000002.");
        values.put(lookAlike, "mine");
        scene.submit(JOB.text("2")).await(LONG);
        JobHandle open = parked("open");
        world.time.pass(KEEP.minusMinutes(1));
        assertThat(conversations.turns("idle")).hasSize(1);
        assertThat(values.list("")).as("without the turn that has no group").hasSize(3);

        world.time.pass(Duration.ofMinutes(3));

        assertThat(conversations.turns("idle")).isEmpty();
        assertThat(conversations.turns("open"))
                .extracting(ConversationTurn::job)
                .containsExactly(open.id());
        assertThat(conversations.delete("idle")).isFalse();
        assertThat(values.get(lookAlike).orElseThrow().text()).isEqualTo("mine");
    }

    @Test
    void fullConversationsRefuseNewTurnsAndLeaveTheOtherHalf() {
        String text = digits(20_000);
        int stored = 0;
        while (conversations.fullness() < 0.97) {
            send("guest " + stored++, text).await(LONG);
            world.time.pass(MOMENT);
        }

        assertFails("conversations-full", send("late", text + text));
        assertThat(begun).hasSize(stored);
        assertThat(groups()).hasSize(stored);
        assertThat(scene.jobs(world.alice).stats().fullness()).isBetween(0.55, 0.67);

        terms = new TurnStore.TurnTerms("plain", KEEP, 0, false, true);
        send("late", text + text).await(LONG);
        assertThat(groups()).contains("late", "guest 12").doesNotContain("guest 0");
        assertThat(conversations.fullness()).isLessThan(0.8);
    }

    @Test
    void turnWhoseMessagesFindNoSpaceFailsAndItsRetryIsRemembered() {
        fillTo(0.8);

        JobHandle job = send("anna", "ramble");

        assertFails("conversations-full", job);
        groups().stream().filter(group -> group.startsWith("guest")).forEach(conversations::delete);
        world.time.pass(MOMENT);
        assertThat(job.retry()).isTrue();
        job.await(LONG);
        assertThat(conversations.turns("anna"))
                .extracting(ConversationTurn::messages)
                .containsExactly(Optional.of("[" + digits(400_000) + "]"));
    }

    @Test
    void workerWarnsFrom80PercentOnceInTenMinutes() {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(UnibusClient.class.getName());
        log.setFilter(record -> {
            String message = new SimpleFormatter().formatMessage(record);
            if (message.startsWith("the conversations of queue")) {
                warnings.add(message);
            }
            return true;
        });
        try {
            fillTo(0.7);
            assertThat(warnings).isEmpty();

            fillTo(0.88);
            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .containsPattern("take 8[0-9] % of their space")
                    .contains("'drop-oldest'", "unibus room resize");

            world.time.pass(Duration.ofMinutes(10));
            send("late", "1").await(LONG);
            assertThat(warnings).hasSize(2);
        } finally {
            log.setFilter(null);
        }
    }

    private void fillTo(double fullness) {
        while (conversations.fullness() < fullness) {
            send("guest " + begun.size(), digits(20_000)).await(LONG);
            world.time.pass(MOMENT);
        }
    }

    @Test
    void endlessConversationDropsItsOwnOldestTurnsButNoneOfAnotherService() {
        String other = scene.submit(JobRequest.to("other").group("bert")).id();
        world.time.pass(MOMENT);
        assertThat(store.begin(other, "1", terms).history()).isEqualTo("[]");
        assertThat(scene.jobs(world.alice).find(other).orElseThrow().cancel()).isTrue();
        terms = new TurnStore.TurnTerms("plain", KEEP, 0, false, true);

        IntStream.range(0, 40).forEach(i -> send("anna", digits(20_000 + i)).await(LONG));

        assertThat(conversations.turns("anna"))
                .hasSizeBetween(18, 25)
                .last()
                .extracting(ConversationTurn::input)
                .isEqualTo(digits(20_039));
        assertThat(conversations.turns("bert")).hasSize(1);
    }

    @Test
    void everyFollowerGetsEachTextOnce() {
        JobHandle job = send("anna", "pay");
        LiveOutput early = job.output();
        assertThat(early.next(MOMENT).orElseThrow().text()).isEqualTo("I pay.");
        world.time.pass(Duration.ofMinutes(2));
        LiveOutput late = job.output();
        assertThat(late.next(MOMENT).orElseThrow().text()).isEqualTo("I pay.");
        assertThat(job.signal("go", "Paid.")).isEqualTo(SignalOutcome.ACCEPTED);

        assertThat(textOf(early)).isEqualTo("\n\nPaid.");
        assertThat(textOf(late)).isEqualTo("\n\nPaid.");
        world.bob.stop();
        assertThat(textOf(job.output())).isEqualTo("I pay.\n\nPaid.");
    }

    @Test
    void followerThatCannotReadTheTurnGetsAGap() {
        JobHandle job = parked("anna");
        job.signal("go", "Paid.");
        job.await(LONG);
        world.bob.stop();
        String head = values.list("unibus/turn/").get(0).name();
        values.put(head, new MessageType("unibus/turn"), new byte[] {9}, OptionalLong.empty());

        try (LiveOutput output = job.output()) {
            assertThat(output.next(MOMENT).orElseThrow().gap()).isTrue();
        }
    }

    @Test
    void firstVersionOfTheFormatIsReadAndALaterOneIsRefused() {
        String name = "unibus/turn/55579b557896d0ce1764c47fed644f9b/00e13ed7af55b27622f1d6eab5bec014/000000001.1800000."
                + "0".repeat(32);
        MessageType type = new MessageType("unibus/turn");
        String record = "\5plain\7\0\2Hi" + "\1\1\2Ho" + "\1\1a\3pay\2{}\4\1" + "\11\1\1\3[1]";
        String rest = "\0" + (char) record.length() + record;
        values.put(name, type, ("\4anna\4work\1" + rest).getBytes(StandardCharsets.UTF_8), OptionalLong.empty());

        assertThat(historyFor("anna", "2")).isEqualTo("[1]");
        ConversationTurn turn = conversations.turns("anna").get(0);
        assertThat(List.of(turn.input(), turn.text())).containsExactly("Hi", "Ho");
        assertThat(turn.calls()).containsExactly(new ConversationTurn.ToolCall("a", "pay", "{}", CallState.DONE, 1));

        values.put(name, type, ("\4anna\4work\2" + rest).getBytes(StandardCharsets.UTF_8), OptionalLong.empty());
        assertThat(assertThrows(ProblemException.class, () -> conversations.turns("anna"))
                        .code())
                .isEqualTo("conversation-version");
        assertThat(conversations.delete("anna")).isTrue();
    }
}

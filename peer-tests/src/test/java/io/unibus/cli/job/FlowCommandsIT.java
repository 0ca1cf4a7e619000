package io.unibus.cli.job;

import static io.unibus.cli.call.ServiceScene.exitCode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.cli.job.move.QueueMove;
import io.unibus.client.BusRoom;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSchedule;
import io.unibus.client.job.SharedValue;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands that upgrade and move a queue, and those for children, signals, output and values. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class FlowCommandsIT {
    private static final ZoneId TOKYO = ZoneId.of("Asia/Tokyo");
    private static final String RARELY = "0 9 29 2 *";

    private static ServiceScene scene;
    private static JobQueue jobs;

    @BeforeAll
    static void start() {
        scene = new ServiceScene();
        jobs = scene.queue("flows", 8 << 20).jobs();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void ownerUpgradesAQueueOnce() {
        BusRoom queue = scene.plainQueue("plain", 8 << 20);
        assertThat(succeed("room show plain --json")).contains("\"flows\":false");
        assertFails("alice", "value list plain", 1, "unibus room upgrade");
        assertFails("bob", "room upgrade plain", 1, "(owner-only)");
        assertFails("alice", "room upgrade team", 1, "(room-not-a-queue)");

        assertThat(succeed("room upgrade plain")).contains("now has");
        queue.upgrade();

        assertThat(queue.jobs().hasFlows()).isTrue();
        assertThat(queue.rights()).isEqualTo(RightsTable.UNLIMITED);
        assertThat(succeed("room upgrade plain")).contains("already");
        assertThat(succeed("room show plain --json")).contains("\"flows\":true", "\"epoch\":2");
    }

    @ParameterizedTest
    @CsvSource({"fresh, --queue", "both, --queue --flows", "alias, --flows"})
    void newQueueTakesAValue(String name, String options) {
        succeed("room create " + name + " --history-bytes 1M " + options);

        succeed("value put " + name + " count 1");

        assertThat(succeed("room show " + name + " --json")).contains("\"flows\":true", "\"epoch\":1");
        assertThat(succeed("room show " + name)).endsWith("queue");
    }

    @Test
    void scriptJoinsAllChildrenOfANameAndHearsOnlyWhomItAllows() throws Exception {
        jobs.work("echo", job -> job.reply(job.text().length() + job.headers().getOrDefault("unit", ",")));
        serve("report", """
                unibus job spawn page echo one
                head -c 1000000 /dev/zero | unibus job spawn page echo -H unit:B
                unibus job join page
                unibus job wait approve --allow Bob --json
                """);
        JobHandle job = jobs.submit(JobRequest.to("report").attempts(1));
        String signal = "job signal flows " + job.id() + " approve ";
        Polling.everyMillis(50)
                .await("the wait", () -> job.details().awaitedSignal().isPresent());
        assertFails("alice", signal + "no", 1, "(signal-ignored)");
        String other = "job signal flows " + job.id() + " other no";
        assertThat(succeed(other)).endsWith("which is pending");
        assertFails("alice", other, 1, "only the first one counts");
        assertFails("alice", signal + "yes", 1, "(signal-repeated)");
        Polling.everyMillis(50)
                .await("the wait", () -> job.details().awaitedSignal().isPresent());

        String child = job.details().children().get(0).id();
        assertThat(succeed("job show flows " + job.id()))
                .contains(
                        "WAITS FOR signal approve",
                        "CHILD " + child + " done page",
                        "SIGNAL ignored, from Alice: approve");
        assertThat(succeed("job show flows " + child)).contains("PARENT " + job.id());
        assertThat(succeed("job list flows")).contains("2/2 2 signal approve");
        assertThat(succeed("job list flows --json")).contains(child, "\"waits_for\":\"signal\"");
        assertThat(scene.run("bob", signal + "yes").out().strip()).endsWith("has your signal 'approve'");

        assertThat(job.await(HangLimit.DURATION).text())
                .startsWith("3,1000000B{")
                .contains("\"text\":\"yes\"", "\"sender_name\":\"Bob\"");
        assertFails("alice", "job signal flows " + job.id() + " late x", 1, "(job-ended)");
    }

    @Test
    void questionsOfAScriptAreEachAnsweredAndAreSafeForATerminal() throws Exception {
        serve("refund", """
                for name in a b; do
                    unibus job ask $name "$(printf 'Pay\\033[2J?\\nCHOICE All')" --choice Pay --allow Bob --json &
                done
                wait
                """);
        JobHandle job = jobs.submit(JobRequest.to("refund").attempts(1));
        String answer = "job answer flows " + job.id();
        Process follow = scene.start("bob", "job questions flows --follow --json");

        assertThat(follow.inputReader(UTF_8).readLine()).contains(job.id(), "\"may_answer\":true");
        String first = job.question().orElseThrow().id().substring(0, 6);
        assertThat(succeed("job questions flows"))
                .contains("| Pay[U+001B][2J?", "| CHOICE All", "ACCEPTS Bob (you cannot answer)");
        Polling.everyMillis(50)
                .await("the wait", () -> job.details().awaitedSignal().isPresent());
        assertThat(succeed("job show flows " + job.id()).lines()).contains("WAITS FOR answer");
        assertThat(succeed("job list flows").lines())
                .anyMatch(row -> row.startsWith(job.id()) && row.endsWith(" - answer - -"));
        assertFails("alice", answer + " pay", 1, "(question-not-yours)");
        assertThat(scene.run("bob", answer + " pay --comment now --question " + first)
                        .exitCode())
                .isZero();
        assertThat(follow.inputReader(UTF_8).readLine()).doesNotContain("\"id\":\"" + first);
        follow.destroy();
        assertFails("bob", answer + " pay --question " + first, 1, "(question-closed)");
        Polling.everyMillis(50)
                .await(
                        "the wait for the other answer",
                        () -> job.details()
                                .awaitedSignal()
                                .filter(name -> !name.contains(first))
                                .isPresent());
        assertThat(succeed("job show flows " + job.id()))
                .contains("ANSWER accepted, from Bob", "comment | now", "QUESTION ")
                .doesNotContain("\u001b");
        String second = job.question().orElseThrow().id();
        assertFails("bob", answer + " PAY", 1, "`unibus " + answer + " --question " + second + " TEXT`");
        assertThat(typeAtTerminal("no", answer + " PAY", 2))
                .contains(second, "| Pay[U+001B][2J?", "Is 'PAY' your answer");
        assertThat(job.details().signals()).hasSize(1);
        assertThat(typeAtTerminal("yes", answer + " PAY", 0)).contains("has your answer");

        assertThat(job.await(HangLimit.DURATION).text())
                .hasLineCount(2)
                .contains("\"text\":\"Pay\",\"comment\":\"now\"", "\"sender_name\":\"Bob\"");
    }

    /** Runs a command of Bob at a terminal into which he types a line, and returns what that shows. */
    private static String typeAtTerminal(String line, String command, int expectedCode)
            throws IOException, InterruptedException {
        String script = "SHELL=$BASH exec script -qec \"exec $(printf '%q ' \"$@\")\" /dev/null";
        Process terminal = scene.startBy(List.of("bash", "-c", script, "bash"), "bob", command);
        terminal.getOutputStream().write((line + "\n").getBytes(UTF_8));
        terminal.getOutputStream().flush();
        assertThat(exitCode(terminal)).isEqualTo(expectedCode);
        return new String(terminal.getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void roundWithoutASpawnGetsNoEarlierResultsButAJoinMayFollowItsTimeOut() throws Exception {
        serve("rounds", """
                unibus job spawn page slow x
                unibus job join page --json --timeout 1ms
                unibus job step timed-out -- true
                echo "$(unibus job join page)"
                unibus job step joined -- true
                echo "$(unibus job join page)"
                """);
        JobHandle job = jobs.submit(JobRequest.to("rounds").attempts(1));
        Polling.everyMillis(50)
                .await("the time-out", () -> job.details().steps().contains("timed-out"));
        jobs.work("slow", child -> child.reply("page"));

        assertFails("alice", "job result flows " + job.id(), 1, "since its last join");
        assertThat(job.details().steps()).contains("joined");
    }

    @Test
    void largeResultOfAScriptWaitsForTheChildThatItHasNotJoined() throws Exception {
        serve("order", """
                unibus job spawn receipt post tea
                head -c 1000000 /dev/zero
                """);
        JobHandle job = jobs.submit(JobRequest.to("order").attempts(1));
        Polling.everyMillis(50).await("the wait", () -> job.details().waitsFor().isPresent());

        jobs.work("post", child -> {});

        assertThat(job.await(HangLimit.DURATION).content().bytes()).hasSize(1_000_000);
        assertThat(succeed("job show flows " + job.id())).contains("done receipt");
    }

    @Test
    void commandsShowAStuckJobAndNoStoredError() {
        RunEvent failure = new RunEvent(
                RunEvent.Kind.FAIL, "1 card", 0, "", false, RunEvent.Role.UNKNOWN, false, "", "{\"card\":\"secret\"}");
        ServiceHandle worker = jobs.work("lost", run -> {
            RunHost host = ((RunHost.Provider) run).host();
            host.note(List.of(failure));
            host.save(List.of());
            host.stick("a replay has begun 'post' without 'courier'");
        });
        JobHandle job = jobs.submit(JobRequest.to("lost").attempts(1));
        Polling.everyMillis(20).await("the pause", () -> job.details().stuck().isPresent());
        worker.close();
        Polling.everyMillis(20)
                .await("the last run", () -> job.details().stuck().isPresent());

        assertThat(succeed("job show flows " + job.id()))
                .contains(
                        "(stuck)", "STUCK replay-diverged: a replay has begun 'post' without 'courier'", "independent")
                .doesNotContain("secret");
        assertThat(succeed("job show flows --json " + job.id()))
                .contains("\"stuck\":\"a replay")
                .doesNotContain("secret");
        assertThat(succeed("job list flows --service lost")).contains("(stuck)");
        assertThat(succeed("job stats flows")).contains("Stuck jobs of lost: 1.");
        assertThat(succeed("job stats flows --json")).contains("\"stuck\":1");
        assertThat(succeed("job stats flows --prometheus"))
                .contains("unibus_queue_stuck_jobs{room=\"flows\",service=\"lost\"} 1");
        succeed("job cancel flows " + job.id());
        assertThat(job.details().phase()).isEqualTo(JobPhase.CANCELLED);
    }

    @Test
    void scriptSeesATimeOutAndTheErrorOfAChild() throws Exception {
        jobs.work("broken", job -> {
            throw JobFailureException.permanent("no-page", "gone");
        });
        serve("careful", """
                unibus job spawn page broken x
                unibus job wait approve --timeout 1ms && exit 3 || [ $? = 75 ]
                unibus job join page --json | unibus job emit
                unibus job spawn page broken x
                unibus job join page
                """);

        Process follow = scene.start("alice", "job submit flows careful --follow --attempts 1 x");

        assertThat(follow.inputReader(UTF_8).readLine()).contains("\"name\":\"page\"", "\"error\":\"no-page\"");
        assertThat(exitCode(follow)).isEqualTo(1);
        assertThat(follow.errorReader(UTF_8).lines()).anyMatch(line -> line.endsWith("(no-page)"));
    }

    @Test
    void noticeBeginsItsOwnLineInAPipeThatItSharesWithTheOutput() throws Exception {
        Semaphore seen = new Semaphore(0);
        jobs.work("stammer", job -> {
            job.emit("whole\nhalf");
            seen.acquire();
            throw JobFailureException.permanent("broken", "the model is gone");
        });
        String id = jobs.submit("stammer", "").id();
        Process follow = scene.startBy(List.of("sh", "-c", "exec \"$@\" 2>&1", "sh"), "bob", "job output flows " + id);

        assertThat(follow.inputReader(UTF_8).lines().anyMatch("whole"::equals)).isTrue();
        seen.release();

        assertThat(exitCode(follow)).isOne();
        assertThat(follow.inputReader(UTF_8).readLine()).isEqualTo("half");
        assertThat(follow.inputReader(UTF_8).lines()).anyMatch(line -> line.endsWith("(broken)"));
    }

    @Test
    void outputMarksARestartOnStandardError() throws Exception {
        Semaphore seen = new Semaphore(0);
        jobs.work("write", job -> {
            job.emit("draft " + job.attempt() + "\n");
            seen.acquire();
            if (job.attempt() == 1) {
                throw JobFailureException.retryAfter(Duration.ofMillis(1), "again", "once more");
            }
        });
        Process follow = scene.start(
                "bob", "job output flows " + jobs.submit("write", "").id());

        for (String line : List.of("draft 1", "draft 2")) {
            assertThat(follow.inputReader(UTF_8).readLine()).isEqualTo(line);
            seen.release();
        }

        assertThat(exitCode(follow)).isZero();
        assertThat(follow.errorReader(UTF_8).lines()).anyMatch(line -> line.contains("restarted in attempt 2"));
        assertFails("alice", "job submit flows nobody --follow --timeout 1 x", 75, "--timeout has passed");
    }

    @Test
    void valueChangesOnlyAtItsVersionAndIsWatched() throws Exception {
        assertThat(succeed("value get flows a/n --json")).isEqualTo("{\"name\":\"a/n\",\"version\":0}");
        String version = succeed("value put flows a/n --if-version 0 one\u001b");
        succeed("value put flows b other");
        Process watch = scene.start("bob", "value watch flows a/");
        assertThat(watch.inputReader(UTF_8).readLine()).isEqualTo("a/n = one\\u001b");

        assertFails("bob", "value put flows a/n two --if-version 0", 75, "(value-changed)");
        assertFails("bob", "value delete flows a/n --if-version 1", 75, "(value-changed)");
        assertThat(succeed("value get flows a/n --json")).contains("\"version\":" + version, "\"text\":\"one");
        assertThat(succeed("value list flows a/").lines())
                .containsExactly("NAME VERSION BY", "a/n " + version + " Alice");
        succeed("value delete flows a/n --if-version " + version);

        assertThat(watch.inputReader(UTF_8).readLine()).isEqualTo("a/n is deleted");
        assertFails("bob", "value get flows a/n", 1, "no value");
        assertFails("bob", "value delete flows a/n", 1, "no value");
        watch.destroy();
    }

    @Test
    void doubtfulInputIsRefused(@TempDir Path directory) throws Exception {
        String file = " <'" + Files.writeString(directory.resolve("input"), "one\ntwo\n") + "'";
        String signal = "job signal flows " + jobs.submit("absent", "").id();

        assertThat(inShell("run -" + file + "; echo $?", "value put flows in"))
                .contains("is a dash")
                .endsWith("2\n");
        assertFails("alice", "value get flows in", 1, "no value");
        assertThat(inShell("run kept </dev/null; run </dev/null; echo $?", "value put flows in"))
                .contains("nothing was stored")
                .endsWith("2\n");
        assertThat(succeed("value get flows in --json")).contains("\"text\":\"kept\"");
        assertThat(inShell("run '' </dev/null", "value put flows in")).doesNotContain("unibus:");
        assertThat(inShell("run text" + file + "; echo $?", "value put flows in"))
                .contains("both TEXT and")
                .endsWith("2\n");
        assertThat(succeed("value get flows in --json")).contains("\"text\":\"\"");
        assertThat(inShell("{ read l; run -- -; }" + file, "value put flows in"))
                .doesNotContain("unibus:");
        assertThat(inShell("echo new | run -; echo $?", "value put flows in"))
                .contains("is a dash")
                .endsWith("2\n");
        assertThat(succeed("value get flows in --json")).contains("\"text\":\"-\"");
        assertThat(inShell("CALL_SERVICE=s run text" + file, "value put flows in"))
                .doesNotContain("unibus:");
        assertThat(inShell("echo request | CALL_SERVICE=s \"${words[@]}\" text", "value put flows in"))
                .doesNotContain("unibus:");
        assertThat(inShell("run alice" + file + "; :", "peers")).doesNotContain("both TEXT and");
        assertThat(inShell("{ run a --empty; run b; echo $?; cat; }" + file, signal))
                .containsSubsequence("'a'", "give --stdin")
                .endsWith("2\none\ntwo\n");
    }

    @Test
    void textIsRefusedBehindASlowProgramButNotBesideAnIdlePipe(@TempDir Path directory) throws Exception {
        String put = "value put flows piped";
        String out = "'" + directory.resolve("out") + "'";
        String pipeline = "until [ -s " + out + " ]; do sleep 0.1; done | \"${words[@]}\" text &>" + out;

        assertThat(inShell(pipeline + "; code=$?; cat " + out + "; echo $code", put))
                .contains("both TEXT and")
                .endsWith("2\n");
        assertFails("alice", "value get flows piped", 1, "no value");
        assertThat(inShell("run inherited && exec \"${words[@]}\" own", put)).doesNotContain("unibus:");
        assertThat(succeed("value get flows piped --json")).contains("\"text\":\"own\"");
    }

    @Test
    void loopKeepsItsLines(@TempDir Path directory) throws Exception {
        String file = " <'" + Files.writeString(directory.resolve("input"), "one\ntwo\n") + "'";
        String put = "value put flows looped";
        String signal = "job signal flows " + jobs.submit("absent", "").id();

        assertThat(inShell("{ read l; run; echo $?; cat; }" + file, put))
                .contains("the rest of")
                .endsWith("2\ntwo\n");
        assertFails("alice", "value get flows looped", 1, "no value");
        assertThat(inShell("{ read l; cat | run; }" + file, put)).doesNotContain("unibus:");
        assertThat(succeed("value get flows looped --json")).contains("\"text\":\"two");
        assertThat(inShell("printf 'a\\nb\\n' | while read l; do run $l || exit; done", put))
                .doesNotContain("unibus:");
        assertThat(inShell("printf 'a\\nb\\n' | { read l; run $l; echo $?; run $l --empty; cat; }", signal))
                .containsSubsequence("that of a loop", "2\n", "has your signal 'a'")
                .endsWith("b\n");
        assertThat(inShell("echo yes | run c --stdin; run c $'yes\\n' </dev/null; :", signal))
                .containsSubsequence("has your signal 'c'", "has your signal 'c' already"); // so the content is equal
    }

    /** Returns all that a script prints in which {@code run} stands for a command. */
    private static String inShell(String script, String command) throws IOException, InterruptedException {
        String prelude = "exec 2>&1; words=(\"$@\"); run() { \"${words[@]}\" \"$@\"; }; ";
        Process shell = scene.startBy(List.of("bash", "-c", prelude + script, "bash"), "alice", command);
        assertThat(exitCode(shell)).isZero();
        return new String(shell.getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void moveResumesOverwritesNothingAndLetsOpenJobsDrain() throws Exception {
        BusRoom old = scene.queue("small", 8 << 20);
        BusRoom larger = scene.plainQueue("large", 16 << 20);
        JobHandle open = old.jobs().submit("mail", "open");
        JobRequest request =
                JobRequest.to("tick").text("sales").header("unit", "B").inlineLimit(0);
        old.jobs().schedule("often", "* * * * * *", TOKYO, request);
        List.of("half", "clash").forEach(name -> old.jobs().schedule(name, RARELY, TOKYO, request));
        String move = "job move small large --yes";
        assertFails("bob", move, 1, "(owner-only)");
        assertFails("alice", "job move small small --yes", 2, "another queue");
        assertFails("alice", move, 1, "unibus room upgrade large");
        larger.upgrade();
        List.of("half", "newer", "rest").forEach(name -> old.values().put(name, "old"));
        larger.values().put("half", "old"); // as an interrupted move leaves them
        larger.jobs().schedule("half", RARELY, TOKYO, request);
        larger.values().put("newer", "new");
        larger.jobs().schedule("clash", RARELY, TOKYO, request.text("costs"));

        assertFails("alice", move, 75, "--allow-open-jobs");
        assertThat(larger.values().get("rest")).isEmpty();
        CommandRun first = scene.run("alice", move + " --allow-open-jobs");

        assertThat(first.exitCode()).isEqualTo(1);
        assertThat(first.err())
                .contains("value 'newer' is left out: large has another", "schedule 'clash' is left out");
        assertThat(first.out().replaceAll(" +", " ")).contains("values 1 1 1", "schedules 1 1 1", "small: 1");
        assertThat(old.jobs().schedules()).extracting(JobSchedule::name).containsExactly("clash");
        succeed("job unschedule small clash");
        old.jobs().work("mail", job -> job.reply("sent"));
        assertThat(open.await(HangLimit.DURATION).text()).isEqualTo("sent");
        assertFails("alice", move, 1, "value 'newer' is left out");
        succeed("value delete small newer");
        assertThat(succeed(move)).contains("values 0 2 0", "schedules 0 0 0", "small: 0");
        succeed("room delete small --yes");

        assertThat(larger.values().get("newer").map(SharedValue::text)).contains("new");
        assertThat(larger.values().get("rest").map(SharedValue::text)).contains("old");
        assertThat(larger.jobs().schedules()).extracting(JobSchedule::zone).containsOnly(TOKYO.getId());
        CompletableFuture<String> tick = new CompletableFuture<>();
        // The job for a missed tick must not pass for a tick of the copy.
        larger.jobs().list().forEach(job -> succeed("job cancel large " + job.id()));
        larger.jobs().work("tick", job -> tick.complete(job.text() + job.headers()));
        assertThat(tick).succeedsWithin(HangLimit.DURATION).isEqualTo("sales{unit=B}");
        succeed("job unschedule large often");
    }

    @Test
    void moveNamesWhatItMustNotTakeAndTakesTheRest() {
        BusRoom old = scene.queue("mixed", 8 << 20);
        BusRoom target = scene.queue("sorted", 8 << 20);
        old.jobs()
                .schedule(
                        "a-lost", RARELY, TOKYO, JobRequest.to("tick").text("x").inlineLimit(0));
        old.files().delete(old.files().listAll().get(0).id());
        succeed("job schedule mixed z-sound tick hi --cron @yearly");
        CommandRun bobs = scene.run("bob", "job schedule mixed bobs tick hi --cron @yearly");
        assertThat(bobs.exitCode()).as(bobs.err()).isZero();
        succeed("room allow mixed Bob read");
        String move = "job move mixed sorted --yes";

        assertThat(scene.run("alice", move).err())
                .contains(
                        "schedule 'a-lost' is left out", "'bobs' is left out: its submitter lacks the right call:tick");
        succeed("room remove mixed Bob"); // who now has no rights of his own, while the default is all

        assertFails("alice", move, 1, "'bobs' is left out: its submitter is no longer a member");
        assertThat(old.jobs().schedules()).extracting(JobSchedule::name).containsExactly("a-lost", "bobs");
        assertThat(target.jobs().schedules()).extracting(JobSchedule::name).containsExactly("z-sound");
    }

    @Test
    void moveLeavesOutWhatChangesAfterTheConfirmation() {
        BusRoom old = scene.queue("busy", 8 << 20);
        BusRoom target = scene.queue("calm", 8 << 20);
        old.values().put("count", "1");
        JobRequest report = JobRequest.to("report").text("sales");
        List.of("replaced", "taken").forEach(name -> old.jobs().schedule(name, RARELY, TOKYO, report));
        List<JobSchedule> confirmed = old.jobs().schedules();
        old.jobs().schedule("replaced", RARELY, TOKYO, JobRequest.to("deploy").text("all"));
        old.jobs().schedule("added", RARELY, TOKYO, report);
        target.jobs().schedule("taken", RARELY, TOKYO, JobRequest.to("mail").text("all"));
        List<String> notices = new ArrayList<>();

        QueueMove.Outcome outcome = new QueueMove(old, target, notice -> {
                    if (notices.isEmpty()) { // the values have been copied by now
                        old.values().put("count", "2");
                    }
                    notices.add(notice);
                })
                .run(confirmed);

        assertThat(outcome.isComplete()).isFalse();
        assertThat(notices)
                .containsExactly(
                        "schedule 'replaced' is left out: it has changed during the move",
                        "schedule 'taken' is left out: calm has another one of this name",
                        "value 'count' is left out: it has changed during the move",
                        "schedule 'added' is left out: it has changed during the move");
        assertThat(old.jobs().schedules()).hasSize(3);
        assertThat(target.jobs().schedules()).extracting(JobSchedule::service).containsExactly("mail");
        assertThat(target.values().list("")).as("outdated copies").isEmpty();
    }

    @Test
    void moveTakesBackItsCopyOfAScheduleWhoseContentChanges() {
        BusRoom old = scene.queue("edited", 8 << 20);
        BusRoom target = scene.queue("outdated", 8 << 20);
        JobRequest report = JobRequest.to("report");
        JobSchedule listed = old.jobs().schedule("report", RARELY, TOKYO, report.text("sales"));
        // The move looks at the confirmed schedule again after it has stored the copy, which is the moment for the
        // change.
        JobSchedule confirmed = (JobSchedule) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {JobSchedule.class}, (proxy, method, arguments) -> {
                    if (!target.jobs().schedules().isEmpty()) {
                        old.jobs().schedule("report", RARELY, TOKYO, report.text("costs"));
                    }
                    return method.invoke(listed, arguments);
                });
        List<String> notices = new ArrayList<>();

        QueueMove.Outcome outcome = new QueueMove(old, target, notices::add).run(List.of(confirmed));

        assertThat(outcome.isComplete()).isFalse();
        assertThat(notices).containsExactly("schedule 'report' is left out: it has changed during the move");
        assertThat(target.jobs().schedules()).isEmpty();
        assertThat(old.jobs().scheduledRequest("report").orElseThrow().content().bytes())
                .asString(UTF_8)
                .isEqualTo("costs");
    }

    @Test
    void moveMakesUpForAMissedTick() {
        BusRoom old = scene.queue("stalled", 8 << 20);
        BusRoom target = scene.queue("moving", 8 << 20);
        JobRequest request = JobRequest.to("tick").text("sales");
        Instant missed =
                old.jobs().schedule("often", "* * * * * *", TOKYO, request).next();
        old.jobs().schedule("rare", RARELY, TOKYO, request);
        Polling.everyMillis(20).await("the tick", () -> Instant.now().isAfter(missed));

        assertThat(succeed("job move stalled moving --yes")).contains("schedules 2 0 0");

        assertThat(target.jobs().list())
                .map(job -> target.jobs().find(job.id()).flatMap(JobHandle::request))
                .map(made -> new String(made.orElseThrow().content().bytes(), UTF_8))
                .containsExactly("sales");
    }

    private static void serve(String service, String script) throws IOException {
        Process serve = scene.start("bob", "serve flows " + service + " --jobs", "--", "sh", "-c", "set -e; " + script);
        assertThat(serve.errorReader(UTF_8).readLine()).startsWith("serving");
    }

    private static String succeed(String words, String... more) {
        CommandRun run = scene.run("alice", words, more);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out().strip().replaceAll(" +", " ");
    }

    private static void assertFails(String person, String words, int exitCode, String reason) {
        CommandRun run = scene.run(person, words);
        assertThat(run.err()).contains(reason);
        assertThat(run.exitCode()).isEqualTo(exitCode);
    }
}

package io.unibus.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.StepOption;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the commands with which a team labels, finds and steers its jobs. Bob manages the queue, and is no owner. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class TeamCommandsIT {
    private static final Duration DAY = Duration.ofDays(1);

    private static ServiceScene scene;
    private static JobQueue jobs;

    @BeforeAll
    static void start() {
        scene = new ServiceScene();
        jobs = scene.queue("shop", 16 << 20).jobs();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void searchFindsJobsOfAllStatesNewestFirst() {
        jobs.work("bill", job -> {
            if (job.text().equals("bad")) {
                throw JobFailureException.permanent("gateway", "Timeout of the bank");
            }
        });
        String done = run("job submit shop bill --tenant acme --tag order=4711 --tag url=a=b --key bill-1 good", 0);
        await(handle(done), job -> job.phase() == JobPhase.DONE);
        String failed = run("job submit shop bill --tenant globex --tag order=4711 bad", 0);
        await(handle(failed), job -> job.phase() == JobPhase.FAILED);
        String open = run("job submit shop bill --tag order=4711 --delay 1d later", 0);

        assertThat(found("--tag order=4711")).containsExactly(open, failed, done);
        assertThat(found("--tag order=4711 --since 2d --state failed,done")).containsExactly(failed, done);
        assertThat(found("--tag order=4711 --limit 1")).containsExactly(open);
        assertThat(found("--tag order=4711 --tag url=a=b")).containsExactly(done);
        assertThat(found("--tag order=4711 --until 1d")).isEmpty();
        assertThat(found("--tag order=4711 --service other")).isEmpty();
        assertThat(found("--tenant globex")).containsExactly(failed);
        assertThat(found("--error timeout")).containsExactly(failed);
        assertThat(found("--key bill-1")).containsExactly(done);
        assertThat(found("--service bill")).containsExactlyInAnyOrder(failed, open);
        assertThat(run("job list shop --tenant acme --json", 0))
                .startsWith("[{")
                .contains("\"tenant\":\"acme\"", "\"order\":\"4711\"")
                .endsWith("}]");
        assertThat(run("job show shop --key bill-1", 0).lines())
                .contains("TENANT acme", "TAG order=4711", "TAG url=a=b");
    }

    @Test
    void keyOfACancelledJobNamesTheJobOfAColleague() {
        jobs.submit(JobRequest.to("ship").key("ship-1")).cancel();
        String second = run("job submit shop ship --key ship-1 x", 0);

        assertThat(scene.run("alice", "job submit shop ship --key ship-1 x")
                        .out()
                        .strip())
                .isEqualTo(second);
        assertThat(run("job show shop --key ship-1", 0)).startsWith("JOB " + second);
    }

    @Test
    void groupSkipsOrReplacesAndAReplacedJobNamesItsSuccessor() {
        String first = run("job submit shop index --group doc --debounce 1h --max-delay 2h old", 0);
        String last = run("job submit shop index --group doc --debounce 1h new", 0);

        assertThat(handle(first).request().orElseThrow().maxDelay()).contains(Duration.ofHours(2));
        assertThat(run("job submit shop index --group doc --if-busy skip x", 0))
                .contains(last, "the group has an open job");
        assertThat(run("job show shop " + first, 0)).contains("cancelled (replaced)", "REPLACED BY " + last);
        assertThat(run("job cancel shop " + first, 1)).contains("cancel job " + last);

        jobs.work("index", job -> job.reply(job.text()));
        assertThat(run("job retry shop " + last, 0)).endsWith("is no longer delayed");
        assertThat(run("job result shop --json " + first, 0)).contains("\"text\":\"new\"");
        run("job output shop " + first, 0);

        run("job schedule shop sync sync --cron @yearly --if-busy skip --tenant acme x", 0);
        JobRequest scheduled = jobs.scheduledRequest("sync").orElseThrow();
        assertThat(scheduled.ifBusy()).isEqualTo(IfBusy.SKIP);
        assertThat(scheduled.tenant()).contains("acme");
        assertThat(scheduled.hasChosenAttempts()).isFalse();
    }

    @Test
    void pauseHoldsJobsAndAMistypedServiceIsRefused() {
        jobs.work("mail", job -> job.reply("sent"));
        jobs.submit("mail", "").await(HangLimit.DURATION);

        assertThat(run("job pause shop mial", 1)).contains("no service 'mial', only", "mail", "--force");
        assertThat(run("job pause shop mail", 0)).startsWith("mail is paused");
        assertThat(run("job pause shop mail", 0)).startsWith("mail was already paused by Bob");
        JobHandle held = jobs.submit("mail", "");

        assertThat(run("job show shop " + held.id(), 0)).contains("HELD UP Bob has paused mail");
        assertThat(run("job stats shop", 0))
                .contains("mail was paused by Bob", "`unibus job resume shop mail`", "Their archive is")
                .doesNotContain("room upgrade");
        assertThat(run("job stats shop --json", 0)).contains("\"pause\":{", "\"retention\":{");
        assertThat(run("job stats shop --prometheus", 0).lines())
                .contains(
                        "unibus_queue_paused{room=\"shop\",service=\"mail\"} 1",
                        "unibus_queue_upgraded{room=\"shop\"} 1",
                        "unibus_queue_lost_until_time_seconds{room=\"shop\",what=\"jobs\"} 0");
        run("job resume shop mial", 1);
        assertThat(run("job resume shop mail", 0)).isEqualTo("mail is resumed");
        assertThat(held.await(HangLimit.DURATION).text()).isEqualTo("sent");
        assertThat(run("job resume shop mail", 0)).isEqualTo("mail was not paused");
        run("job pause shop planned --force", 0);
    }

    @Test
    void retryRunsDelayedJobsAndLeavesOutSleepingOnes() {
        jobs.work("remind", job -> {
            if (job.text().equals("sleep")) {
                job.sleep("nap", DAY);
            }
        });
        JobHandle sleeping = jobs.submit("remind", "sleep");
        JobHandle delayed = jobs.submit(JobRequest.to("remind").delay(DAY));
        await(sleeping, job -> job.phase() == JobPhase.DELAYED);

        assertThat(run("job retry shop " + sleeping.id(), 1)).contains("a job that sleeps");
        assertThat(run("job retry shop --service remind", 0)).isEqualTo("retried 0 failed jobs of remind");
        String bulk = "job retry shop --state failed,delayed --service remind";
        assertThat(run(bulk, 2)).contains("run 1 delayed job of remind now", "--yes");
        assertThat(run(bulk + " --yes", 0))
                .contains("ended the delay of 1 delayed job", "1 job is left out: a job that sleeps");

        delayed.await(HangLimit.DURATION);
        assertThat(sleeping.details().phase()).isEqualTo(JobPhase.DELAYED);
    }

    @Test
    void cancelTellsOfUndosAndForceSkipsThem() {
        List<String> released = new CopyOnWriteArrayList<>();
        JobHandler order = job -> {
            job.step("reserve", StepOption.undo(released::add), job::text);
            if (job.text().equals("failing")) {
                throw JobFailureException.permanent("declined", "no funds");
            }
            job.sleep("nap", DAY);
        };
        ServiceHandle worker = jobs.work("order", order);
        JobHandle single = jobs.submit("order", "single");
        JobHandle forced = jobs.submit("order", "forced");
        JobHandle bulk = jobs.submit("order", "bulk");
        JobHandle failing = jobs.submit("order", "failing");
        List.of(single, forced, bulk).forEach(one -> await(one, job -> job.phase() == JobPhase.DELAYED));
        await(failing, job -> job.phase() == JobPhase.FAILED);
        run("job pause shop order", 0);

        assertThat(run("job cancel shop " + single.id(), 0))
                .endsWith("is cancelled, and a worker now undoes its steps");
        assertThat(run("job show shop " + single.id(), 0)).contains("STATE waiting (undoing)", "CANCELLED BY Bob");
        assertThat(run("job cancel shop --force " + forced.id(), 0))
                .endsWith("is cancelled, and its undos are skipped");
        assertThat(run("job show shop " + forced.id(), 0)).contains("UNDO it was cancelled by force");
        assertThat(run("job cancel shop --service order --yes", 0)).contains("a worker now undoes: 1");
        assertThat(run("job retry shop " + failing.id(), 1)).contains("(job-undone)");
        assertThat(run("job retry shop --service order", 1)).contains("1 job is left out: a job that has undone");

        run("job resume shop order", 0);
        List.of(single, bulk).forEach(one -> await(one, job -> job.phase() == JobPhase.CANCELLED));
        worker.close();
        assertThat(released).containsExactlyInAnyOrder("failing", "single", "bulk");
        assertThat(run("job show shop --json " + single.id(), 0))
                .contains("\"undo\":\"undone\"", "\"cancelled_by_name\":\"Bob\"");
        assertThat(run("job show shop " + single.id(), 0))
                .containsSubsequence("CANCEL by Bob", "UNDO ", "ENDED cancelled, by Bob");
        assertThat(run("job list shop --service order", 0)).contains("failed (declined, undone)");
    }

    @Test
    void stuckJobsTakeTheirNewPath() {
        List<String> begun = new CopyOnWriteArrayList<>();
        jobs.work("deploy", job -> {
            job.step(begun.contains(job.id()) ? "new" : "old", () -> String.valueOf(begun.add(job.id())));
            if (job.attempt() == 1) {
                throw new IllegalStateException("the handler changes before the next attempt");
            }
        });
        JobRequest request = JobRequest.to("deploy").backoff(Duration.ofMillis(1));
        JobHandle one = jobs.submit(request);
        JobHandle other = jobs.submit(request);
        holdStuck(one);

        assertThat(run("job show shop " + one.id(), 0)).contains("`unibus job unstick shop " + one.id() + "`");
        assertThat(run("job retry shop " + one.id(), 1)).contains("unibus job unstick");
        run("job unstick shop " + one.id(), 0);
        jobs.resume("deploy");
        one.await(HangLimit.DURATION);
        holdStuck(other);
        assertThat(run("job unstick shop --service deploy --yes", 0)).contains("new path of 1 stuck job of deploy");
        jobs.resume("deploy");
        other.await(HangLimit.DURATION);
        assertThat(run("job unstick shop " + one.id(), 1)).contains("is not stuck");
    }

    /** Waits until a job is stuck, and keeps its worker from trying it again, so that `job show` tells that. */
    private static void holdStuck(JobHandle job) {
        await(job, now -> now.stuck().isPresent());
        jobs.pause(job.info().service());
        await(job, now -> now.stuck().isPresent());
    }

    @Test
    void scriptSeesItsLabelsAndItsTenantIsLimited() throws Exception {
        String script = "if [ \"$(cat)\" = hold ]; then exec sleep 600; fi; "
                + "unibus job spawn part print --tenant other --tag page=1 x; unibus job join part; "
                + "echo \"$JOB_TENANT|$JOB_TAG_ORDER_ID|$JOB_TICK\"";
        jobs.work("print", job -> job.reply(job.tenant().orElseThrow() + job.tags() + "|"));
        String limits = " --tenant-concurrency 1 --tenant-rate 99/s";
        Process serve = scene.start("bob", "serve shop script --jobs --grace 1ms" + limits, "--", "sh", "-c", script);
        assertThat(serve.errorReader(UTF_8).readLine()).isEqualTo("serving script in shop");
        JobRequest acme = JobRequest.to("script").tenant("acme");
        JobHandle running = jobs.submit(acme.text("hold"));
        JobHandle behind = jobs.submit(acme);
        JobHandle parent = jobs.submit(JobRequest.to("script").tenant("globex").tag("order-id", "7"));

        assertThat(parent.await(HangLimit.DURATION).text()).isEqualTo("other{order-id=7, page=1}|globex|7|\n");
        JobRequest child =
                handle(parent.details().children().get(0).id()).request().orElseThrow();
        assertThat(child.hasChosenAttempts()).isFalse();
        assertThat(child.tags()).isEqualTo(Map.of("order-id", "7", "page", "1"));
        assertThat(run("job show shop " + parent.id(), 0))
                .contains("CHILDREN 1: 1 done, 0 failed or cancelled, 0 open");
        assertThat(running.details().phase()).isEqualTo(JobPhase.RUNNING);
        assertThat(run("job show shop " + behind.id(), 0)).contains("tenant acme has reached the limit of 1");
        serve.toHandle().destroy();
        assertThat(ServiceScene.exitCode(serve)).isZero();
    }

    @Test
    void guestSteersNoJobOfTheTeam() {
        BusRoom queue = scene.queue("guarded", 1 << 20);
        queue.allow(scene.endpointOfBob(), MemberRights.parse("read,call"));
        String id = queue.jobs().submit(JobRequest.to("mail").delay(DAY)).id();

        assertThat(run("job pause guarded mail", 1)).contains("manage:mail");
        assertThat(run("job cancel guarded --force " + id, 1)).contains("manage:mail");
        assertThat(run("job retry guarded --state delayed", 1)).contains("1 job is left out: only a manager");
    }

    @Test
    void oldQueueNamesItsUpgrade() {
        String id = scene.plainQueue("old", 1 << 20)
                .jobs()
                .submit(JobRequest.to("mail").delay(DAY))
                .id();

        assertThat(run("job stats old", 0)).contains("`unibus room upgrade old`");
        assertThat(run("job stats old --prometheus", 0)).contains("unibus_queue_upgraded{room=\"old\"} 0");
        for (String words : List.of("pause old mail", "retry old " + id, "submit old mail --tenant acme x")) {
            assertThat(run("job " + words, 1)).contains("unibus room upgrade old", "(queue-not-upgraded)");
        }
    }

    @Test
    void noScheduleMovesToAQueueThatIsNotUpgraded() {
        JobQueue source = scene.queue("source", 1 << 20).jobs();
        source.schedule("yearly", "@yearly", ZoneOffset.UTC, JobRequest.to("mail"));
        scene.plainQueue("target", 1 << 20).rekey();

        assertThat(scene.run("alice", "job move source target --yes").err())
                .contains("`unibus room upgrade target`", "(queue-not-upgraded)");
        assertThat(source.schedules()).hasSize(1);
    }

    @Test
    void eachLookupThatReachesIntoALossSaysSo() {
        JobQueue old = scene.plainQueue("trimmed", 1 << 20).jobs();
        byte[] incompressible = new byte[500_000];
        new Random(1).nextBytes(incompressible);
        JobRequest large = JobRequest.to("mail").bytes(MessageType.BYTES, incompressible);
        Polling.everyMillis(10).await("a lost job", () -> {
            old.submit(large).cancel();
            return QueueAdmin.of(old).stories().loss().isPresent();
        });
        String[] loss = {"may be missing", "`unibus room upgrade trimmed`"};

        assertThat(run("job list trimmed --tag order=1", 0)).contains(loss);
        assertThat(run("job list trimmed --state cancelled", 0)).contains(loss);
        assertThat(run("job show trimmed abcdef", 1)).contains(loss);
        assertThat(run("job show trimmed --key order-1", 1)).contains(loss);
        assertThat(run("job list trimmed", 0)).doesNotContain(loss);
    }

    private static JobHandle handle(String id) {
        return jobs.find(id).orElseThrow();
    }

    private static void await(JobHandle job, Predicate<JobDetails> condition) {
        Polling.everyMillis(20).await("the state of " + job, () -> condition.test(job.details()));
    }

    /** Returns the ids that a list prints. */
    private static List<String> found(String filters) {
        CommandRun run = scene.run("bob", "job list shop " + filters);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out().lines().skip(1).map(line -> line.split(" ", 2)[0]).toList();
    }

    /** Returns both outputs of a command of Bob, with single spaces. */
    private static String run(String words, int exitCode) {
        CommandRun run = scene.run("bob", words);
        assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
        return (run.out() + run.err()).strip().replaceAll(" +", " ");
    }
}

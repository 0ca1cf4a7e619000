package io.unibus.cli.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.MessageHistory;
import io.unibus.client.RoomMessage;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.testsupport.HangLimit;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the right {@code manage}, the promotion of a member, and which changes upgrade a queue. */
@SuppressWarnings("NullAway.Init")
final class TeamRolesIT {
    private static final long SIZE = 1 << 20;

    private static ServiceScene scene;

    @BeforeAll
    static void start() {
        scene = new ServiceScene();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void managerSharesKeysAndCancelsTheJobsOfOthers() {
        JobHandle order =
                scene.queue("shop", SIZE).jobs().submit(JobRequest.to("mail").key("order-1"));

        assertThat(succeed("alice", "room allow shop Bob read,call").err()).contains("not shared");
        assertThat(succeed("alice", "invite shop --name web --may read,call:mail --no-wait")
                        .err())
                .contains("not shared");
        assertThat(scene.run("bob", "job cancel shop " + order.id()).exitCode()).isNotZero();

        assertThat(succeed("alice", "room allow shop Bob read,call,manage").err())
                .isEmpty();
        assertThat(succeed("bob", "job submit shop mail again --key order-1").out())
                .contains(order.id());
        succeed("bob", "job cancel shop " + order.id());
    }

    @Test
    void removalNamesTheJobsAndSchedulesThatStay() {
        BusRoom queue = scene.queue("left", SIZE);
        JobHandle own = queue.jobs().submit(JobRequest.to("mail"));
        queue.jobs().schedule("ours", "0 0 1 1 *", ZoneOffset.UTC, JobRequest.to("mail"));
        BusRoom ofBob = scene.roomOfBob(queue);
        JobHandle left = ofBob.jobs().submit(JobRequest.to("mail"));
        ofBob.jobs().schedule("yearly", "0 0 1 1 *", ZoneOffset.UTC, JobRequest.to("mail"));

        for (String words : new String[] {"left Bob", "left* " + scene.endpointOfBob()}) {
            assertThat(succeed("alice", "room remove " + words).err())
                    .contains("stay in left: " + left.id() + ";", "stay in left: yearly;")
                    .doesNotContain(own.id(), "ours");
        }
    }

    @Test
    void onlyAnUpgradedQueueHasManagers() {
        BusRoom old = scene.plainQueue("old", SIZE);
        old.rekey();
        old.resize(limits -> new HistoryPolicy(limits.maxAge(), 2 * SIZE));

        assertThat(succeed("alice", "room show old").err()).contains("tenants", "unibus room upgrade");
        assertRefused("alice", "room allow old Bob read,manage", "queue-not-upgraded");
        assertRefused("alice", "invite old --name web --may read,manage --no-wait", "queue-not-upgraded");
        assertRefused("alice", "room create chat --members-may manage", "room-not-a-queue");
        assertRefused("bob", "room upgrade old", "owner-only");

        old.upgrade();

        assertThat(succeed("alice", "room show old").err()).isEmpty();
        succeed("alice", "room allow old Bob read,manage");
        scene.roomOfBob(old).upgrade(); // as any member may at each start
    }

    @Test
    void promotedWorkerKeepsItsRunningJobAndCanRemoveTheFirstOwner() throws Exception {
        BusRoom queue = scene.queue("work", SIZE);
        succeed("alice", "room allow work Bob read,serve:mail");
        BusRoom ofBob = scene.roomOfBob(queue);
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<String> reply = new CompletableFuture<>();
        ofBob.jobs().work("mail", job -> {
            begun.complete(true);
            job.reply(reply.get(HangLimit.SECONDS, TimeUnit.SECONDS));
        });
        JobHandle job = queue.jobs().submit(JobRequest.to("mail").attempts(1));
        begun.get(HangLimit.SECONDS, TimeUnit.SECONDS);
        assertRefused("bob", "room promote work Bob", "owner-only");

        assertThat(succeed("alice", "room promote work Bob").out()).contains("is now an owner");
        reply.complete("sent");

        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("sent");
        assertThat(succeed("alice", "room promote work Bob").out()).contains("already");
        succeed("bob", "room remove work Alice");
        assertThat(succeed("bob", "room members work").out()).containsPattern("owner .* Bob +read,call,send,serve");
    }

    @Test
    void memberOfAnotherRoomKeepsItsNameAndItsHistory() {
        scene.alice.publish("before").join();
        assertRefused("bob", "room promote team Bob", "owner-only");

        assertThat(succeed("alice", "room promote team Bob").err()).contains("restart");

        assertThat(succeed("bob", "room verify team").out()).containsPattern("(?m)^(?=.*owner).*Bob");
        try (MessageHistory history = scene.roomOfBob(scene.alice).history(From.beginning())) {
            assertThat(history).map(RoomMessage::text).containsExactly("before");
        }
    }

    private static CommandRun succeed(String person, String words) {
        CommandRun run = scene.run(person, words);
        assertThat(run.exitCode()).as("%s: %s", words, run.err()).isZero();
        return run;
    }

    private static void assertRefused(String person, String words, String code) {
        CommandRun run = scene.run(person, words);
        assertThat(run.err()).contains("(" + code + ")");
        assertThat(run.exitCode()).isNotZero();
    }
}

package io.unibus.client.queue;

import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a worker with many services, and its one limit over all of them, in simulated time. */
final class ManyServicesTest {
    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final List<String> started = new ArrayList<>();
    private int working;
    private int mostWorking;

    @AfterEach
    void close() {
        scene.close();
    }

    private void work(String service, int total, JobHandler handler) {
        scene.jobs(world.bob).work(ServiceOffer.named(service).totalConcurrency(total), handler);
    }

    private String take(String service, Duration length) {
        started.add(service);
        mostWorking = Math.max(mostWorking, ++working);
        world.bob.process().await(() -> false, length);
        working--;
        return "";
    }

    private List<JobHandle> submit(String service, int jobs) {
        return scene.jobs(world.alice).submitAll(Collections.nCopies(jobs, JobRequest.to(service)));
    }

    @Test
    void othersSeeAllOfFiveHundredServices() {
        for (int i = 0; i < 500; i++) {
            work("task-" + i, 4, job -> job.reply(job.service()));
        }
        assertThat(submit("task-499", 1).get(0).await(LONG).text()).isEqualTo("task-499");
        world.alice.in(scene.room).present();
        world.time.pass(MOMENT);

        assertThat(world.alice.in(scene.room).present().stream().flatMap(one -> one.services().stream()))
                .hasSize(500)
                .allMatch(service -> service.takesJobs() && service.capacity() == 4);
    }

    @Test
    void servicesTakeTurnsInOneSlot() {
        List<JobHandle> jobs = new ArrayList<>();
        for (String service : List.of("a", "b", "c")) {
            jobs.addAll(submit(service, 3));
        }
        for (String service : List.of("a", "b", "c")) {
            work(service, 1, job -> take(service, Duration.ofSeconds(1)));
        }
        jobs.forEach(job -> job.await(LONG));

        assertThat(mostWorking).isOne();
        assertThat(String.join("", started)).isEqualTo("abcabcabc");
    }

    @Test
    void loneServiceUsesAllSlotsAndASlowOneThenKeepsOnlyItsShare() {
        work("slow", 20, job -> take("slow", Duration.ofSeconds(10)));
        work("quick", 20, job -> take("quick", Duration.ofSeconds(1)));
        submit("slow", 100);
        world.time.pass(MOMENT);
        assertThat(working).isEqualTo(20);
        submit("quick", 200);
        world.time.pass(Duration.ofSeconds(15));

        assertThat(Collections.frequency(started, "slow")).isEqualTo(30);
        assertThat(Collections.frequency(started, "quick")).isGreaterThan(60);
        assertThat(mostWorking).isEqualTo(20);
    }

    @Test
    void limitedServiceLeavesItsShareToOthers() {
        scene.jobs(world.bob)
                .work(
                        ServiceOffer.named("limited").totalConcurrency(6).rateLimit(1, Duration.ofMinutes(1)),
                        job -> take("limited", Duration.ZERO));
        work("other", 6, job -> take("other", Duration.ofSeconds(4)));
        submit("limited", 20);
        submit("other", 20);
        world.time.pass(Duration.ofSeconds(6));

        assertThat(working).isEqualTo(6);
        assertThat(mostWorking).isEqualTo(6);
    }

    @Test
    void parentsLendTheirSlotsToTheirChildrenAndGetThemBack() {
        world.alice.in(scene.room).upgrade();
        world.time.pass(MOMENT);
        work("child", 2, job -> take("child", Duration.ofMillis(300)));
        work("parent", 2, job -> {
            job.joinOutcomes(job.spawnAll("parts", Collections.nCopies(3, JobRequest.to("child"))), Optional.empty());
            job.step("sum", () -> take("parent", Duration.ofMillis(300)));
        });
        submit("parent", 6).forEach(job -> job.await(LONG));

        assertThat(started).hasSize(24);
        assertThat(mostWorking).isEqualTo(2);
    }
}

package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.cluster.Await;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Workers;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** The jobs that two web servers of a team submit in rounds: mails of tenants, edits of documents, orders, and charges with shared keys. */
final class TeamTraffic implements AutoCloseable {
    private static final int MAIL_BYTES = 48 << 10;

    /** The rounds of each kind after which it rests, so that a slow machine does not get more jobs. */
    private static final int ROUNDS_AHEAD = 3;

    private static final Duration DEBOUNCE = Duration.ofMillis(300);

    private record Rounds(AtomicInteger done, AtomicInteger allowed) {}

    private final List<JobQueue> servers;
    private final Workers threads = new Workers();
    private final List<Rounds> kinds = new ArrayList<>();
    private final Queue<TeamJob> ended = new ConcurrentLinkedQueue<>();
    private volatile boolean isStopping;

    private TeamTraffic(List<JobQueue> servers) {
        this.servers = servers;
    }

    static TeamTraffic start(JobQueue one, JobQueue other, Random random) {
        TeamTraffic traffic = new TeamTraffic(List.of(one, other));
        traffic.repeat(traffic::mail, random);
        traffic.repeat(traffic::edit, random);
        traffic.repeat(traffic::order, random);
        traffic.repeat(traffic::charge, random);
        return traffic;
    }

    private void repeat(BiConsumer<Integer, Random> round, Random seeds) {
        Random random = new Random(seeds.nextLong());
        Rounds rounds = new Rounds(new AtomicInteger(), new AtomicInteger());
        kinds.add(rounds);
        threads.begin(() -> {
            while (!isStopping) {
                if (rounds.done().get() < rounds.allowed().get()) {
                    round.accept(rounds.done().get(), random);
                    rounds.done().incrementAndGet();
                } else {
                    Await.pause(Duration.ofMillis(20));
                }
            }
        });
    }

    private TeamJob.Open submit(JobRequest request, Random random) {
        return TeamJob.submit(servers.get(random.nextInt(servers.size())), request);
    }

    /** Gives one tenant more mails than it may run at once, and another a few. */
    private void mail(int round, Random random) {
        List<TeamJob.Open> mails = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            String tenant = i < 6 ? "large" : "small" + random.nextInt(2);
            String label = tenant + "-" + (8 * round + i);
            String filler = label.repeat(MAIL_BYTES / label.length());
            mails.add(submit(TeamJob.keyed(TeamWorker.MAIL, label, filler).tenant(tenant), random));
        }
        mails.forEach(mail -> ended.add(mail.awaitDone()));
    }

    /** Edits a document in a burst, with pauses in which its job may start. */
    private void edit(int round, Random random) {
        String document = "doc" + round % 2;
        List<TeamJob.Open> edits = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            JobRequest request = TeamJob.unkeyed(TeamWorker.INDEX, document + "-" + (5 * round + i), "");
            edits.add(submit(request.group(document).debounce(DEBOUNCE), random));
            Await.pause(random.nextInt(3) == 0 ? DEBOUNCE.plusMillis(random.nextInt(200)) : Duration.ZERO);
        }
        ended.add(edits.remove(edits.size() - 1).awaitDone());
        edits.forEach(edit -> ended.add(edit.awaitEnd()));
    }

    /** Submits an order that succeeds, one that fails, and two that are cancelled at any moment. */
    private void order(int round, Random random) {
        List<TeamJob.Open> orders = new ArrayList<>();
        for (String kind : List.of("good", TeamWorker.FAILING, "regretted", TeamWorker.WAITING)) {
            orders.add(submit(TeamJob.keyed(TeamWorker.ORDER, kind + "-" + round, ""), random));
        }
        for (TeamJob.Open order : orders.subList(2, 4)) {
            Await.pause(Duration.ofMillis(random.nextInt(700)));
            Retries.value("a cancel", order.handle()::cancel);
        }
        ended.add(orders.remove(0).awaitDone());
        orders.forEach(order -> ended.add(order.awaitEnd()));
    }

    /** Lets both servers submit one key, while its job is open or after its end. */
    private void charge(int round, Random random) {
        JobRequest request = TeamJob.keyed(TeamWorker.CHARGE, "invoice-" + round, "");
        TeamJob.Open first = TeamJob.submit(servers.get(round % 2), request);
        Await.pause(Duration.ofMillis(random.nextInt(800)));
        TeamJob.Open second = TeamJob.submit(servers.get(1 - round % 2), request);
        assertThat(second.handle().id()).isEqualTo(first.handle().id());
        ended.add(second.awaitDone());
    }

    /** Lets each kind of work do some more rounds. */
    void goOn() {
        kinds.forEach(rounds -> rounds.allowed().set(rounds.done().get() + ROUNDS_AHEAD));
    }

    /** Waits until each kind of work has ended a round. */
    void awaitProgress(String when) {
        List<Integer> before = kinds.stream().map(rounds -> rounds.done().get()).toList();
        goOn();
        Await.until("work of each kind " + when, HangLimit.DURATION, () -> {
            threads.requireNoFailure();
            return IntStream.range(0, kinds.size())
                    .allMatch(i -> kinds.get(i).done().get() > before.get(i));
        });
    }

    /** Returns the jobs whose end a server has seen so far. */
    List<TeamJob> ended() {
        return List.copyOf(ended);
    }

    /** Waits until all its jobs have ended. */
    void stop() {
        isStopping = true;
        threads.awaitEnd(HangLimit.DURATION);
    }

    @Override
    public void close() {
        isStopping = true;
        threads.close();
    }
}

package io.unibus.benchmarks;

import io.nats.client.Dispatcher;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.PresenceEvent;
import io.unibus.client.call.ServiceOffer;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Measures calls in turns with bare requests of jnats on the same servers, and what idle presence costs. */
final class CallBenchmark {
    private static final String BARE = "bare jnats";
    private static final int BYTES = 1_024;
    private static final int IN_FLIGHT = 64;
    private static final int MAX_REQUESTS = 1_000_000;
    private static final int TURNS = 5;
    private static final Duration WARM_UP = Duration.ofSeconds(8);
    private static final int INSTANCES = 100;
    /** Two announcements of each instance. */
    private static final Duration IDLE_TIME = Duration.ofSeconds(40);

    private final BenchmarkRun run;
    private final Duration turn;

    /** One way to make a round trip. */
    record Requests(Callable<?> blocking, Supplier<CompletableFuture<?>> async) {
        /** Serves {@code echo}, and returns calls of 1 KiB to it. */
        static Requests ofEcho(BusRoom caller, BusRoom worker) {
            worker.serve(
                    ServiceOffer.named("echo").concurrency(IN_FLIGHT),
                    call -> call.reply(MessageType.BYTES, call.bytes()));
            CallRequest echo = CallRequest.to("echo").bytes(MessageType.BYTES, MessagePath.randomBytes(BYTES));
            return new Requests(() -> caller.request(echo), () -> caller.requestAsync(echo));
        }

        static Requests oneAtATime(Callable<?> blocking) {
            return new Requests(blocking, () -> CompletableFuture.failedFuture(new UnsupportedOperationException()));
        }
    }

    record Turn(double perSecond, double medianMicros, double p99Micros) {
        static Turn of(long[] nanos, int count, long elapsed) {
            Arrays.sort(nanos, 0, count);
            return new Turn(count * 1e9 / elapsed, nanos[count / 2] / 1e3, nanos[count * 99 / 100] / 1e3);
        }

        static double median(List<Turn> turns, Function<Turn, Double> figure) {
            return Stats.of(turns.stream().map(figure).toList()).median();
        }
    }

    CallBenchmark(BenchmarkRun run) {
        this.run = run;
        this.turn = Duration.ofSeconds(run.options().seconds()).dividedBy(TURNS);
    }

    void run() throws Exception {
        try (NodeUnderTest node = run.deployNode("node")) {
            BusAdmin admin = BusAdmin.of(run, node);
            try (CallPeers peers = new CallPeers(admin, node.url())) {
                measureRequests("one node", peers, WARM_UP);
            }
            BodyBenchmark.measure(run, admin);
            measureIdlePresence(admin);
        }
        try (ClusterUnderTest cluster =
                        ClusterUnderTest.deploy(run.root(), run.scratch().child("cluster"));
                CallPeers peers = new CallPeers(BusAdmin.of(run, cluster), cluster.url(2))) {
            measureRequests("two nodes", peers, turn);
        }
    }

    private void measureRequests(String where, CallPeers peers, Duration warmUp) throws Exception {
        byte[] data = MessagePath.randomBytes(BYTES);
        String subject = peers.admin.bareSubject("echo");
        Dispatcher dispatcher = peers.bareWorker.createDispatcher(
                request -> peers.bareWorker.publish(request.getReplyTo(), request.getData()));
        dispatcher.subscribe(subject);
        peers.bareWorker.flush(MessagePath.LIMIT);
        Requests calls = Requests.ofEcho(peers.caller, peers.worker);
        Requests bare = new Requests(
                () -> Objects.requireNonNull(peers.bareCaller.request(subject, data, MessagePath.LIMIT)),
                () -> peers.bareCaller.request(subject, data));
        for (int inFlight : List.of(IN_FLIGHT, 1)) {
            var unused = List.of(take(calls, inFlight, warmUp), take(bare, inFlight, warmUp));
            String what = "calls of 1 KiB, " + where + ", " + inFlight + " in flight";
            run.eachRound(what, round -> {
                List<Turn> own = new ArrayList<>();
                List<Turn> theirs = new ArrayList<>();
                for (int i = 0; i < TURNS; i++) {
                    own.add(take(calls, inFlight, turn));
                    theirs.add(take(bare, inFlight, turn));
                }
                compare(what, MeasureUnit.PER_SECOND, own, theirs, Turn::perSecond);
                compare(what + ", p50", MeasureUnit.MICROS, own, theirs, Turn::medianMicros);
                compare(what + ", p99", MeasureUnit.MICROS, own, theirs, Turn::p99Micros);
            });
        }
    }

    private void compare(
            String what, MeasureUnit unit, List<Turn> own, List<Turn> bare, Function<Turn, Double> figure) {
        run.report().compare(what, unit, Turn.median(own, figure), BARE, Turn.median(bare, figure));
    }

    /** Keeps some requests in flight for a time. With several, each reply sends the next request. */
    static Turn take(Requests requests, int inFlight, Duration time) throws Exception {
        TurnInFlight turn = new TurnInFlight(requests, time);
        if (inFlight == 1) {
            for (long sent = System.nanoTime(); turn.continues(); sent = System.nanoTime()) {
                requests.blocking().call();
                turn.note(sent);
            }
        } else {
            CompletableFuture.allOf(Stream.generate(turn::chain).limit(inFlight).toArray(CompletableFuture[]::new))
                    .get(time.plus(MessagePath.LIMIT).toSeconds(), TimeUnit.SECONDS);
        }
        return Turn.of(turn.nanos, turn.count.get(), System.nanoTime() - turn.begin);
    }

    private static final class TurnInFlight {
        final long[] nanos = new long[MAX_REQUESTS + IN_FLIGHT];
        final AtomicInteger count = new AtomicInteger();
        final long begin = System.nanoTime();
        final Requests requests;
        final Duration time;

        TurnInFlight(Requests requests, Duration time) {
            this.requests = requests;
            this.time = time;
        }

        boolean continues() {
            return count.get() < MAX_REQUESTS && System.nanoTime() - begin < time.toNanos();
        }

        void note(long sent) {
            nanos[count.getAndIncrement()] = System.nanoTime() - sent;
        }

        CompletableFuture<Boolean> chain() {
            CompletableFuture<Boolean> end = new CompletableFuture<>();
            send(end);
            return end;
        }

        private void send(CompletableFuture<Boolean> end) {
            long sent = System.nanoTime();
            var unused = requests.async().get().whenComplete((reply, failure) -> {
                note(sent);
                if (failure != null) {
                    end.completeExceptionally(failure);
                } else if (continues()) {
                    send(end);
                } else {
                    end.complete(true);
                }
            });
        }
    }

    static void acquire(Semaphore places, int count) throws InterruptedException, TimeoutException {
        if (!places.tryAcquire(count, MessagePath.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new TimeoutException("no answer");
        }
    }

    /** Measures the processor time of this process, which has all instances and does nothing else. */
    private void measureIdlePresence(BusAdmin admin) throws InterruptedException {
        run.say(INSTANCES + " idle instances");
        // two users, since the connections of one are limited
        List<Identity> users = List.of(admin.newUser(), admin.newUser());
        List<UnibusClient> clients = new ArrayList<>();
        try {
            clients.add(admin.client(admin.url(), users.get(0)).connect());
            BusRoom room = clients.get(0).createRoom();
            room.invite(users.get(1).endpoint());
            while (clients.size() < INSTANCES) {
                clients.add(admin.client(admin.url(), users.get(clients.size() % 2))
                        .onlyNamedRooms()
                        .connect());
            }
            CountDownLatch unseen = new CountDownLatch(INSTANCES * INSTANCES);
            for (UnibusClient client : clients) {
                BusRoom joined = client.room(room.id());
                joined.serve("idle", call -> {});
                joined.onPresence(event -> {
                    if (event.kind() == PresenceEvent.Kind.CAME) {
                        unseen.countDown();
                    }
                });
            }
            if (!unseen.await(2 * MessagePath.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("not all instances have seen each other");
            }
            Thread.sleep(IDLE_TIME.dividedBy(4).toMillis());
            Duration before = processorTime();
            Thread.sleep(IDLE_TIME.toMillis());
            double share = (double) processorTime().minus(before).toNanos() / IDLE_TIME.toNanos();
            run.report()
                    .add("one of 100 idle instances, share of a core", MeasureUnit.PERCENT, 100 * share / INSTANCES);
        } finally {
            clients.forEach(UnibusClient::close);
        }
    }

    private static Duration processorTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}

package io.unibus.ordinary;

import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.StepOption;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Handlers as users write them who have not read about replays. {@link NaturalExpectations} says what each must give.
 *
 * <p>The signal {@code go} comes when the job has parked, so a wait for it causes a replay.
 */
final class JavaNaturalHandlers {
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    /** The last release lacks the options that some handlers use, so it runs them without. */
    private static final boolean HAS_OPTIONS = !StepOption.class.isEnum();

    private interface Steps {
        String run(String name, Callable<String> work) throws Exception;
    }

    private interface Item {
        String process(int i) throws Exception;
    }

    private record Response(String body) {
        String reason() {
            return body.strip();
        }
    }

    private static final class DeclinedException extends Exception {
        private final String reason;

        DeclinedException(String reason, int cents) {
            super("the bank has declined " + cents + " cents");
            this.reason = reason;
        }
    }

    private static final class HttpException extends IOException {
        private final int status;
        private final Response response;

        HttpException(int status, Response response) {
            super("status " + status);
            this.status = status;
            this.response = response;
        }
    }

    private JavaNaturalHandlers() {}

    /** Returns work that throws an error in its first calls, and later has an effect. */
    private static Callable<String> flaky(IncomingJob job, World world, String effect, int outages, Exception error) {
        return () -> {
            if (world.count(job, effect) <= outages) {
                throw error;
            }
            return world.record(job, effect);
        };
    }

    private static Callable<String> flaky(IncomingJob job, World world, String effect, int outages) {
        return flaky(job, world, effect, outages, new ConnectException("503"));
    }

    private static Callable<String> slow(long millis, Callable<String> work) {
        return () -> {
            Thread.sleep(millis);
            return work.call();
        };
    }

    /** Runs a step that has the effect of its name. */
    private static String act(IncomingJob job, World world, String effect) throws Exception {
        return job.step(effect, () -> world.record(job, effect));
    }

    /** Runs such a step, whose work fails the first time. */
    private static String failOnce(IncomingJob job, World world, String effect) throws Exception {
        return job.step(effect, flaky(job, world, effect, 1));
    }

    private static Steps independent(IncomingJob job) {
        return HAS_OPTIONS ? (name, work) -> job.step(name, StepOption.INDEPENDENT, work) : job::step;
    }

    // Tries that the handler makes itself

    static void threeTries(IncomingJob job, World world) throws Exception {
        for (int i = 0; i < 3; i++) {
            try {
                job.step("call", () -> {
                    world.record(job, "try");
                    throw new ConnectException("503");
                });
                return;
            } catch (ConnectException e) {
                job.sleep("backoff", Duration.ofSeconds(7));
            }
        }
    }

    static void retryLoop(IncomingJob job, World world) throws Exception {
        while (true) {
            try {
                job.step("call", flaky(job, world, "call", 2));
                break;
            } catch (ConnectException e) {
                job.sleep("backoff", Duration.ofSeconds(6));
            }
        }
        job.waitForSignal("go");
        act(job, world, "ship");
    }

    // Paths that change between runs. The runs after the first stand for a later hour, or for a new deployment.

    static void timerThenRead(IncomingJob job, World world) throws Exception {
        Future<String> stock = THREADS.submit(() -> job.step("stock", slow(3000, () -> "plenty")));
        String next = "ship";
        try {
            stock.get(1, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            next = "refund";
        }
        Thread.sleep(4000);
        act(job, world, next);
        job.waitForSignal("go");
    }

    static void clockChooses(IncomingJob job, World world) throws Exception {
        act(job, world, world.isFirst(job, "run") ? "express" : "standard");
        job.waitForSignal("go");
    }

    static void renamedStep(IncomingJob job, World world) throws Exception {
        job.step(world.isFirst(job, "run") ? "charge" : "take money", () -> world.record(job, "charge"));
        job.waitForSignal("go");
    }

    static void sameNameOtherArgument(IncomingJob job, World world) throws Exception {
        String way = world.isFirst(job, "run") ? "invoice" : "card";
        job.step("pay", () -> world.record(job, way));
        job.waitForSignal("go");
        job.step("receipt", () -> world.record(job, "receipt for " + way));
    }

    static void sameNameInsideOnThread(IncomingJob job, World world) throws Exception {
        job.step(
                "order",
                () -> THREADS.submit(() -> job.step("send", () -> world.record(job, "confirmation")))
                        .get());
        job.waitForSignal("go");
        job.step("send", () -> world.record(job, "reminder"));
    }

    private static void checkBeforePacking(IncomingJob job, World world, Steps steps) throws Exception {
        if (!world.isFirst(job, "run")) {
            steps.run("check", () -> world.record(job, "check"));
        }
        act(job, world, "pack");
        job.waitForSignal("go");
        act(job, world, "ship");
    }

    static void addedStep(IncomingJob job, World world) throws Exception {
        checkBeforePacking(job, world, job::step);
    }

    static void addedIndependent(IncomingJob job, World world) throws Exception {
        checkBeforePacking(job, world, independent(job));
    }

    static void addedAfterLastStep(IncomingJob job, World world) throws Exception {
        act(job, world, "pack");
        if (!world.isFirst(job, "run")) {
            act(job, world, "check");
        }
        job.waitForSignal("go");
        act(job, world, "ship");
    }

    static void removedStep(IncomingJob job, World world) throws Exception {
        act(job, world, "pack");
        if (world.isFirst(job, "run")) {
            act(job, world, "check");
        }
        job.waitForSignal("go");
        act(job, world, "ship");
    }

    static void removedWithStub(IncomingJob job, World world) throws Exception {
        act(job, world, "pack");
        if (world.isFirst(job, "run")) {
            act(job, world, "check");
        } else {
            job.voidStep("check", () -> {});
        }
        job.waitForSignal("go");
        act(job, world, "ship");
    }

    private static void sendUnsent(IncomingJob job, World world, Steps steps) throws Exception {
        for (int i = 0; i < 4; i++) {
            String mail = "mail " + i;
            if (!world.effects(job).contains(mail)) {
                steps.run(mail, flaky(job, world, mail, i == 2 ? 1 : 0));
            }
        }
    }

    static void unsentMails(IncomingJob job, World world) throws Exception {
        sendUnsent(job, world, job::step);
    }

    static void unsentIndependent(IncomingJob job, World world) throws Exception {
        sendUnsent(job, world, independent(job));
    }

    /** Returns a call that fails once half of the first attempt's calls are done. */
    private static Callable<String> callUntilOutage(IncomingJob job, World world, int i) {
        return slow(200, () -> {
            if (job.attempt() == 1 && world.effects(job).size() >= 10) {
                throw new ConnectException("503");
            }
            return world.record(job, "call " + i);
        });
    }

    private static Callable<String> jittered(Callable<String> work) {
        return slow(ThreadLocalRandom.current().nextInt(500), work);
    }

    static void shuffledLimit(IncomingJob job, World world) throws Exception {
        Semaphore limit = new Semaphore(2, true);
        awaitAll(startAll(
                THREADS,
                20,
                i -> jittered(limited(limit, () -> job.step("call " + i, callUntilOutage(job, world, i))))
                        .call()));
    }

    static void shuffledLimitInside(IncomingJob job, World world) throws Exception {
        Semaphore limit = new Semaphore(2, true);
        awaitAll(startAll(
                THREADS, 20, i -> job.step("call " + i, jittered(limited(limit, callUntilOutage(job, world, i))))));
    }

    // Fallbacks

    static void ownClass(IncomingJob job, World world) throws Exception {
        try {
            job.step("card", flaky(job, world, "card", 1, new DeclinedException("limit", 950)));
        } catch (DeclinedException e) {
            act(job, world, e.reason.equals("limit") ? "invoice" : "block");
        }
        job.waitForSignal("go");
    }

    static void localClass(IncomingJob job, World world) throws Exception {
        class ExpiredException extends Exception {}

        try {
            job.step("card", flaky(job, world, "card", 1, new ExpiredException()));
        } catch (ExpiredException e) {
            act(job, world, "invoice");
        }
        job.waitForSignal("go");
    }

    static void wrappedError(IncomingJob job, World world) throws Exception {
        try {
            job.step("card", () -> THREADS.submit(flaky(job, world, "card", 1)).get());
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof ConnectException)) {
                throw e;
            }
            act(job, world, "invoice");
        }
        job.waitForSignal("go");
    }

    private static void update(IncomingJob job, World world) throws Exception {
        Response gone = new Response(" gone ");
        job.step("update", flaky(job, world, "update", 1, new HttpException(404, gone)));
    }

    static void responseStatus(IncomingJob job, World world) throws Exception {
        try {
            update(job, world);
        } catch (HttpException e) {
            if (e.status != 404) {
                throw e;
            }
            act(job, world, "create");
        }
        job.waitForSignal("go");
    }

    static void responseMethod(IncomingJob job, World world) throws Exception {
        try {
            update(job, world);
        } catch (HttpException e) {
            if (!e.response.reason().equals("gone")) {
                throw e;
            }
            act(job, world, "create");
        }
        job.waitForSignal("go");
    }

    static void errorThenSignal(IncomingJob job, World world) throws Exception {
        try {
            failOnce(job, world, "card");
        } catch (ConnectException e) {
            job.waitForSignal("go");
            act(job, world, "transfer");
        }
    }

    private static String pay(IncomingJob job, World world) throws Exception {
        try {
            return failOnce(job, world, "card");
        } catch (ConnectException e) {
            return act(job, world, "invoice");
        }
    }

    static void fallbackThenFailingStep(IncomingJob job, World world) throws Exception {
        pay(job, world);
        failOnce(job, world, "ship");
    }

    static void fallbackRetriedByHand(IncomingJob job, World world) throws Exception {
        fallbackThenFailingStep(job, world);
    }

    static void fallbackOnThread(IncomingJob job, World world) throws Exception {
        THREADS.submit(() -> pay(job, world)).get();
        if (job.attempt() == 1) {
            throw new IllegalStateException("the address is missing");
        }
        failOnce(job, world, "ship");
    }

    // Errors that the handler throws again after another step

    private static void chargeAndShip(IncomingJob job, World world, Steps shipping) throws Exception {
        act(job, world, "charge");
        try {
            shipping.run("ship", flaky(job, world, "ship", 1));
        } catch (Exception e) {
            act(job, world, "refund");
            throw e;
        }
    }

    static void saga(IncomingJob job, World world) throws Exception {
        chargeAndShip(job, world, job::step);
    }

    static void sagaWithTries(IncomingJob job, World world) throws Exception {
        chargeAndShip(
                job, world, HAS_OPTIONS ? (name, work) -> job.step(name, StepOption.attempts(5), work) : job::step);
    }

    static void undoAndRethrow(IncomingJob job, World world) throws Exception {
        act(job, world, "reserve");
        try {
            failOnce(job, world, "charge");
        } catch (ConnectException e) {
            act(job, world, "release");
            throw e;
        }
        act(job, world, "ship");
    }

    static void parallelUndo(IncomingJob job, World world) throws Exception {
        List<Callable<String>> bookings = List.of(
                () -> job.step("hotel", slow(300, () -> world.record(job, "hotel"))),
                () -> failOnce(job, world, "flight"));
        try {
            awaitAll(THREADS.invokeAll(bookings));
        } catch (ExecutionException e) {
            act(job, world, "release");
            throw e;
        }
        act(job, world, "confirm");
    }

    private static void uploadOrAlert(IncomingJob job, World world, Steps alerts) throws Exception {
        try {
            job.step("upload", flaky(job, world, "upload", 2));
        } catch (ConnectException e) {
            alerts.run("alert", () -> world.record(job, "alert"));
            throw e;
        }
    }

    static void alertAndRethrow(IncomingJob job, World world) throws Exception {
        uploadOrAlert(job, world, job::step);
    }

    static void alertIndependent(IncomingJob job, World world) throws Exception {
        uploadOrAlert(job, world, independent(job));
    }

    private static void askShops(IncomingJob job, World world, Steps steps) throws Exception {
        List<ConnectException> errors = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            try {
                steps.run("shop " + i, flaky(job, world, "shop " + i, i == 0 ? 1 : 0));
            } catch (ConnectException e) {
                errors.add(e);
            }
        }
        if (!errors.isEmpty()) {
            throw errors.get(0);
        }
    }

    static void loopThenRaise(IncomingJob job, World world) throws Exception {
        askShops(job, world, job::step);
    }

    static void loopIndependent(IncomingJob job, World world) throws Exception {
        askShops(job, world, independent(job));
    }

    // Batches in which some steps fail

    private static Callable<String> limited(Semaphore limit, Callable<String> work) {
        return () -> {
            limit.acquire();
            try {
                return work.call();
            } finally {
                limit.release();
            }
        };
    }

    private static List<Callable<String>> tasks(int count, Item item) {
        return IntStream.range(0, count)
                .<Callable<String>>mapToObj(i -> () -> item.process(i))
                .toList();
    }

    private static List<Future<String>> startAll(ExecutorService pool, int count, Item item) {
        return tasks(count, item).stream().map(pool::submit).toList();
    }

    /** Throws at the first error in the list, while the other tasks go on. */
    private static void awaitAll(List<Future<String>> futures) throws Exception {
        for (Future<String> future : futures) {
            future.get();
        }
    }

    /** Returns the steps of a batch behind a limit, some of which fail once. */
    private static Item calls(IncomingJob job, World world, Steps steps, int permits, IntPredicate fails) {
        Semaphore limit = new Semaphore(permits, true);
        return i -> {
            Callable<String> call = slow(50, flaky(job, world, "call " + i, fails.test(i) ? 1 : 0));
            return limited(limit, () -> steps.run("call " + i, call)).call();
        };
    }

    private static void callAndCleanUp(Item calls) throws Exception {
        try {
            awaitAll(startAll(THREADS, 12, calls));
        } finally {
            Thread.sleep(1000);
        }
    }

    static void lockSlowCleanUp(IncomingJob job, World world) throws Exception {
        callAndCleanUp(calls(job, world, job::step, 1, i -> i == 2));
    }

    static void lockIndependent(IncomingJob job, World world) throws Exception {
        callAndCleanUp(calls(job, world, independent(job), 1, i -> i == 2));
    }

    static void batchBehindLock(IncomingJob job, World world) throws Exception {
        awaitAll(startAll(THREADS, 12, calls(job, world, job::step, 1, i -> i == 4)));
    }

    static void batchSlowCleanUp(IncomingJob job, World world) throws Exception {
        callAndCleanUp(calls(job, world, job::step, 3, i -> i == 2));
    }

    static void settledWithoutLimit(IncomingJob job, World world) throws Exception {
        awaitAll(THREADS.invokeAll(tasks(12, calls(job, world, job::step, 12, Set.of(0, 3, 4, 7, 9, 11)::contains))));
    }

    static void settledBehindLimit(IncomingJob job, World world) throws Exception {
        awaitAll(THREADS.invokeAll(tasks(12, calls(job, world, job::step, 3, Set.of(0, 4)::contains))));
    }

    static void settledOutage(IncomingJob job, World world) throws Exception {
        awaitAll(THREADS.invokeAll(tasks(30, calls(job, world, job::step, 3, i -> i >= 3 && i < 23))));
    }

    static void threadPool(IncomingJob job, World world) throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(3);
        try {
            awaitAll(pool.invokeAll(tasks(12, calls(job, world, job::step, 12, Set.of(1, 2, 3, 5)::contains))));
        } finally {
            pool.shutdown();
        }
    }
}

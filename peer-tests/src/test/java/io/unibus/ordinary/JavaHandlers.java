package io.unibus.ordinary;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.SignalWait;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeoutException;

/**
 * Handlers as their users would write them. {@link Expectations} says what each must give.
 *
 * <p>Each waits once for the signal {@code go}, which comes when all jobs of its service have parked.
 */
final class JavaHandlers {
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();
    private static final ScheduledExecutorService TIMERS = Executors.newSingleThreadScheduledExecutor();

    private interface Item {
        String process(int i) throws Exception;
    }

    private JavaHandlers() {}

    /** Runs a step that takes a while, and then has the effect of its name. */
    private static String act(IncomingJob job, World world, String effect, long millis) throws Exception {
        return job.step(effect, () -> {
            Thread.sleep(millis);
            return world.record(job, effect);
        });
    }

    private static String finish(IncomingJob job, String result) {
        job.waitForSignal("go");
        return result;
    }

    private static String within(int seconds, Callable<String> work) throws Exception {
        Future<String> future = THREADS.submit(work);
        try {
            return future.get(seconds, SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            future.cancel(true);
        }
    }

    /** Processes all items to their ends, and then throws the first error. */
    private static void forEach(ExecutorService pool, int count, Item item) throws Exception {
        List<Callable<String>> tasks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int index = i;
            tasks.add(() -> item.process(index));
        }
        for (Future<String> outcome : pool.invokeAll(tasks)) {
            outcome.get();
        }
    }

    private static String limited(Semaphore limit, Callable<String> work) throws Exception {
        limit.acquire();
        try {
            return work.call();
        } finally {
            limit.release();
        }
    }

    // Limits, retries and timers around steps

    static String limitWithRetries(IncomingJob job, World world) throws Exception {
        Semaphore limit = new Semaphore(3, true);
        Item call = i -> {
            Thread.sleep(300);
            if (i % 3 == 0 && world.isFirst(job, "call " + i)) {
                throw new ConnectException();
            }
            return world.record(job, "call " + i);
        };
        forEach(THREADS, 12, i -> {
            while (true) {
                try {
                    return limited(limit, () -> job.step("call " + i, () -> call.process(i)));
                } catch (ConnectException e) {
                    Thread.sleep(500);
                }
            }
        });
        return finish(job, "ok");
    }

    static String callerRunsPool(IncomingJob job, World world) throws Exception {
        ExecutorService pool = new ThreadPoolExecutor(
                2, 2, 0, SECONDS, new SynchronousQueue<>(), new ThreadPoolExecutor.CallerRunsPolicy());
        try {
            forEach(pool, 12, i -> act(job, world, "upload " + i, 100 + i % 3 * 200L));
        } finally {
            pool.shutdownNow();
        }
        return finish(job, "ok");
    }

    static String readThenStep(IncomingJob job, World world) throws Exception {
        Semaphore limit = new Semaphore(3, true);
        forEach(THREADS, 12, i -> {
            world.hasHappened(job, "file " + i);
            return limited(limit, () -> act(job, world, "upload " + i, 100 + i % 3 * 100L));
        });
        return finish(job, "ok");
    }

    static String settledBatch(IncomingJob job, World world) throws Exception {
        Semaphore limit = new Semaphore(3, true);
        Item call = i -> {
            Thread.sleep(100 + i % 3 * 200L);
            if (i % 4 == 0 && job.attempt() == 1) {
                throw new ConnectException();
            }
            return world.record(job, "call " + i);
        };
        forEach(THREADS, 12, i -> limited(limit, () -> job.step("call " + i, () -> call.process(i))));
        return finish(job, "ok");
    }

    static String ampleTimer(IncomingJob job, World world) throws Exception {
        Semaphore limit = new Semaphore(2, true);
        Item charge = i -> {
            Thread.sleep(300);
            if (i < 2 && world.isFirst(job, "card " + i)) {
                throw new ConnectException();
            }
            return world.record(job, "card " + i);
        };
        act(job, world, "prepare", 5000);
        forEach(THREADS, 6, i -> {
            while (true) {
                try {
                    return limited(limit, () -> within(9, () -> job.step("card " + i, () -> charge.process(i))));
                } catch (ConnectException e) {
                    Thread.sleep(10);
                } catch (TimeoutException e) {
                    return act(job, world, "invoice " + i, 0);
                }
            }
        });
        return finish(job, "ok");
    }

    static String unsentMails(IncomingJob job, World world) throws Exception {
        Semaphore limit = new Semaphore(3, true);
        Item send = i -> {
            Thread.sleep(500 + i % 3 * 200L);
            return world.isFirst(job, "mail " + i) ? world.record(job, "mail " + i) : "sent";
        };
        Item mail = i -> limited(limit, () -> job.step("mail " + i, () -> send.process(i)));
        forEach(THREADS, 36, i -> world.hasHappened(job, "mail " + i) ? "sent" : mail.process(i));
        return finish(job, "ok");
    }

    static String alertAndRaise(IncomingJob job, World world) throws Exception {
        Future<String> index = THREADS.submit(() -> act(job, world, "index", 9000));
        try {
            job.step("upload", () -> {
                if (job.attempt() == 1) {
                    Thread.sleep(8000);
                    throw new ConnectException();
                }
                return world.record(job, "upload");
            });
        } catch (ConnectException e) {
            act(job, world, "alert", 0);
            throw e;
        } finally {
            index.get();
        }
        return finish(job, "ok");
    }

    static String pauseBesideTimer(IncomingJob job, World world) throws Exception {
        Future<String> payment = THREADS.submit(() -> {
            act(job, world, "prepare", 7000);
            try {
                return within(6, () -> act(job, world, "card", 2000));
            } catch (TimeoutException e) {
                return act(job, world, "invoice", 0);
            }
        });
        Thread.sleep(8000);
        act(job, world, "remind", 0);
        payment.get();
        return finish(job, "ok");
    }

    // What a handler holds while it waits

    static String scratchFile(IncomingJob job, World world) throws Exception {
        Path letter = Files.writeString(world.path("letter.txt"), job.text());
        job.sleep("warm up", Duration.ofSeconds(3));
        return finish(job, job.step("print", () -> Files.readString(letter)));
    }

    static String fileLock(IncomingJob job, World world) throws Exception {
        try (FileChannel file = FileChannel.open(world.path("deploy.lock"), CREATE, WRITE)) {
            file.lock();
            act(job, world, "copy", 0);
            return finish(job, "ok");
        }
    }

    static String connectionPool(IncomingJob job, World world) throws Exception {
        if (!world.connections.tryAcquire(1, SECONDS)) {
            throw new SQLException("the pool is exhausted");
        }
        try {
            act(job, world, "query", 0);
            return finish(job, "ok");
        } finally {
            world.connections.release();
        }
    }

    static String largePicture(IncomingJob job, World world) throws Exception {
        try {
            if (world.pictures.incrementAndGet() > 2) {
                throw new IOException("out of memory");
            }
            act(job, world, "scale", 0);
            return finish(job, "ok");
        } finally {
            world.pictures.decrementAndGet();
        }
    }

    static String watchdog(IncomingJob job, World world) throws Exception {
        Future<?> alarm = TIMERS.schedule(Thread.currentThread()::interrupt, 15, SECONDS);
        try {
            for (int i = 0; i < 7; i++) {
                act(job, world, "look " + i, 0);
                job.sleep("pause " + i, Duration.ofSeconds(2));
            }
            return finish(job, "ok");
        } finally {
            alarm.cancel(false);
        }
    }

    private static Connection openLedger(IncomingJob job, World world) throws SQLException {
        Connection ledger = DriverManager.getConnection("jdbc:sqlite:" + world.path(job.text() + ".db"));
        update(ledger, "create table if not exists entries(what)");
        ledger.setAutoCommit(false);
        return ledger;
    }

    private static String update(Connection ledger, String sql) throws SQLException {
        try (Statement statement = ledger.createStatement()) {
            return String.valueOf(statement.executeUpdate(sql));
        }
    }

    private static String entriesOf(Connection ledger) throws SQLException {
        try (Statement statement = ledger.createStatement();
                ResultSet row = statement.executeQuery("select group_concat(what, '+') from entries")) {
            row.next();
            return row.getString(1);
        }
    }

    static String transactionInSteps(IncomingJob job, World world) throws Exception {
        try (Connection ledger = openLedger(job, world)) {
            job.step("debit", () -> commit(ledger, "insert into entries values ('debit')"));
            job.sleep("cool off", Duration.ofSeconds(2));
            job.step("credit", () -> commit(ledger, "insert into entries values ('credit')"));
            return finish(job, entriesOf(ledger));
        }
    }

    private static String commit(Connection ledger, String sql) throws SQLException {
        String count = update(ledger, sql);
        ledger.commit();
        return count;
    }

    static String transactionAroundWait(IncomingJob job, World world) throws Exception {
        try (Connection ledger = openLedger(job, world)) {
            job.step("debit", () -> update(ledger, "insert into entries values ('debit')"));
            job.sleep("cool off", Duration.ofSeconds(2));
            job.step("credit", () -> update(ledger, "insert into entries values ('credit')"));
            ledger.commit();
            return finish(job, entriesOf(ledger));
        }
    }

    // Time-outs that the handler catches

    private static String askShop(IncomingJob job, World world, int i) throws Exception {
        Thread.sleep(job.attempt() == 1 ? 60_000 : 0);
        return world.record(job, "shop " + i);
    }

    private static String askShops(IncomingJob job, Item ask) throws Exception {
        TimeoutException late = null;
        for (int i = 0; i < 2; i++) {
            try {
                ask.process(i);
            } catch (TimeoutException e) {
                late = e;
            }
        }
        job.waitForSignal("go");
        if (late != null) {
            throw late;
        }
        return "ok";
    }

    static String caughtTimeOuts(IncomingJob job, World world) throws Exception {
        return askShops(job, i -> within(4, () -> job.step("shop " + i, () -> askShop(job, world, i))));
    }

    static String timeOutsInsideSteps(IncomingJob job, World world) throws Exception {
        return askShops(job, i -> job.step("shop " + i, () -> within(4, () -> askShop(job, world, i))));
    }

    static String signalBesideStep(IncomingJob job, World world) throws Exception {
        Future<String> upload = THREADS.submit(() -> job.step("upload", () -> {
            Thread.sleep(8000);
            world.signal(job, "confirmed");
            return "sent";
        }));
        Thread.sleep(1000); // the step begins before the wait
        Optional<JobSignal> confirmation =
                job.waitForSignal(SignalWait.named("confirmed").timeout(Duration.ofSeconds(2)));
        upload.get();
        return finish(job, confirmation.isPresent() ? "confirmed" : "expired");
    }

    private static void payByCardOrInvoice(IncomingJob job, World world, long refusalMillis) throws Exception {
        Callable<String> charge = () -> {
            if (world.isFirst(job, "card")) {
                Thread.sleep(refusalMillis);
                throw new ConnectException();
            }
            return world.record(job, "card");
        };
        try {
            within(4, () -> job.step("card", charge));
        } catch (TimeoutException | ConnectException e) {
            act(job, world, "invoice", 0);
        }
    }

    static String fallbackThenError(IncomingJob job, World world) throws Exception {
        payByCardOrInvoice(job, world, 60_000);
        job.waitForSignal("go");
        if (job.attempt() == 1) {
            throw new IOException("the mail server is down");
        }
        return "ok";
    }

    static String fallbackThenTimeOut(IncomingJob job, World world) throws Exception {
        payByCardOrInvoice(job, world, 60_000);
        job.waitForSignal("go");
        within(4, () -> act(job, world, "ship", job.attempt() == 1 ? 60_000 : 0));
        return "ok";
    }

    static String fallbackThenSleep(IncomingJob job, World world) throws Exception {
        job.waitForSignal("go");
        payByCardOrInvoice(job, world, 0);
        // The jobs do not wake together, since one that finds no slot within a second is replayed.
        job.sleep("settle", Duration.ofMillis(job.text().equals("0") ? 4000 : 100));
        return "ok";
    }

    // Code that lives beside a wait

    static String heartbeat(IncomingJob job, World world) {
        Future<?> beating = TIMERS.scheduleAtFixedRate(
                () -> world.path("").toFile().setLastModified(System.currentTimeMillis()), 0, 1, SECONDS);
        try {
            return finish(job, "ok");
        } finally {
            beating.cancel(false);
        }
    }

    static String mailAfterPause(IncomingJob job, World world) throws Exception {
        Future<String> mail = THREADS.submit(() -> {
            Thread.sleep(2500);
            return job.step("mail", () -> {
                world.signal(job, "reply");
                return world.record(job, "mail");
            });
        });
        job.waitForSignal("reply");
        mail.get();
        return finish(job, "ok");
    }

    static String catchAllLoop(IncomingJob job, World world) throws Exception {
        int errors = 0;
        while (errors < 5000) {
            try {
                return finish(job, "ok");
            } catch (RuntimeException e) {
                errors++;
            }
        }
        return world.record(job, "spin");
    }
}

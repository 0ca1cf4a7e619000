package io.unibus.benchmarks;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.BusRoom;
import io.unibus.client.Receipt;
import io.unibus.client.RoomMessage;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The least that jobs on signed and stored frames can cost. A job is a message with a number, which decides its worker. A worker
 * stores one report with its finished jobs and its next claims, and runs those when it has read the report. There are no leases,
 * retries or checkpoints, and only one process submits.
 */
final class JobFloor implements JobBackend {
    private static final MessageType REPORT = new MessageType("bench/report");

    private final BusRoom room;
    private final Executor handlers;
    private final AtomicInteger lastNumber = new AtomicInteger();
    private final Map<Integer, CompletableFuture<Boolean>> results = new ConcurrentHashMap<>();
    private final Semaphore storedReports = new Semaphore(0);

    @GuardedBy("this")
    private final Set<Integer> unclaimed = new LinkedHashSet<>();

    JobFloor(BusRoom room, Executor handlers) {
        this.room = room;
        this.handlers = handlers;
    }

    /** Takes the next message of the room. A report lists claimed jobs by their number, and finished ones by its negative. */
    synchronized void read(RoomMessage message) {
        ByteBuffer numbers = ByteBuffer.wrap(message.bytes());
        if (!message.type().equals(REPORT)) {
            unclaimed.add(numbers.getInt());
            notifyAll();
            return;
        }
        while (numbers.hasRemaining()) {
            int number = numbers.getInt();
            if (number > 0) {
                unclaimed.remove(number);
            } else {
                Optional.ofNullable(results.remove(-number)).ifPresent(result -> result.complete(true));
            }
        }
        if (message.isMine()) {
            storedReports.release();
        }
    }

    private CompletableFuture<Receipt> store(int number, byte[] content) {
        return room.publish(
                MessageType.BYTES,
                ByteBuffer.allocate(Integer.BYTES + content.length)
                        .putInt(number)
                        .put(content)
                        .array());
    }

    @Override
    public CompletableFuture<?> run(byte[] content) {
        int number = lastNumber.incrementAndGet();
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        results.put(number, result);
        return store(number, content).thenCompose(stored -> result);
    }

    @Override
    public void fill(int count, byte[] content) {
        Stream.generate(() -> store(lastNumber.incrementAndGet(), content))
                .limit(count)
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Override
    public synchronized void awaitOpen(int count) throws InterruptedException {
        while (unclaimed.size() < count) {
            wait();
        }
    }

    @Override
    public AutoCloseable work(int slots, int index, int workers, Runnable handler) {
        AtomicBoolean isStopped = new AtomicBoolean();
        FutureTask<Boolean> worker = new FutureTask<>(() -> {
            List<Integer> finished = List.of();
            while (!finished.isEmpty() || !isStopped.get()) {
                List<Integer> claimed = choose(slots, number -> number % workers == index, finished.isEmpty());
                report(finished, claimed);
                claimed.stream()
                        .map(job -> CompletableFuture.runAsync(handler, handlers))
                        .toList()
                        .forEach(CompletableFuture::join);
                finished = claimed;
            }
            return true;
        });
        handlers.execute(worker);
        return () -> {
            isStopped.set(true);
            worker.get(MessagePath.LIMIT.toSeconds(), TimeUnit.SECONDS);
        };
    }

    @SuppressWarnings("WaitNotInLoop") // the worker's loop asks again
    private synchronized List<Integer> choose(int slots, Predicate<Integer> isOwn, boolean mayWait)
            throws InterruptedException {
        List<Integer> chosen = unclaimed.stream().filter(isOwn).limit(slots).toList();
        if (chosen.isEmpty() && mayWait) {
            wait(10);
        }
        return chosen;
    }

    private void report(List<Integer> finished, List<Integer> claimed) throws Exception {
        ByteBuffer report = ByteBuffer.allocate(Integer.BYTES * (finished.size() + claimed.size()));
        finished.forEach(number -> report.putInt(-number));
        claimed.forEach(report::putInt);
        if (report.capacity() > 0) {
            var unused = room.publish(REPORT, report.array());
            CallBenchmark.acquire(storedReports, 1);
        }
    }
}

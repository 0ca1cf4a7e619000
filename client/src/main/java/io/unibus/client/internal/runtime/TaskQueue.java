package io.unibus.client.internal.runtime;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Runs tasks one after another, on threads that all rooms share. A task that fails {@linkplain ClientFailures#isTransient
 * transiently} keeps its place and is run again, so it must be able to continue where it failed. Thread-safe.
 */
public final class TaskQueue {
    /** The number of tasks after which other queues get the thread. */
    private static final int TURN = 64;

    private static final CompletableFuture<?> OPEN = CompletableFuture.completedFuture(true);

    private record Entry(CompletableFuture<?> gate, Runnable task) {}

    private final ClientRuntime runtime;
    private final Queue<Entry> waiting = new ConcurrentLinkedQueue<>();
    private final SerialTask drain;
    private final Consumer<Throwable> onFailure;

    /** @param onFailure receives every other failure of a task; the next task runs all the same */
    public TaskQueue(ClientRuntime runtime, ClientRuntime.Work work, Consumer<Throwable> onFailure) {
        this.runtime = runtime;
        this.drain = new SerialTask(runtime, work, this::runSome, onFailure);
        this.onFailure = onFailure;
    }

    public void add(Runnable task) {
        waiting.add(new Entry(OPEN, task));
        drain.request();
    }

    /** Adds a task that waits for an event, as do all later ones. */
    public void addAfter(CompletableFuture<?> event, Runnable task) {
        waiting.add(new Entry(event, task));
        var unused = event.whenComplete((result, failure) -> drain.request());
    }

    /** Returns whether a thread is in a task. If not, the caller sees everything that the tasks have written. */
    public boolean isRunning() {
        return drain.isRunning();
    }

    private void runSome() {
        for (int done = 0; done < TURN; done++) {
            if (waiting.isEmpty()) {
                drain.forgetRequests(); // before the last look
            }
            Entry next = waiting.peek();
            if (next == null || !next.gate().isDone()) {
                return;
            }
            try {
                next.task().run();
            } catch (Throwable e) {
                if (ClientFailures.isTransient(e)) {
                    throw e;
                }
                onFailure.accept(e);
            }
            waiting.remove();
            runtime.signal();
        }
        drain.request();
    }
}

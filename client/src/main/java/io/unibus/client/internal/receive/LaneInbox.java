package io.unibus.client.internal.receive;

import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.TaskQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The tasks of a lane's receiving side, among which the frames that wait have a limited size. Thread-safe. */
public final class LaneInbox {
    /** The maximum size of frames that wait for a slow handler. */
    private static final long MAX_WAITING_BYTES = 16L << 20;

    /** The memory that a waiting frame takes besides its bytes, roughly. */
    private static final int FRAME_OVERHEAD = 128;

    private final TaskQueue tasks;
    private final BooleanSupplier isClosed;
    private final Consumer<Throwable> onFailure;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong droppedFrames = new AtomicLong();

    /** @param onFailure receives a failure that must end the room */
    public LaneInbox(ClientRuntime runtime, BooleanSupplier isClosed, Consumer<Throwable> onFailure) {
        this.tasks = new TaskQueue(runtime, ClientRuntime.Work.HANDLERS, onFailure);
        this.isClosed = isClosed;
        this.onFailure = onFailure;
    }

    /** Adds a task, which is left out once the lane is closed. It is repeated after a transient failure, see {@link TaskQueue}. */
    public void add(Runnable task) {
        tasks.add(() -> runIfOpen(task));
    }

    /** Adds a task that waits for an event, as do all later ones. */
    public void addAfter(CompletableFuture<?> event, Runnable task) {
        tasks.addAfter(event, () -> runIfOpen(task));
    }

    /** Adds a task that frees something, and so runs in a closed lane too. */
    public void addCleanup(Runnable task) {
        tasks.add(task);
    }

    /**
     * Adds the handling of a frame, unless too many bytes wait.
     *
     * @param onDropped a task that gets the number of frames that were not added
     */
    void addFrame(int frameLength, Runnable handling, LongConsumer onDropped) {
        int length = frameLength + FRAME_OVERHEAD;
        if (waitingBytes.addAndGet(length) > MAX_WAITING_BYTES) {
            waitingBytes.addAndGet(-length);
            if (droppedFrames.getAndIncrement() == 0) {
                add(() -> onDropped.accept(droppedFrames.getAndSet(0)));
            }
            return;
        }
        tasks.add(() -> {
            runIfOpen(handling);
            waitingBytes.addAndGet(-length);
        });
    }

    /** Passes on a failure as if a task had thrown it. */
    void fail(Throwable failure) {
        onFailure.accept(failure);
    }

    private void runIfOpen(Runnable task) {
        if (!isClosed.getAsBoolean()) {
            task.run();
        }
    }

    /** Returns whether a thread is in a task. If not, the caller sees everything that the tasks have written. */
    public boolean isRunning() {
        return tasks.isRunning();
    }
}

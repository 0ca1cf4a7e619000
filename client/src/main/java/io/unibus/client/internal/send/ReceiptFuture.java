package io.unibus.client.internal.send;

import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientRuntime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** A receipt, or a stage that depends on one. It refuses an endless wait of the thread that would have to complete it. Thread-safe. */
public final class ReceiptFuture<T> extends CompletableFuture<T> {
    private final ClientRuntime runtime;

    /** The receipt that this stage depends on, or null in the receipt itself. */
    private final @Nullable CompletableFuture<?> origin;

    public ReceiptFuture(ClientRuntime runtime) {
        this(runtime, null);
    }

    private ReceiptFuture(ClientRuntime runtime, @Nullable CompletableFuture<?> origin) {
        this.runtime = runtime;
        this.origin = origin;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new ReceiptFuture<>(runtime, origin == null ? this : origin);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        refuseDeadlock();
        return super.get();
    }

    @Override
    public T join() {
        refuseDeadlock();
        return super.join();
    }

    private void refuseDeadlock() {
        if (!isDone()) {
            BoundedWaits.refuseDeadlock(runtime, origin == null ? this : origin);
        }
    }
}

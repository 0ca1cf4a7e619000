package io.unibus.gateway.service;

import java.util.function.Supplier;

/** The place of one call or job at one program. Thread-safe. */
public final class ServiceSlot {

    private final Runnable withdraw;
    private final Supplier<Runnable> block;

    ServiceSlot(Runnable withdraw, Supplier<Runnable> block) {
        this.withdraw = withdraw;
        this.block = block;
    }

    /** Ends the program's offer now, so that it gets nothing further. */
    public void withdraw() {
        withdraw.run();
    }

    /** Keeps one slot of the program empty, and returns the action that ends this. A handler may outlive its lost work. */
    public Runnable block() {
        return block.get();
    }
}

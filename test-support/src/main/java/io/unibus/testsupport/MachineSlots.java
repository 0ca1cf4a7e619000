package io.unibus.testsupport;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Limits how many test classes run at once, over all forks of the modules that Maven builds side by side. A class takes one slot, and a
 * class with the tag {@code alone} takes all. A slot is a lock on one byte of a file, so a fork that dies frees it. The POM turns this
 * extension on for integration tests.
 */
public final class MachineSlots implements BeforeAllCallback {
    /** The key of the report entry that tells the end of the wait. */
    static final String TAKEN = "slots";

    /** A class keeps most of a core busy. So three fill two cores, and a fourth only slows the others down. */
    private static final int SLOTS = 3;

    private static final Duration LIMIT = Duration.ofMinutes(30);

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        ExtensionContext.Store store = context.getStore(ExtensionContext.Namespace.GLOBAL);
        if (store.get(MachineSlots.class) != null) { // a nested class uses the slot of its outer class
            return;
        }
        Path file = Files.createDirectories(Path.of("../target")).resolve("test-slots.lock");
        FileChannel slots = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        store.put(MachineSlots.class, slots); // JUnit closes it after the class, which releases its locks
        int wanted = context.getTags().contains("alone") ? SLOTS : 1;
        FileLock turn = slots.lock(SLOTS, 1, false); // so that no class overtakes the one that waits
        Polling.everyMillis(100).await("the end of other test classes", LIMIT, () -> tryTake(slots, wanted));
        turn.release();
        context.publishReportEntry(TAKEN, Integer.toString(wanted));
    }

    private static boolean tryTake(FileChannel slots, int count) throws IOException {
        for (int first = 0; first + count <= SLOTS; first++) {
            if (slots.tryLock(first, count, false) != null) {
                return true;
            }
        }
        return false;
    }
}

package io.unibus.cluster.failover;

import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.nio.file.Path;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** A worker whose job fails once the end of the process has ended Java's logging. Takes a URL and a seed file. */
final class DrainingWorker {
    private DrainingWorker() {}

    public static void main(String[] arguments) {
        try (UnibusClient bus = UnibusClient.builder(URI.create(arguments[0]))
                .identity(Path.of(arguments[1]))
                .drainOnClose(HangLimit.DURATION)
                .connect()) {
            Logger root = Logger.getLogger("");
            Thread main = Thread.currentThread();
            bus.room("jobs").jobs().work("late", job -> {
                Await.until("the call of run", HangLimit.DURATION, () -> isInRun(main));
                root.info("working");
                Await.until("the end of the logging", HangLimit.DURATION, () -> root.getHandlers().length == 0);
                throw new IllegalStateException("no such customer");
            });
            bus.run();
        }
    }

    private static boolean isInRun(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitEnd"));
    }
}

package io.unibus.node.http.transport;

import io.undertow.Undertow.ListenerInfo;
import io.unibus.store.thread.PeriodicService;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.channels.Channels;
import org.xnio.conduits.Conduits;

/**
 * Stops accepting connections while this process has no free file descriptors. Undertow would retry with a growing
 * pause, and so accept nothing for up to half a minute after descriptors are free again. Clients that connect meanwhile
 * are served afterwards.
 */
public final class AcceptGate implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AcceptGate.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final PeriodicService worker = new PeriodicService("http-accept-gate", log);
    private final List<ListenerInfo> listeners;
    private boolean suspended;

    public AcceptGate(List<ListenerInfo> listeners) {
        this.listeners = listeners;
    }

    public void start() {
        initialize(Channels.class);
        initialize(Conduits.class);
        worker.repeat("the file descriptors", INTERVAL, () -> INTERVAL, this::check);
    }

    /**
     * Initializes a class of XNIO that opens {@code /dev/null}. It would do so on first use, and if there is no descriptor
     * then, the class is unusable for good.
     */
    private static void initialize(Class<?> type) {
        try {
            MethodHandles.lookup().ensureInitialized(type);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(type + " is public", e);
        }
    }

    private void check() {
        boolean exhausted = !canOpen();
        if (exhausted != suspended) {
            suspended = exhausted;
            if (exhausted) {
                listeners.forEach(ListenerInfo::suspend);
                log.error("no file descriptors are left, so new HTTP connections wait: raise the limit (ulimit -n)");
            } else {
                listeners.forEach(ListenerInfo::resume);
                log.info("file descriptors are free again, and new HTTP connections are accepted");
            }
        }
    }

    private static boolean canOpen() {
        try (FileInputStream file = new FileInputStream("/dev/null")) {
            return file.getFD().valid();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}

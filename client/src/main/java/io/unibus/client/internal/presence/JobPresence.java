package io.unibus.client.internal.presence;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.protocol.message.Announcement;
import java.util.Optional;

/** The announcement that this client works on the jobs of a service. Thread-safe. */
public final class JobPresence {
    private final CallLock lock;
    private final PresenceAnnouncer announcer;
    private final Runnable flush;

    @GuardedBy("lock")
    private Optional<Announcement.Service> announced;

    /** Takes a service that the announcer has, and the action that sends what is due. */
    public JobPresence(CallLock lock, PresenceAnnouncer announcer, Announcement.Service service, Runnable flush) {
        this.lock = lock;
        this.announcer = announcer;
        this.announced = Optional.of(service);
        this.flush = flush;
    }

    public void resize(int capacity) {
        synchronized (lock) {
            announced = announced.map(service -> announcer.resize(service, capacity));
        }
        flush.run();
    }

    public void withdraw() {
        synchronized (lock) {
            announced.ifPresent(announcer::remove);
            announced = Optional.empty();
        }
        flush.run();
    }
}

package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.call.ServiceHandle;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The services for jobs and the running handlers of one gateway, which its end gives time to finish. Thread-safe. */
public final class RunningJobs {
    private final Set<ServiceHandle> services = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    @GuardedBy("this")
    private int handlers;

    public void add(ServiceHandle service) {
        services.add(service);
        if (isStopping) {
            service.close();
        }
    }

    public void remove(ServiceHandle service) {
        services.remove(service);
    }

    /** Runs a handler on this thread. */
    public void run(Runnable handler) {
        count(1);
        try {
            handler.run();
        } finally {
            count(-1);
        }
    }

    private synchronized void count(int change) {
        handlers += change;
        notifyAll();
    }

    public boolean isStopping() {
        return isStopping;
    }

    /** Closes the services, and waits until no handler runs, or until a time of {@link System#nanoTime}. */
    public void stop(long deadline) {
        isStopping = true;
        services.forEach(ServiceHandle::close);
        try {
            synchronized (this) {
                while (handlers > 0 && deadline - System.nanoTime() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

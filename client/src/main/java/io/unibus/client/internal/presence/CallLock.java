package io.unibus.client.internal.presence;

/**
 * The lock of the calls and the presence of a room. It is never held across the bus, a signature or a handler. A class that takes
 * it marks its fields {@code @GuardedBy}. A class that relies on its caller asserts {@link #isHeld}, since Error Prone cannot
 * tell that two objects share a lock.
 */
public final class CallLock {
    public boolean isHeld() {
        return Thread.holdsLock(this);
    }
}

package io.unibus.client.internal.call;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the bytes that the calls of one channel have on the line. A server queues whatever a slow receiver cannot take yet, and all other
 * frames for that receiver wait behind it. So the window doubles while acknowledgements come promptly, and shrinks when they show such a
 * queue. Calls that wait for it take turns. Guarded by the {@code CallLock}.
 */
final class CongestionWindow {
    /** The time that frames may spend in queues. It is well above {@link CallSide#ACK_DELAY}, which each measurement can include. */
    private static final long TARGET_DELAY = Duration.ofMillis(250).toNanos();

    private static final long MIN_BYTES = 64 << 10;
    private static final long INITIAL_BYTES = 512 << 10;

    /** Stays well below the 64 MiB at which a server drops a receiver. */
    private static final long MAX_BYTES = 16 << 20;

    /** The bytes that each call may always have on the line, so that a short question never waits for its turn. */
    private static final long FREE_BYTES = 4 << 10;

    /**
     * A part that is timed.
     *
     * @param through the bytes of its call up to its end
     * @param load the bytes on the line with it, all of which arrive before its acknowledgement leaves
     * @param isFirst whether it had next to nothing ahead of it
     */
    private record TimedPart(long through, long sentAt, long load, boolean isFirst) {}

    private final Set<Flow> waiting = new LinkedHashSet<>();
    private long size = INITIAL_BYTES;
    private long inFlight;
    private long baseRoundTrip = Long.MAX_VALUE;

    /** The share of one call. */
    final class Flow {
        private final Runnable wake;
        private final ArrayDeque<TimedPart> timed = new ArrayDeque<>(0);
        private long sent;
        private long acknowledged;

        /** The length of the part with which it waits. */
        private int wanted;

        /** @param wake makes the call try again, or {@linkplain #stopWaiting give up its turn} */
        Flow(Runnable wake) {
            this.wake = wake;
        }

        /** Counts a part as sent and returns true, or has the call woken when it is its turn. */
        boolean trySend(int length, long now) {
            if (length > 0 && sent - acknowledged + length > FREE_BYTES) {
                if (!fits(length)
                        || !(waiting.isEmpty() || equals(waiting.iterator().next()))) {
                    wanted = length;
                    waiting.add(this);
                    return false;
                }
                timed.add(new TimedPart(sent + length, now, inFlight + length, inFlight <= FREE_BYTES));
            }
            moveTo(sent + length, acknowledged);
            stopWaiting();
            return true;
        }

        void stopWaiting() {
            if (!waiting.isEmpty() && waiting.remove(this)) {
                wakeNext();
            }
        }

        /** Takes the counts of the call after a message of the other side. Fewer bytes than before are sent if some were lost. */
        void update(long sentBytes, long acknowledgedBytes, long now) {
            TimedPart latest = null;
            while (!timed.isEmpty() && timed.element().through() <= acknowledgedBytes) {
                latest = timed.remove();
            }
            if (latest != null) {
                adapt(latest, now - latest.sentAt());
            }
            if (sentBytes < sent) {
                timed.clear();
            }
            moveTo(sentBytes, acknowledgedBytes);
            wakeNext();
        }

        void close() {
            moveTo(0, 0);
            stopWaiting();
            wakeNext();
        }

        /** Leaves the free bytes out of the count, so that no number of small calls can shut out a large one. */
        private void moveTo(long sentBytes, long acknowledgedBytes) {
            inFlight += Math.max(FREE_BYTES, sentBytes - acknowledgedBytes) - Math.max(FREE_BYTES, sent - acknowledged);
            sent = sentBytes;
            acknowledged = acknowledgedBytes;
        }
    }

    private boolean fits(int length) {
        return inFlight == 0 || inFlight + length <= size;
    }

    private void wakeNext() {
        if (!waiting.isEmpty()) {
            Flow next = waiting.iterator().next();
            if (fits(next.wanted)) {
                next.wake.run();
            }
        }
    }

    /** Resizes the window. If the line has become longer, it shrinks until a part goes alone and shows the new round trip. */
    private void adapt(TimedPart part, long roundTrip) {
        baseRoundTrip = part.isFirst() ? roundTrip : Math.min(baseRoundTrip, roundTrip);
        long delay = roundTrip - baseRoundTrip;
        if (delay < TARGET_DELAY / 2) {
            size = Math.max(size, Math.min(MAX_BYTES, 2 * part.load()));
        } else if (delay > TARGET_DELAY) {
            double share = (baseRoundTrip + TARGET_DELAY) / (double) roundTrip;
            size = Math.min(size, Math.max(MIN_BYTES, (long) (share * part.load())));
        }
    }
}

package io.unibus.cluster.faults;

/** A fault of a worker's own host, which {@link FaultyWorker} causes. */
enum PeerFault {
    CLOCK_AHEAD("+400d"),
    KILL("+0"),
    CLOCK_BEHIND("-2d");

    private final String clockOffset;

    PeerFault(String clockOffset) {
        this.clockOffset = clockOffset;
    }

    /** Returns the error of the wall clock, as faketime(1) reads it. */
    String clockOffset() {
        return clockOffset;
    }
}

package io.unibus.benchmarks;

/** The unit of a measurement. */
enum MeasureUnit {
    PER_SECOND("/s"),
    SECONDS("s"),
    MILLIS("ms"),
    MICROS("µs"),
    MEBIBYTES("MiB"),
    PERCENT("%"),
    COUNT("");

    private final String symbol;

    MeasureUnit(String symbol) {
        this.symbol = symbol;
    }

    String symbol() {
        return symbol;
    }

    /** Returns how many times as long, or as much, a measurement takes as its baseline; less than 1 is better than it. */
    double ratio(double measured, double baseline) {
        return this == PER_SECOND ? baseline / measured : measured / baseline;
    }
}

package io.unibus.benchmarks;

/** The measurements of {@code bin/bench client}, in the order in which they are taken. */
enum ClientMeasure {
    LATENCY("one message of 128 B", MeasureUnit.MICROS, 50, 7),
    SMALL("messages of 128 B, encrypted room", MeasureUnit.PER_SECOND, 8, 5),
    MEDIUM("messages of 1 KiB, encrypted room", MeasureUnit.PER_SECOND, 4, 5),
    LARGE("messages of 64 KiB, encrypted room", MeasureUnit.PER_SECOND, 4, 5),
    CALLS("calls of 1 KiB, 64 in flight", MeasureUnit.PER_SECOND, 40, 9),
    CALL("calls of 1 KiB, 1 in flight", MeasureUnit.PER_SECOND, 8, 5),
    STORED("messages of 1 KiB stored, encrypted room with history", MeasureUnit.PER_SECOND, 3, 9),
    READ("single messages read from a history", MeasureUnit.PER_SECOND, 2, 3),
    MANY_ROOMS("a bot in 1,000 rooms, until ready", MeasureUnit.SECONDS, 0, 1),
    /** The threads of the last start of {@link #MANY_ROOMS}. */
    THREADS("a bot in 1,000 rooms, threads", MeasureUnit.COUNT, 0, 1);

    final String label;
    final MeasureUnit unit;
    /** The turns that do not count. Java has compiled signatures and encryption after 50,000 frames. */
    final int warmUpTurns;
    /** The turns of a round. They are short and alternate, since the speed of a shared machine changes within seconds. */
    final int turns;

    ClientMeasure(String label, MeasureUnit unit, int warmUpTurns, int turns) {
        this.label = label;
        this.unit = unit;
        this.warmUpTurns = warmUpTurns;
        this.turns = turns;
    }
}

package io.unibus.benchmarks;

/**
 * The options of the part {@code cost}.
 *
 * @param jobs the number of jobs that are timed
 * @param after the number of jobs that new workers run before those
 * @param mebibytes the size of the file
 */
record CostOptions(int jobs, int after, int mebibytes) {
    static final CostOptions DEFAULT = new CostOptions(8_000, 0, 128);
    static final CostOptions QUICK = new CostOptions(200, 0, 4);
}

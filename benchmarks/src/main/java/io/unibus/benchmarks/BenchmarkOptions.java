package io.unibus.benchmarks;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The options of {@code bin/bench}, which are described by its {@code --help}.
 *
 * @param parts in the order in which they run
 * @param rounds how often everything is measured
 * @param seconds the duration of each load
 * @param warmUp the seconds of load before a measurement
 * @param memberships the size of the largest store of the part {@code growth}
 * @param records the number of jobs of the parts that need many; a backlog has a tenth
 * @param rooms the number of rooms of the part {@code histories}
 * @param cost those of the part {@code cost}
 * @param rows what the parts with rows measure
 * @param isQuick whether everything is small
 * @param isJson whether the result is JSON
 */
record BenchmarkOptions(
        List<BenchmarkPart> parts,
        int rounds,
        int seconds,
        int warmUp,
        int memberships,
        int records,
        int rooms,
        CostOptions cost,
        Set<BenchmarkRow> rows,
        boolean isQuick,
        boolean isJson) {
    private static final BenchmarkOptions DEFAULT = new BenchmarkOptions(
            List.of(),
            3,
            2,
            10,
            100_000,
            100_000,
            10_000,
            CostOptions.DEFAULT,
            Set.of(BenchmarkRow.values()),
            false,
            false);
    private static final BenchmarkOptions QUICK = new BenchmarkOptions(
            List.of(),
            1,
            1,
            1,
            1_000,
            1_000,
            ManyHistoriesBenchmark.LEAST_ROOMS,
            CostOptions.QUICK,
            DEFAULT.rows,
            true,
            false);

    /**
     * Parses a command line.
     *
     * @throws IllegalArgumentException when it is wrong, with a message for its author
     */
    static BenchmarkOptions parse(List<String> arguments) {
        BenchmarkOptions base = arguments.contains("--quick") ? QUICK : DEFAULT;
        List<BenchmarkPart> parts = new ArrayList<>();
        int rounds = base.rounds;
        int seconds = base.seconds;
        int warmUp = base.warmUp;
        int memberships = base.memberships;
        int records = base.records;
        int rooms = base.rooms;
        String labels = null;
        int jobs = base.cost.jobs();
        int after = base.cost.after();
        boolean isJson = false;
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            switch (argument) {
                case "--quick" -> {}
                case "all" -> parts.addAll(List.of(BenchmarkPart.values()));
                case "jobs" -> parts.addAll(EnumSet.range(BenchmarkPart.JOB_RATES, BenchmarkPart.JOB_CLUSTER));
                case "--json" -> isJson = true;
                case "--rounds" -> rounds = number(arguments, ++i);
                case "--seconds" -> seconds = number(arguments, ++i);
                case "--warm-up" -> warmUp = number(arguments, ++i);
                case "--memberships" -> memberships = number(arguments, ++i);
                case "--rooms" -> rooms = number(arguments, ++i);
                case "--records" -> records = number(arguments, ++i);
                case "--rows" -> labels = value(arguments, ++i);
                case "--jobs" -> jobs = number(arguments, ++i);
                case "--after" -> after = number(arguments, ++i);
                default ->
                    parts.add(BenchmarkPart.find(argument)
                            .orElseThrow(() -> new IllegalArgumentException(
                                    "there is no " + (argument.startsWith("-") ? "option " : "part ") + argument)));
            }
        }
        if (rooms < ManyHistoriesBenchmark.LEAST_ROOMS) {
            throw new IllegalArgumentException(
                    "--rooms needs at least " + ManyHistoriesBenchmark.LEAST_ROOMS + ", not " + rooms);
        }
        Stream<BenchmarkPart> chosen = Stream.of(BenchmarkPart.values())
                .filter(part -> parts.isEmpty() ? part.isDefault() : parts.contains(part));
        Set<BenchmarkRow> rows = labels == null ? base.rows : BenchmarkRow.parse(labels, parts);
        CostOptions cost = new CostOptions(jobs, after, base.cost.mebibytes());
        return new BenchmarkOptions(
                chosen.toList(),
                rounds,
                seconds,
                warmUp,
                memberships,
                records,
                rooms,
                cost,
                rows,
                base.isQuick,
                isJson);
    }

    private static String value(List<String> arguments, int index) {
        return index < arguments.size() ? arguments.get(index) : "nothing";
    }

    private static int number(List<String> arguments, int index) {
        String option = arguments.get(index - 1);
        String value = value(arguments, index);
        if (!value.matches("[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException(option + " needs a number greater than 0, not " + value);
        }
        return Integer.parseInt(value);
    }
}

package io.unibus.benchmarks;

import static io.unibus.benchmarks.FeatureInterface.COMMANDS;
import static io.unibus.benchmarks.FeatureInterface.HTTP;
import static io.unibus.benchmarks.FeatureInterface.JAVA;
import static io.unibus.benchmarks.FeatureInterface.PAGE;
import static io.unibus.benchmarks.FeatureInterface.PYTHON;
import static io.unibus.benchmarks.FeatureInterface.TYPESCRIPT;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Times each feature of a queue through each interface that has it, on a small and a large input. One probe runs at a time, and {@link
 * FeatureProbe} lists their commands.
 */
final class FeatureBenchmark {
    private static final Set<FeatureInterface> ALL = JAVA.through(PAGE);
    private static final Set<FeatureInterface> LIBRARIES = JAVA.through(TYPESCRIPT);
    private static final Set<FeatureInterface> READERS = HTTP.through(PAGE);

    /** The commands that write jobs of their own, and so can share a queue. A story is that of the job which TypeScript has run. */
    private static final List<Cell> WORK = List.of(
            new Cell(BenchmarkRow.TASKS, "tasks", "plain", 10, 2_000, PYTHON.through(PAGE)),
            new Cell(BenchmarkRow.TENANTS, "tenants", "plain", 10, 2_000, JAVA.through(COMMANDS)),
            new Cell(BenchmarkRow.DEBOUNCE, "debounce", "plain", 10, 2_000, JAVA.through(COMMANDS)),
            new Cell(BenchmarkRow.TRIES, "tries", "steps", 5, 200, LIBRARIES),
            new Cell(BenchmarkRow.TRIES, "tries-story", "steps-story", 5, 200, READERS),
            new Cell(BenchmarkRow.UNDO, "undo", "steps", 5, 200, LIBRARIES),
            new Cell(BenchmarkRow.UNDO, "undo-story", "steps-story", 5, 200, READERS),
            new Cell(BenchmarkRow.SPAWNS, "children", "plain", 10, 2_000, LIBRARIES),
            new Cell(BenchmarkRow.SPAWNS, "children-story", "plain-story", 10, 2_000, READERS));

    private static final List<Cell> SEARCH = List.of(
            search("oldest", "show", ALL),
            search("latest", "show", ALL),
            search("tenant", "show", ALL),
            search("scan", "", JAVA.through(COMMANDS)),
            search("metrics", "stats", Set.of(JAVA, COMMANDS)),
            search("overview", "stats", Set.of(PAGE)),
            search("agents", "stats", Set.of(PAGE)));

    private static final List<Cell> FAMILY = List.of(
            family("children", "", LIBRARIES),
            family("children-story", "plain-story", READERS),
            family("latest", "plain-story", READERS));

    private static final int QUICK_DIVISOR = 20;
    private static final int MAX_TRIES = 3;
    private static final int ENOUGH_MILLIS = 700;

    /** @param plain the command of its plain counterpart; if that is empty, it stands beside Java */
    private record Cell(
            BenchmarkRow row, String command, String plain, int small, int large, Set<FeatureInterface> ways) {}

    private record Figure(Cell cell, int size, FeatureInterface way, double millis, double beside) {}

    private final BenchmarkRun run;
    private final BundleUnderTest bundle;
    private final List<Figure> figures = new ArrayList<>();

    private FeatureBenchmark(BenchmarkRun run, BundleUnderTest bundle) {
        this.run = run;
        this.bundle = bundle;
    }

    private static Cell search(String command, String plain, Set<FeatureInterface> ways) {
        return new Cell(BenchmarkRow.SEARCH, command, plain, 150, 60_000, ways);
    }

    private static Cell family(String command, String plain, Set<FeatureInterface> ways) {
        return new Cell(BenchmarkRow.FAMILY, command, plain, 100, 100_000, ways);
    }

    static void run(BenchmarkRun run) throws Exception {
        BundleUnderTest.alone(
                run, bundle -> run.eachLongRound("all rows", round -> new FeatureBenchmark(run, bundle).measure()));
    }

    private void measure() throws Exception {
        List<Cell> work = WORK.stream().filter(cell -> run.wants(cell.row())).toList();
        if (!work.isEmpty()) {
            for (FeatureInterface library : LIBRARIES) {
                measure(library, bundle.newRoom(JobSetup.QUEUE), work, List.of(false, true));
            }
            report(work);
        }
        if (run.wants(BenchmarkRow.SEARCH)) {
            for (boolean isLarge : List.of(false, true)) {
                String queue = filledQueue(sizeOf(SEARCH.get(0), isLarge));
                for (FeatureInterface library : LIBRARIES) {
                    measure(library, queue, SEARCH, List.of(isLarge));
                }
            }
            report(SEARCH);
        }
        if (run.wants(BenchmarkRow.FAMILY)) {
            for (FeatureInterface library : LIBRARIES) {
                measure(library, bundle.newRoom(JobSetup.QUEUE), FAMILY, List.of(false, true));
            }
            report(FAMILY);
        }
    }

    private int sizeOf(Cell cell, boolean isLarge) {
        return isLarge ? cell.large() / (run.options().isQuick() ? QUICK_DIVISOR : 1) : cell.small();
    }

    private String filledQueue(int jobs) throws IOException, InterruptedException {
        String queue = bundle.newRoom(JobSetup.QUEUE);
        try (ProcessGroup group = new ProcessGroup()) {
            group.startReady(probeOf(JAVA, queue)).ask("fill " + jobs);
        }
        return queue;
    }

    /** Measures with the probe of one library, through all interfaces that it drives. */
    private void measure(FeatureInterface library, String queue, List<Cell> cells, List<Boolean> sizes)
            throws IOException, InterruptedException {
        try (ProcessGroup group = new ProcessGroup()) {
            LineProcess probe = group.startReady(probeOf(library, queue));
            if (!cells.equals(SEARCH)) {
                probe.ask("plain " + sizeOf(WORK.get(0), true));
                probe.ask("steps " + sizeOf(WORK.get(0), true) / 10);
            }
            for (boolean isLarge : sizes) {
                for (FeatureInterface way : ALL) {
                    if (way.library() == library) {
                        measure(probe, way, cells, isLarge);
                    }
                }
            }
        }
    }

    private void measure(LineProcess probe, FeatureInterface way, List<Cell> cells, boolean isLarge)
            throws IOException, InterruptedException {
        if (way.library() == TYPESCRIPT) {
            probe.ask(way.label());
        }
        Map<String, Double> plain = new HashMap<>();
        for (Cell cell : cells) {
            if (cell.ways().contains(way)) {
                int size = sizeOf(cell, isLarge);
                String line = cell.plain() + " " + size;
                if (!cell.plain().isEmpty() && !plain.containsKey(line)) {
                    plain.put(line, leastMillis(probe, line));
                }
                double millis = leastMillis(probe, cell.command() + " " + size);
                Figure figure = new Figure(cell, size, way, millis, plain.getOrDefault(line, 0.0));
                figures.add(figure);
                run.say(nameOf(figure) + ": " + Math.round(millis) + " ms");
            }
        }
    }

    /** Repeats only what is short. */
    private static double leastMillis(LineProcess probe, String line) throws IOException, InterruptedException {
        double least = Double.MAX_VALUE;
        double spent = 0;
        for (int i = 0; i < MAX_TRIES && spent < ENOUGH_MILLIS; i++) {
            double millis = probe.askNumber(line);
            least = Math.min(least, millis);
            spent += millis;
        }
        return least;
    }

    private ProcessBuilder probeOf(FeatureInterface library, String queue) {
        return switch (library) {
            case JAVA ->
                bundle.command(
                        bundle.worker(),
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-Xmx512m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FeatureProbe.class.getName(),
                        queue);
            case PYTHON -> // its connections share one gateway, as TypeScript has only one
                bundle.unibus(bundle.worker(), "gateway", "--", "python3", run.probe("feature_peer.py"), queue);
            default -> bundle.script(bundle.worker(), "features.mjs", queue);
        };
    }

    private static String nameOf(Figure figure) {
        Cell cell = figure.cell();
        return String.format(
                Locale.ROOT,
                "%s: %s of %,d, %s",
                cell.row().label(),
                cell.command(),
                figure.size(),
                figure.way().label());
    }

    /** Reports the interfaces of each cell next to each other. */
    private void report(List<Cell> cells) {
        figures.sort(Comparator.comparingInt((Figure figure) -> cells.indexOf(figure.cell()))
                .thenComparingInt(Figure::size)
                .thenComparing(Figure::way));
        double ofJava = 0;
        for (Figure figure : figures) {
            ofJava = figure.way() == JAVA ? figure.millis() : ofJava;
            String plain = figure.cell().plain();
            run.report()
                    .compare(
                            nameOf(figure),
                            MeasureUnit.MILLIS,
                            figure.millis(),
                            plain.isEmpty() ? JAVA.label() : plain,
                            plain.isEmpty() ? ofJava : figure.beside());
        }
        figures.clear();
    }
}

package io.unibus.testsupport;

import io.unibus.testsupport.ResultFile.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Writes the verdict and the cost of each test class into the {@link ResultFile}. The time does not include the wait in
 * {@link MachineSlots}. A JVM must run one class at a time.
 */
public final class ResultRecorder implements TestExecutionListener {
    private static final int MILLIS_PER_TICK = 10;

    private final @Nullable ResultFile file;
    private Verdict verdict = Verdict.PASSED;
    private int tests;
    private long startNanos;
    private Duration startProcessorTime = Duration.ZERO;

    public ResultRecorder() {
        this(ResultFile.ofThisRun().orElse(null));
    }

    ResultRecorder(@Nullable ResultFile file) {
        this.file = file;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (topLevelClass(test).isPresent()) {
            verdict = Verdict.PASSED;
            tests = 0;
            startNanos = System.nanoTime();
            startProcessorTime = processorTime();
        }
    }

    @Override
    public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
        if (entry.getKeyValuePairs().containsKey(MachineSlots.TAKEN)) {
            startNanos = System.nanoTime();
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        executionStarted(test);
        end(test, Verdict.SKIPPED);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Verdict outcome = switch (result.getStatus()) {
            case SUCCESSFUL -> Verdict.PASSED;
            case ABORTED -> Verdict.SKIPPED;
            case FAILED -> Verdict.FAILED;
        };
        end(test, outcome);
    }

    private void end(TestIdentifier test, Verdict outcome) {
        if (outcome.compareTo(verdict) > 0) {
            verdict = outcome;
        }
        if (test.isTest()) {
            tests++;
        }
        Optional<String> ended = topLevelClass(test);
        if (file != null && ended.isPresent()) {
            Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
            file.add(ended.get(), verdict, tests, time, processorTime().minus(startProcessorTime));
        }
    }

    private static Optional<String> topLevelClass(TestIdentifier test) {
        return Optional.of(test.getUniqueIdObject().getLastSegment())
                .filter(segment -> segment.getType().startsWith("class"))
                .filter(segment -> test.getUniqueIdObject().getSegments().size() == 2)
                .map(UniqueId.Segment::getValue);
    }

    /** Returns the processor time of this JVM and, on Linux, of the descendants whose end their parents have awaited. */
    private static Duration processorTime() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            // utime, stime, cutime and cstime of proc_pid_stat(5)
            long ticks =
                    Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum();
            return Duration.ofMillis(ticks * MILLIS_PER_TICK);
        } catch (IOException notLinux) {
            return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        }
    }
}

package io.unibus.benchmarks;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/** Probes and their shared gateway, which are measured together. The creator closes it, which ends them in reverse order. */
final class ProcessGroup implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofHours(1);

    private final Deque<Closeable> started = new ArrayDeque<>();
    private final List<ProcessHandle> handles = new ArrayList<>();

    LineProcess start(ProcessBuilder command) throws IOException {
        LineProcess process = LineProcess.start(command, LIMIT);
        started.push(process::close);
        handles.add(process.handle());
        return process;
    }

    /** Starts a probe, and waits for its first line. */
    LineProcess startReady(ProcessBuilder command) throws IOException, InterruptedException {
        LineProcess process = start(command);
        process.read();
        return process;
    }

    /** Starts a shared gateway, and returns the command of a probe that uses it and has no identity. */
    ProcessBuilder shareGateway(BundleUnderTest bundle) throws IOException, InterruptedException {
        // The path of a socket has at most about 100 bytes, which the source tree's may exceed.
        ScratchDirectory directory = ScratchDirectory.create(Path.of(System.getProperty("java.io.tmpdir")));
        started.push(directory::close);
        String socket = directory.path().resolve("socket").toString();
        LineProcess gateway = start(bundle.unibus(bundle.worker(), "gateway", "--socket", socket));
        started.push(gateway.handle()::destroy); // it does not end with its input
        String line = gateway.read();
        if (!line.startsWith("gateway ready ")) {
            throw new IOException("the gateway is not ready, but says: " + line);
        }
        ProcessBuilder probe = bundle.probe(bundle.worker());
        probe.environment().remove("UNIBUS_PROFILE");
        probe.environment().put("UNIBUS_GATEWAY", socket);
        return probe;
    }

    /** Adds an action that runs once the processes which start after this call have ended. */
    void onClose(Closeable action) {
        started.push(action);
    }

    long pidOfFirst() {
        return handles.get(0).pid();
    }

    /** Returns the resident memory of all processes and their children. */
    double mebibytes() throws IOException {
        double sum = 0;
        for (ProcessHandle process : withChildren().toList()) {
            sum += NodeMemory.mebibytes(process.pid());
        }
        return sum;
    }

    /** Returns the processor time that all processes and their children have used. */
    double processorSeconds() {
        return withChildren().mapToDouble(ChildProcess::processorSecondsOf).sum();
    }

    private Stream<ProcessHandle> withChildren() {
        return Stream.concat(handles.stream(), handles.stream().flatMap(ProcessHandle::children));
    }

    @Override
    public void close() throws IOException {
        if (!started.isEmpty()) {
            try {
                started.pop().close();
            } finally {
                close();
            }
        }
    }
}

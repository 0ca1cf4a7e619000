package io.unibus.ordinary;

import static io.unibus.replay.WorkerTrees.THIS_TREE;

import io.unibus.replay.WorkerTrees;
import io.unibus.testing.TestBus;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Starts the workers of some handlers as the user {@code worker}, with the library and the gateway of one version. */
final class WorkerLauncher {
    private final TestBus bus;
    private final HandlerSet handlers;

    WorkerLauncher(TestBus bus, HandlerSet handlers) {
        this.bus = bus;
        this.handlers = handlers;
    }

    /** Starts a worker in the directory of its worlds. */
    WorkerProcess start(Language language, Version version, Path directory) throws IOException, InterruptedException {
        Path home = Files.createDirectory(directory.resolve(version.name()));
        boolean isRelease = version.commit().isPresent();
        Path tree = isRelease ? WorkerTrees.release(version.commit().orElseThrow(), directory) : THIS_TREE;
        String gateway = isRelease ? tree + "/bin/unibus" : WorkerTrees.writeLauncher(home);
        List<String> command = switch (language) {
            case JAVA ->
                List.of(
                        WorkerTrees.writeScript(home.resolve("worker"), JavaWorker.class.getName()),
                        handlers.javaClass().getName());
            case PYTHON ->
                List.of(
                        "python3",
                        "-B",
                        THIS_TREE + "/sdk/python/tests/ordinary/worker.py",
                        gateway,
                        handlers.module());
            case TYPESCRIPT ->
                List.of(
                        "node",
                        WorkerTrees.compileTypeScript(tree, home) + "/ordinary/worker.js",
                        gateway,
                        handlers.module());
        };
        ProcessBuilder process = WorkerTrees.processOf(command, bus, tree).directory(directory.toFile());
        if (isRelease) {
            String jar = tree + "/node/target/unibus.jar";
            process.environment()
                    .put("CLASSPATH", jar + File.pathSeparator + THIS_TREE + "/peer-tests/target/test-classes");
        }
        return WorkerProcess.start(process, home.resolve("worker.log"));
    }
}

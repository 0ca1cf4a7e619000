package io.unibus.ordinary;

import io.unibus.client.NpmDirectory;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.HangLimit;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Starts workers as the user {@code worker}, with the library and the gateway of one version. */
final class WorkerLauncher {
    private static final Path THIS_TREE = Path.of("..").toAbsolutePath().normalize();
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);

    private final TestBus bus;
    private final Path directory;

    WorkerLauncher(TestBus bus, Path directory) {
        this.bus = bus;
        this.directory = directory;
    }

    WorkerProcess start(Language language, Version version) throws IOException, InterruptedException {
        Path home = Files.createDirectory(directory.resolve(version.name()));
        Path tree = treeOf(version);
        String classPath = version == Version.THIS_TREE
                ? System.getProperty("java.class.path")
                : tree.resolve("node/target/unibus.jar")
                        + File.pathSeparator
                        + THIS_TREE.resolve("peer-tests/target/test-classes");
        String gateway = version == Version.THIS_TREE
                ? writeScript(home.resolve("unibus"), "io.unibus.node.cli.Main")
                : tree.resolve("bin/unibus").toString();
        ProcessBuilder process = new ProcessBuilder(
                switch (language) {
                    case JAVA -> List.of(writeScript(home.resolve("worker"), JavaWorker.class.getName()));
                    case PYTHON ->
                        List.of("python3", "-B", THIS_TREE + "/sdk/python/tests/ordinary/worker.py", gateway);
                    case TYPESCRIPT -> List.of("node", compile(tree, home), gateway);
                });
        process.environment().keySet().removeIf(name -> name.startsWith("UNIBUS_"));
        process.environment().put("UNIBUS_PROFILE", bus.profile("worker").file().toString());
        process.environment().put("JAVA_HOME", System.getProperty("java.home"));
        process.environment().put("COMPILER_OPTIONS", System.getProperty("unibus.compiler.options", ""));
        process.environment().put("CLASSPATH", classPath);
        process.environment().put("PYTHONPATH", tree.resolve("sdk/python/src").toString());
        return WorkerProcess.start(process.directory(directory.toFile()), language, home.resolve("worker.log"));
    }

    private Path treeOf(Version version) throws IOException, InterruptedException {
        Optional<String> commit = version.commit();
        if (commit.isEmpty()) {
            return THIS_TREE;
        }
        List<String> lines = new NpmDirectory(directory, Optional.empty())
                .run(BUILD_LIMIT, List.of(THIS_TREE + "/dev/build-release", commit.get()))
                .lines()
                .toList();
        return Path.of(lines.get(lines.size() - 1));
    }

    /** Compiles the library of a tree and the handlers of this one, and returns the worker's file. */
    private static String compile(Path tree, Path home) throws IOException, InterruptedException {
        NpmDirectory tools = new NpmDirectory(THIS_TREE.resolve("sdk/typescript"), Optional.empty());
        tools.installOnce();
        compile(tools, tree + "/sdk/typescript/tsconfig.json", home + "/dist");
        compile(tools, "tsconfig.test.json", home + "/build");
        Files.copy(tree.resolve("sdk/typescript/package.json"), home.resolve("package.json"));
        return home + "/build/test/ordinary/worker.js";
    }

    private static void compile(NpmDirectory tools, String project, String target)
            throws IOException, InterruptedException {
        tools.run(
                HangLimit.DURATION,
                List.of("node_modules/.bin/tsc", "--noCheck", "--types", "", "-p", project, "--outDir", target));
    }

    private static String writeScript(Path script, String mainClass) throws IOException {
        Files.writeString(
                script,
                "#!/bin/sh\nexec \"$JAVA_HOME/bin/java\" $COMPILER_OPTIONS -XX:+UseSerialGC %s \"$@\"\n"
                        .formatted(mainClass));
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"))
                .toString();
    }
}

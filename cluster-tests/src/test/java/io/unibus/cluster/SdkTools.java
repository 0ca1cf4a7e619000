package io.unibus.cluster;

import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.client.NpmDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the machine's Python and Node.js with the libraries in {@code sdk} and the {@code unibus} of this build. */
public final class SdkTools {
    public static final Path PYTHON = Unibus.root().resolve("sdk/python");
    public static final Path TYPESCRIPT = Unibus.root().resolve("sdk/typescript");

    /** A whole suite can take more than ten minutes on a slow and loaded machine. Each of its tests has a limit of its own. */
    private static final Duration LIMIT = Duration.ofMinutes(20);

    /** Runners of tests list their failures last, and the log of a build may keep only the beginning of a long message. */
    private static final int SHOWN_CHARACTERS = 4_000;

    private final Scenario scenario;
    private boolean sharesGateways;

    public SdkTools(Scenario scenario) {
        this.scenario = scenario;
    }

    /** Makes the suites connect through one shared gateway for each user. */
    public void shareGateways() {
        sharesGateways = true;
    }

    /** Skips the test on a machine without a suitable Python. */
    public void assumePython() {
        assumeTrue(
                succeeds("python3", "-c", "import sys; sys.exit(sys.version_info < (3, 10))"),
                "there is no python3 of version 3.10 or newer");
    }

    /** Returns a program of the versions that {@code .ci/run} installs, or skips the test. */
    public static Path pinned(String name) {
        return pinned("MCP_TEST_TOOLS", name);
    }

    /** Returns a program of the installation that an environment variable names, or skips the test. */
    public static Path pinned(String variable, String name) {
        Path program = Path.of(System.getenv().getOrDefault(variable, "."), "bin", name)
                .toAbsolutePath();
        assumeTrue(Files.isExecutable(program), "this test needs " + name + " in $" + variable + "/bin");
        return program;
    }

    /** Installs the compiler of the TypeScript library, once for each package.json, or skips the test. */
    public void installTypeScriptTools() throws IOException, InterruptedException {
        assumeTrue(
                succeeds("node", "-e", "process.exit(parseInt(process.versions.node) < 20 ? 1 : 0)")
                        && succeeds("sh", "-c", "command -v npm"),
                "there is no Node.js of version 20 or newer with npm");
        new NpmDirectory(TYPESCRIPT, Optional.empty()).installOnce();
    }

    /** Builds the package elsewhere than in its own directory, where its tests may be building it. */
    public void buildTypeScriptInto(Path directory) throws IOException {
        run(
                TYPESCRIPT,
                "node_modules/.bin/tsc",
                "--outDir",
                directory.resolve("dist").toString());
        Files.copy(TYPESCRIPT.resolve("package.json"), directory.resolve("package.json"));
    }

    /** Builds the package of another tree, whose types this compiler need not accept. */
    public void buildTypeScriptInto(Path directory, Path library) throws IOException {
        String target = directory.resolve("dist").toString();
        run(
                TYPESCRIPT,
                "node_modules/.bin/tsc",
                "--noCheck",
                "--types",
                "",
                "-p",
                library.toString(),
                "--outDir",
                target);
        Files.copy(library.resolve("package.json"), directory.resolve("package.json"));
    }

    /** Writes the bundles into a directory. The arguments name the JDK to {@code bundle.py}. */
    public void buildBundles(Path directory, String... jdk) throws IOException, InterruptedException {
        installTypeScriptTools();
        buildTypeScriptInto(directory.resolve("package"));
        run(directory, "tar", "-czf", "small.tgz", "package");
        Path script = Unibus.root().resolve("packaging/src/bundle/bundle.py");
        ProcessBuilder bundle = builder(List.of(pinned("python").toString(), "-B", script.toString()));
        bundle.command().addAll(List.of(jdk));
        bundle.command().addAll(List.of(BuiltPackages.tarball().toString(), "small.tgz", "."));
        run(bundle.directory(directory.toFile()));
    }

    /** Returns the newest JDK beside that of the tests, or skips the test. */
    public Path newestJdk() throws IOException {
        Path own = Path.of(System.getProperty("java.home"));
        assumeTrue(Files.isExecutable(own.resolve("bin/jlink")), "this test needs jlink");
        try (Stream<Path> homes = Files.list(own.resolve(".."))) {
            return homes.filter(home -> Files.isExecutable(home.resolve("bin/jlink")))
                    .max(Comparator.comparingInt(this::featureOf))
                    .orElse(own);
        }
    }

    public int featureOf(Path jdk) {
        return Runtime.Version.parse(run(jdk, "bin/jlink", "--version").strip()).feature();
    }

    /** Runs a command to its end, requires its success, and returns all that it printed. */
    public String run(Path directory, String... command) {
        return run(builder(List.of(command)).directory(directory.toFile()));
    }

    public String run(ProcessBuilder builder) {
        Unibus.Result result = scenario.unibus().run(builder, LIMIT);
        String printed = result.output() + result.errors();
        if (result.exitCode() != 0) {
            System.out.println(printed);
            String end = printed.substring(Math.max(0, printed.length() - SHOWN_CHARACTERS));
            fail("%s exited with %d. Its output ends with:%n%s", builder.command(), result.exitCode(), end);
        }
        return printed;
    }

    /** Returns a command that finds the launcher and the Python library. */
    public ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = scenario.unibus().builder(List.of());
        Path launcher = Path.of(builder.command().get(0));
        Map<String, String> environment = builder.environment();
        environment.put("SDK_TEST_UNIBUS", launcher.toString());
        environment.put("SDK_TEST_SHARED", sharesGateways ? "1" : "");
        environment.put("PATH", launcher.getParent() + File.pathSeparator + environment.get("PATH"));
        environment.put("PYTHONPATH", PYTHON.resolve("src").toString());
        return builder.command(new ArrayList<>(command));
    }

    private static boolean succeeds(String... command) {
        return Command.problemOf(List.of(command)).isEmpty();
    }
}

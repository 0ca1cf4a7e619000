package io.unibus.client;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * The official MCP programs and the scripts around them, copied from {@code mcp/src/test/interop} to {@code mcp/target/interop}.
 * They need Node.js 22, from {@code $MCP_TEST_TOOLS/bin} or else the PATH.
 */
public final class McpPrograms {
    private static final Path MODULE = Path.of("..", "mcp").toAbsolutePath().normalize();
    private static final int OLDEST_NODE_JS = 22;
    private static final Duration RUN_LIMIT = Duration.ofMinutes(3);

    private final NpmDirectory installed;

    private McpPrograms(NpmDirectory installed) {
        this.installed = installed;
    }

    /** Installs the packages, the scripts, and those in the named folders, or skips the test. */
    public static McpPrograms install(String... folders) throws IOException, InterruptedException {
        Path directory = Files.createDirectories(MODULE.resolve("target/interop"));
        Optional<Path> programs = places().filter(
                        bin -> Files.isExecutable(bin.resolve("node")) && Files.isExecutable(bin.resolve("npm")))
                .findFirst();
        String advice = "MCP's programs need Node.js " + OLDEST_NODE_JS + " in $MCP_TEST_TOOLS/bin or on the PATH";
        Assumptions.assumeTrue(programs.isPresent(), advice);
        NpmDirectory npm = new NpmDirectory(directory, programs);
        String version = npm.run(RUN_LIMIT, List.of("node", "--version")).strip();
        int major = Integer.parseInt(version.substring(1, version.indexOf('.')));
        Assumptions.assumeTrue(major >= OLDEST_NODE_JS, advice + ", not " + version);
        npm.install(MODULE.resolve("src/test/interop"), folders);
        return new McpPrograms(npm);
    }

    private static Stream<Path> places() {
        Stream<Path> path = Stream.ofNullable(System.getenv("PATH"))
                .flatMap(all -> Arrays.stream(all.split(File.pathSeparator)))
                .map(Path::of);
        return Stream.concat(
                        Stream.ofNullable(System.getenv("MCP_TEST_TOOLS")).map(tools -> Path.of(tools, "bin")), path)
                .map(Path::toAbsolutePath);
    }

    /** Returns the command that runs a script, named relative to {@code package.json}, from any directory. */
    public List<String> command(String script, String... words) {
        Path node = installed.programs().orElseThrow().resolve("node");
        return Stream.concat(
                        Stream.of(node, installed.directory().resolve(script)).map(Path::toString), Stream.of(words))
                .toList();
    }

    /**
     * Runs a script and returns its output and its errors.
     *
     * @throws AssertionError when it fails, with its output
     */
    public String run(String script, String... words) throws IOException, InterruptedException {
        return installed.run(RUN_LIMIT, command(script, words));
    }
}

package io.unibus.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A PostgreSQL server on a loopback address of its own, which ends with its scenario. Its user {@code postgres} needs no password. */
public final class PostgresServer {
    private final SdkTools tools;
    private final Path programs;
    private final Path directory;
    private final String host = LoopbackNetwork.unused().host(1);

    private PostgresServer(SdkTools tools, Path programs, Path directory) {
        this.tools = tools;
        this.programs = programs;
        this.directory = directory;
    }

    /** Returns the directory of the server's programs, or skips the test. */
    public static Path programs(Scenario scenario) throws IOException {
        ProcessBuilder search =
                new ProcessBuilder("sh", "-c", "command -v initdb || ls /usr/lib/postgresql/*/bin/initdb");
        Optional<String> initdb = scenario.unibus()
                .run(search, HangLimit.DURATION)
                .output()
                .lines()
                .findFirst();
        assumeTrue(initdb.isPresent(), "this test needs a PostgreSQL server");
        return Path.of(initdb.orElseThrow()).toRealPath().resolveSibling("");
    }

    public static PostgresServer start(Scenario scenario) throws IOException {
        Path programs = programs(scenario);
        Path directory =
                Files.createTempDirectory("postgres"); // the user nobody may not reach the scenario's directory
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        scenario.closeAfterwards(() -> Scenario.delete(directory));
        PostgresServer server = new PostgresServer(new SdkTools(scenario), programs, directory);
        server.run("initdb", "--no-sync", "--no-locale", "-Upostgres", "-Atrust", "data");
        server.run("pg_ctl", "start", "-Ddata", "-llog", "-o", "-F -k '' -h" + server.host);
        scenario.closeAfterwards(() -> server.run("pg_ctl", "stop", "-Ddata", "-mimmediate"));
        return server;
    }

    public String url() {
        return "jdbc:postgresql://" + host + "/postgres?user=postgres";
    }

    /** Returns the rows of a query, with a bar between their columns. */
    public String query(String sql) {
        return run("psql", "-XAt", "-Upostgres", "-h" + host, "-c", sql).strip();
    }

    private String run(String program, String... arguments) {
        boolean isRoot = "root".equals(System.getProperty("user.name")); // whom the server refuses
        List<String> command = new ArrayList<>(isRoot ? List.of("runuser", "-u", "nobody", "--") : List.of());
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        return tools.run(new ProcessBuilder(command).directory(directory.toFile()));
    }
}

package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.unibus.testsupport.HangLimit;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Runs a copy of {@code dev/fetch-nats-server} with sources of its own: an apt configuration, a server of releases on the
 * loopback interface, and a folder at the front of the PATH. All are empty at first.
 */
final class BuildMachine implements AutoCloseable {
    private final Path directory;
    private final HttpServer releases;
    private final Map<String, String> environment = new HashMap<>();

    private BuildMachine(Path directory, HttpServer releases) {
        this.directory = directory;
        this.releases = releases;
    }

    static BuildMachine open(Path directory) throws IOException {
        for (String script : List.of("fetch-nats-server", "fetch-debian-package")) {
            writeProgram(directory.resolve(script), Files.readAllBytes(Path.of("..", "dev", script)));
        }
        Files.createDirectories(directory.resolve("etc/apt.conf.d"));
        Files.writeString(directory.resolve("apt.conf"), "Dir::Etc \"" + directory.resolve("etc") + "\";\n");
        BuildMachine machine = new BuildMachine(
                directory, HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));
        machine.releases.createContext("/", machine::serve);
        machine.releases.start();
        return machine;
    }

    @Override
    public void close() {
        releases.stop(0);
    }

    /** Answers as GitHub does: with a redirect to the file. */
    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            Path file = directory.resolve(path.substring(1));
            if (path.startsWith("/download/")) {
                exchange.getResponseHeaders().add("Location", path.replace("/download/", "/releases/"));
                exchange.sendResponseHeaders(302, -1);
            } else if (Files.exists(file)) {
                exchange.sendResponseHeaders(200, Files.size(file));
                Files.copy(file, exchange.getResponseBody());
            } else {
                exchange.sendResponseHeaders(404, -1);
            }
        }
    }

    void export(String variable, String value) {
        environment.put(variable, value);
    }

    /** Puts a shell script on the PATH, and returns its file. */
    Path install(String name, String script) throws IOException {
        return writeProgram(directory.resolve("bin").resolve(name), script(script));
    }

    /** Runs the script as the build does, and returns its output. */
    String fetch(int exitCode, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                directory.resolve("fetch-nats-server").toString(),
                "store=" + directory.resolve("store"),
                "stage=" + directory.resolve("stage"),
                "releases=http://127.0.0.1:" + releases.getAddress().getPort() + "/download"));
        command.addAll(List.of(arguments));
        return run(exitCode, command.toArray(String[]::new));
    }

    /** Returns the folder of what would go into the jar for a platform. */
    Path staged(String platform) {
        return directory.resolve("stage").resolve(platform);
    }

    private String run(int exitCode, String... command) throws Exception {
        Path log = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().clear(); // no proxy, mirror or nats-server of whoever runs the tests
        builder.environment().put("APT_CONFIG", directory.resolve("apt.conf").toString());
        builder.environment().put("PATH", directory.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS))
                    .as("the script ends")
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        String output = Files.readString(log);
        assertThat(process.exitValue()).as(output).isEqualTo(exitCode);
        return output;
    }

    void lock(String version, String content) throws Exception {
        Files.writeString(
                directory.resolve("nats-server.lock"),
                "# kept\namd64 %s %s\narm64 %s %s\n"
                        .formatted(version, digest("amd64", content), version, digest("arm64", content)));
    }

    /** Adds the archive of a release to the lock, and returns its line. */
    String lockRelease(Path archive) throws Exception {
        String line = archive.getFileName() + " " + sha256(Files.readAllBytes(archive)) + "\n";
        Files.writeString(directory.resolve("nats-server.lock"), line, StandardOpenOption.APPEND);
        return line;
    }

    /** Publishes the archive of a release and its sum, under the names that its makers use. Returns the archive. */
    Path publishRelease(String version, String platform, byte[] program) throws Exception {
        Assumptions.assumeTrue(isOnPath("curl") || isOnPath("wget"), "there is neither curl nor wget on this machine");
        String name = "nats-server-v" + version + "-" + platform;
        Path release = directory.resolve("releases/v" + version);
        writeProgram(release.resolve(name).resolve("nats-server"), program);
        Files.writeString(release.resolve(name).resolve("LICENSE"), "Apache License");
        Path archive = release.resolve(name + ".tar.gz");
        run(0, "tar", "-czf", archive.toString(), "-C", release.toString(), name);
        Files.writeString(
                release.resolve("SHA256SUMS"),
                "%s  %s.tar.gz.sbom.json\n%s  %s.tar.gz\n"
                        .formatted("0".repeat(64), name, sha256(Files.readAllBytes(archive)), name));
        return archive;
    }

    /** Makes a Debian archive that holds this package only, as Debian's suite does. */
    void publishPackage(String version, String content) throws Exception {
        for (String tool : List.of("apt-get", "dpkg-deb")) {
            Assumptions.assumeTrue(isOnPath(tool), "there is no " + tool + " on this machine");
        }
        Path archive = directory.resolve("debian");
        for (String architecture : List.of("amd64", "arm64")) {
            Path files = directory.resolve("package-" + architecture);
            Path program = files.resolve("usr/sbin/nats-server");
            Files.createDirectories(program.getParent());
            Files.write(program, program(architecture, content));
            assertThat(program.toFile().setExecutable(true)).isTrue();
            Path copyright = files.resolve("usr/share/doc/nats-server/copyright");
            Files.createDirectories(copyright.getParent());
            Files.writeString(copyright, "none");
            String control =
                    "Package: nats-server%nVersion: %s%nArchitecture: %s%nMaintainer: test%nDescription: test%n"
                            .formatted(version, architecture);
            Files.createDirectories(files.resolve("DEBIAN"));
            Files.writeString(files.resolve("DEBIAN/control"), control);
            Path deb = archive.resolve("nats-server_" + architecture + ".deb");
            Files.createDirectories(archive);
            run(0, "dpkg-deb", "--root-owner-group", "-Znone", "--build", files.toString(), deb.toString());
            Path index = archive.resolve("dists/forky/main/binary-" + architecture + "/Packages");
            Files.createDirectories(index.getParent());
            Files.writeString(
                    index,
                    control
                            + "Filename: %s%nSize: %d%nSHA256: %s%n"
                                    .formatted(deb.getFileName(), Files.size(deb), sha256(Files.readAllBytes(deb))));
        }
        Path sources = Files.createDirectories(directory.resolve("etc/sources.list.d"));
        Files.writeString(
                sources.resolve("debian.sources"),
                "Types: deb%nURIs: file:%s%nSuites: %s%nComponents: main%nTrusted: yes%n"
                        .formatted(archive, codename()));
    }

    private static String codename() throws IOException {
        return Files.readAllLines(Path.of("/etc/os-release")).stream()
                .filter(line -> line.startsWith("VERSION_CODENAME="))
                .map(line -> line.substring("VERSION_CODENAME=".length()))
                .findFirst()
                .orElse("");
    }

    private static boolean isOnPath(String tool) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, tool)));
    }

    private static Path writeProgram(Path file, byte[] content) throws IOException {
        Files.createDirectories(file.getParent());
        assertThat(Files.write(file, content).toFile().setExecutable(true)).isTrue();
        return file;
    }

    static byte[] script(String text) {
        return ("#!/bin/sh\n" + text + "\n").getBytes(StandardCharsets.UTF_8);
    }

    static String digest(String architecture, String content) throws Exception {
        return sha256(program(architecture, content));
    }

    static String sha256(byte[] bytes) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    }

    /** Returns bytes that begin as a program for Linux does. */
    static byte[] program(String architecture, String content) {
        String header = "7f454c460201" + "00".repeat(12) + (architecture.equals("amd64") ? "3e00" : "b700");
        return HexFormat.of().parseHex(header + HexFormat.of().formatHex(content.getBytes(StandardCharsets.UTF_8)));
    }
}

package io.unibus.embeddednats;

import static io.unibus.embeddednats.BuildMachine.program;
import static io.unibus.embeddednats.BuildMachine.script;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the script that fetches nats-server for the build, with sources of the test's own. */
final class FetchNatsServerIT {
    /**
     * An architecture other than that of this machine, so that the script does not run the program to ask its version.
     */
    private static final String ARCHITECTURE =
            NatsBinary.platform("linux", System.getProperty("os.arch", "")).endsWith("amd64") ? "arm64" : "amd64";

    private static final String PLATFORM = "linux-" + ARCHITECTURE;

    @TempDir
    private Path directory;

    private BuildMachine machine;

    @BeforeEach
    void openMachine() throws Exception {
        machine = BuildMachine.open(directory);
        machine.lock("2.15.1-1", "first");
    }

    @AfterEach
    void closeMachine() {
        machine.close();
    }

    @Test
    void takesTheLockedPackageWithoutAWord() throws Exception {
        machine.publishPackage("2.15.1-1", "first");
        machine.publishRelease("2.15.1", PLATFORM, program(ARCHITECTURE, "release"));
        assertThat(build())
                .isEqualTo("fetch-nats-server: linux-%s is 2.15.1-1, from Debian forky\n".formatted(ARCHITECTURE));
        assertThat(bundled()).contains(digest("first"));
        assertThat(build("offline=true")).as("what is kept needs no archive").isEmpty();
    }

    @Test
    void takesALaterPatchReleaseAndSaysSo() throws Exception {
        machine.publishPackage("2.15.2-1", "second");
        assertThat(build()).contains("2.15.2-1", "a later patch release than the locked 2.15.1-1");
        assertThat(bundled()).contains("version=2.15.2", digest("second"));
        assertThat(build("offline=true")).isEmpty();

        machine.lock("2.15.2-1", "second");
        assertThat(build("offline=true"))
                .as("the locked program is here already")
                .isEmpty();
    }

    @Test
    void takesNoVersionWhoseFilesTheNodeCannotCheck() throws Exception {
        becomeMac("arm64");
        for (String version : List.of("2.15.0", "2.15.12")) {
            machine.fetch(0, "binary=" + machine.install("own", answering(version)));
        }
        for (String version : List.of("2.14.9", "2.16.0", "2.150.1", "3.15.1")) {
            assertThat(machine.fetch(1, "binary=" + machine.install("own", answering(version))))
                    .contains("is version " + version, "only the files of 2.15.x", "What to do");
        }
    }

    @Test
    void replacesAnUntestedVersionThatAnEarlierBuildHasKept() throws Exception {
        machine.publishPackage("2.15.1-1", "first");
        build();
        Path kept = directory.resolve("store/" + PLATFORM + "/nats-server.properties");
        Files.writeString(kept, Files.readString(kept).replace("2.15.1", "2.16.0"));

        assertThat(build()).contains("is 2.15.1-1");
        assertThat(bundled()).contains("version=2.15.1");
    }

    @Test
    void takesAnythingElseOnlyWhenTold() throws Exception {
        for (String version : List.of("2.14.9-1", "2.15.0-1", "2.16.0-1", "3.15.2-1")) {
            machine.publishPackage(version, "other");
            assertThat(refusal()).contains(version, "names 2.15.1-1", "dev/fetch-nats-server --update");
        }
        machine.publishPackage("2.15.1-1", "other");
        assertThat(refusal()).contains("is not the program that", digest("other"));
    }

    @Test
    void writesTheNewestPackageIntoTheLockWhenTold() throws Exception {
        machine.publishPackage("2.16.0-1", "next");
        assertThat(machine.fetch(0, "--update")).contains("names nats-server 2.16.0-1 now");
        assertThat(directory.resolve("nats-server.lock"))
                .hasContent("# kept\namd64 2.16.0-1 %s\narm64 2.16.0-1 %s"
                        .formatted(BuildMachine.digest("amd64", "next"), BuildMachine.digest("arm64", "next")));
        assertThat(refusal()).contains("only the files of 2.15.x");
        assertThat(machine.fetch(0, "--update")).contains("newest package already");
    }

    @Test
    void fetchesAgainWhenTheLockHasMoved() throws Exception {
        machine.publishPackage("2.15.1-1", "first");
        build();
        machine.publishPackage("2.15.2-1", "second");
        assertThat(build()).as("the archive alone changes nothing").isEmpty();
        machine.lock("2.15.2-1", "second");
        build();
        assertThat(bundled()).contains(digest("second"));
    }

    @Test
    void takesTheReleaseWhereAptHasNoDebianSource() throws Exception {
        machine.publishRelease("2.15.1", PLATFORM, program(ARCHITECTURE, "release"));
        assertThat(build()).contains("passing over the source \"debian\"", "from the makers' nats-server-v2.15.1-");
        assertThat(bundled()).contains("version=2.15.1", digest("release"));
        assertThat(machine.staged(PLATFORM).resolve("nats-server.copyright")).hasContent("Apache License");
        assertThat(build("offline=true")).as("what is kept needs no download").isEmpty();
    }

    @Test
    void takesTheReleaseOfTheLockedVersionWhenDebianHasMovedOn() throws Exception {
        machine.publishPackage("2.16.0-1", "next");
        machine.publishRelease("2.15.1", PLATFORM, program(ARCHITECTURE, "release"));
        assertThat(build()).contains("forky has 2.16.0-1");
        assertThat(bundled()).contains("version=2.15.1", digest("release"));
    }

    @Test
    void takesTheReleaseWhenDebiansProgramDoesNotRunHere() throws Exception {
        machine.publishPackage("2.15.1-1", "first"); // which only begins as a program does
        String own = NatsBinary.platform("linux", System.getProperty("os.arch", ""));
        byte[] server = Files.readAllBytes(
                NatsBinary.bundled().installInto(directory.resolve("real")).executable());
        machine.publishRelease("2.15.1", own, server);
        assertThat(machine.fetch(0))
                .contains("source \"debian\": the program from Debian forky does not answer", "from the makers'");
        assertThat(bundled(own)).contains(BuildMachine.sha256(server));
    }

    @Test
    void namedProgramThatDoesNotRunEndsTheBuild() throws Exception {
        becomeMac("arm64");
        machine.publishRelease("2.15.1", "darwin-arm64", script(answering("2.15.1")));
        Path broken = machine.install("own", "echo a library is missing >&2; exit 1");
        assertThat(machine.fetch(1, "binary=" + broken)).contains("does not answer", "a library is missing");
    }

    @Test
    void takesOnlyTheLockedArchiveWhateverSumIsPublished() throws Exception {
        machine.lockRelease(machine.publishRelease("2.15.1", PLATFORM, program(ARCHITECTURE, "release")));
        Path archive = machine.publishRelease("2.15.1", PLATFORM, program(ARCHITECTURE, "replaced"));
        assertThat(refusal()).contains(archive.getFileName() + " is not the archive that");

        machine.lock("2.15.1-1", "first");
        machine.lockRelease(archive);
        build();
        assertThat(bundled()).contains(digest("replaced"));
    }

    @Test
    void updateKeepsOnlyTheArchivesOfTheLockedVersion() throws Exception {
        String line = machine.lockRelease(machine.publishRelease("2.15.1", PLATFORM, program(ARCHITECTURE, "release")));
        machine.publishPackage("2.15.1-2", "rebuilt");
        assertThat(machine.fetch(0, "--update")).doesNotContain("add the archives");
        assertThat(directory.resolve("nats-server.lock")).content().endsWith(line);

        machine.publishPackage("2.15.2-1", "second");
        assertThat(machine.fetch(0, "--update")).contains("add the archives of v2.15.2");
        assertThat(directory.resolve("nats-server.lock")).content().doesNotContain(line);
    }

    @Test
    void refusesADamagedDownloadAndTakesNothingInstead() throws Exception {
        becomeMac("arm64");
        machine.install("nats-server", answering("2.15.3"));
        Path archive = machine.publishRelease("2.15.1", "darwin-arm64", script(answering("2.15.1")));
        Files.write(archive, new byte[1], StandardOpenOption.APPEND);
        assertThat(machine.fetch(1)).contains("nats-server-v2.15.1-darwin-arm64.tar.gz is damaged");
        assertThat(directory.resolve("store")).isEmptyDirectory();
    }

    @Test
    void refusesAnArchiveThatHasNoPublishedSum() throws Exception {
        Path archive = machine.publishRelease("2.15.1", PLATFORM, program(ARCHITECTURE, "release"));
        Files.writeString(archive.resolveSibling("SHA256SUMS"), "<html>Please log in</html>");
        assertThat(refusal()).contains("SHA256SUMS names none");
    }

    @Test
    void macTakesItsReleaseBeforeTheProgramOnThePath() throws Exception {
        becomeMac("x86_64");
        machine.install("nats-server", answering("2.15.3"));
        machine.publishRelease("2.15.1", "darwin-amd64", script(answering("2.15.1")));
        machine.fetch(0);
        assertThat(bundled(NatsBinary.platform("Mac OS X", "x86_64"))).contains("version=2.15.1");
    }

    @Test
    void takesTheProgramOnThePathAfterTheReleaseAndOnlyOfATestedVersion() throws Exception {
        becomeMac("arm64");
        machine.install("nats-server", answering("2.9.25"));
        assertThat(machine.fetch(1))
                .contains("passing over the source \"path\"", "is version 2.9.25", "NATS_SERVER_BINARY");
        machine.install("nats-server", answering("2.16.0"));
        assertThat(machine.fetch(1)).contains("passing over the source \"path\"", "is version 2.16.0");

        Path installed = machine.install("nats-server", answering("2.15.3"));
        assertThat(machine.fetch(0)).contains("passing over the source \"release\"", "from " + installed);
        assertThat(bundled(NatsBinary.platform("Mac OS X", "aarch64"))).contains("version=2.15.3");
    }

    @Test
    void namedProgramComesFirstAndThePropertyBeforeTheVariable() throws Exception {
        becomeMac("arm64");
        machine.publishRelease("2.15.1", "darwin-arm64", script(answering("2.15.1")));
        machine.export(
                "NATS_SERVER_BINARY",
                machine.install("one", answering("2.15.4")).toString());
        machine.fetch(0, "binary=");
        assertThat(bundled("darwin-arm64")).contains("version=2.15.4");
        machine.fetch(0, "binary=" + machine.install("another one", answering("2.15.5")));
        assertThat(bundled("darwin-arm64")).contains("version=2.15.5");
    }

    @Test
    void offlineBuildDownloadsNothingAndNamesEachSource() throws Exception {
        machine.publishRelease("2.15.1", PLATFORM, program(ARCHITECTURE, "release"));
        assertThat(machine.fetch(1, "architectures=" + ARCHITECTURE, "offline=true"))
                .contains(
                        "\"debian\": Maven runs offline", "\"release\": Maven runs offline", "\"path\"", "What to do");
    }

    private void becomeMac(String processor) throws IOException {
        machine.install("uname", "if [ \"$1\" = -s ]; then echo Darwin; else echo " + processor + "; fi");
    }

    private static String answering(String version) {
        return "echo nats-server: v" + version;
    }

    private String build(String... arguments) throws Exception {
        return machine.fetch(
                0,
                Stream.concat(Stream.of("architectures=" + ARCHITECTURE), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private String refusal() throws Exception {
        return machine.fetch(1, "architectures=" + ARCHITECTURE);
    }

    private String bundled() throws IOException {
        return bundled(PLATFORM);
    }

    private String bundled(String platform) throws IOException {
        return Files.readString(machine.staged(platform).resolve("nats-server.properties"));
    }

    private static String digest(String content) throws Exception {
        return BuildMachine.digest(ARCHITECTURE, content);
    }
}

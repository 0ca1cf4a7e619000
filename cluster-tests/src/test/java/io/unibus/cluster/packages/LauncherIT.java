package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Unibus;
import io.unibus.testsupport.ExecutableScripts;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what {@code bin/unibus} passes to Java, for which a script stands in that prints its arguments, and the jar
 * that it runs.
 */
final class LauncherIT {
    private static final int MAJOR_VERSION_OFFSET = 6;
    private static final int JAVA_6 = 50;

    @TempDir
    private Path directory;

    private Path jar;

    @BeforeEach
    void makeJarWithClassData() throws IOException {
        Path java = directory.resolve("jdk/bin/java");
        Files.createDirectories(java.getParent());
        ExecutableScripts.write(java, "#!/bin/sh\necho \"$LC_ALL $@\"\n");
        Path lib = Files.createDirectory(directory.resolve("lib"));
        jar = Files.createFile(lib.resolve("unibus.jar"));
        Path archive = Files.writeString(
                lib.resolve("unibus-" + checksumOfPath(java) + "-" + checksumOfPath(jar) + ".jsa"), "class data");
        Files.setPosixFilePermissions(archive, PosixFilePermissions.fromString("rw-r--r--"));
        setMode("rwxr-xr-x");
    }

    @Test
    void classDataBesideOnesOwnJarIsOnlyUsedWhereNobodyElseCouldPutIt() throws IOException {
        assertThat(launch(jar)).contains("-XX:SharedArchiveFile=", "-jar " + jar + " version");
        for (String open : new String[] {"rwxrwxr-x", "rwxr-xrwx"}) {
            setMode(open);
            assertThat(launch(jar)).contains("-jar " + jar + " version").doesNotContain("SharedArchiveFile");
        }
    }

    @Test
    void aBundleUsesItsOwnJavaAndOnlyTheCacheOfItsJar() throws IOException {
        Files.move(directory.resolve("jdk"), directory.resolve("runtime"));
        Path launcher = Files.createDirectory(directory.resolve("bin")).resolve("unibus");
        Files.copy(Unibus.root().resolve("bin/unibus"), launcher);
        String sum = output("cksum", jar.toString()).split(" ", -1)[0];
        Path cache = Files.writeString(jar.resolveSibling("unibus-" + sum + ".aot"), "cache");
        String[] command = {"env", "UNIBUS_JAR=", "sh", launcher.toString(), "version"};

        assertThat(output(command)).contains("-XX:AOTCache=" + cache, "-XX:TrimNativeHeapInterval=");
        assertThat(Files.getLastModifiedTime(jar)).hasToString("2020-01-01T00:00:00Z");

        Files.writeString(jar, "another build");
        assertThat(output(command)).contains("-jar " + jar).doesNotContain("AOTCache");
    }

    @Test
    void everyGatewaySharesItsClassDataAndEveryClientOfAQueueHasALargerHeap() throws IOException {
        String sharing = "-XX:ArchiveRelocationMode=0";

        assertThat(optionsFor("gateway --stdio")).contains(sharing).containsSubsequence("-Xmx256m", "-Xmx1g");
        assertThat(optionsFor("serve room name -- gateway --socket s"))
                .contains("-Xmx1g")
                .doesNotContain(sharing);
        assertThat(optionsFor("node")).doesNotContain("-Xmx1g");
    }

    @Test
    void transferBeginsWithinASmallHeapOfTheUser() throws IOException {
        assertThat(optionsFor("file get")).contains("-Xms48m");
        assertThat(optionsFor("file get", "-Xmx32m")).doesNotContain("-Xms48m");
    }

    private String optionsFor(String words, String... userOptions) throws IOException {
        return output(
                "env",
                "JAVA_HOME=" + directory.resolve("jdk"),
                "UNIBUS_JAR=" + jar,
                "UNIBUS_JAVA_OPTS=" + String.join(" ", userOptions),
                "sh",
                "-c",
                "\"$0\" " + words,
                Unibus.root().resolve("bin/unibus").toString());
    }

    private String checksumOfPath(Path file) throws IOException {
        return output("sh", "-c", "readlink -f \"$0\" | cksum | cut -d ' ' -f 1", file.toString())
                .strip();
    }

    @Test
    void classDataOfAJarThatWasMovedCountsAsMissing() throws IOException {
        Path moved =
                Files.move(directory.resolve("lib"), directory.resolve("moved")).resolve("unibus.jar");

        assertThat(launch(moved)).contains("-jar " + moved).doesNotContain("SharedArchiveFile");
    }

    @Test
    void jarThatJavaCannotRunForItsPathIsNamed() throws IOException {
        Path odd =
                Files.copy(jar, Files.createDirectory(directory.resolve("a:b")).resolve("unibus.jar"));
        assertThat(launch(odd))
                .isEqualTo("unibus: Java cannot run a jar whose path contains a colon: move " + odd + " elsewhere\n");
    }

    @Test
    void noClassOfTheJarIsTooOldForClassData() throws IOException {
        List<String> tooOld = new ArrayList<>();
        int classes = 0;
        try (JarFile packaged = new JarFile(Unibus.jar().toFile())) {
            for (JarEntry entry : Collections.list(packaged.entries())) {
                if (entry.getName().endsWith(".class")) {
                    classes++;
                    try (DataInputStream content = new DataInputStream(packaged.getInputStream(entry))) {
                        content.skipNBytes(MAJOR_VERSION_OFFSET);
                        if (content.readUnsignedShort() < JAVA_6) {
                            tooOld.add(entry.getName());
                        }
                    }
                }
            }
        }
        assertThat(classes).isGreaterThan(1_000);
        assertThat(tooOld).isEmpty();
    }

    /** Copying can give any file of an unpacked archive the latest time. */
    @Test
    void copyOfAnInstallationIsNotTakenForAChangedSourceTree() throws IOException {
        Path launcher = Files.createDirectory(directory.resolve("bin")).resolve("unibus");
        Files.copy(Unibus.root().resolve("bin/unibus"), launcher);
        Path page = Files.createDirectory(directory.resolve("docs")).resolve("openapi.yaml");
        Files.createFile(page);
        Files.setLastModifiedTime(page, FileTime.from(Instant.now().plusSeconds(60)));

        assertThat(output("env", "JAVA_HOME=" + directory.resolve("jdk"), launcher.toString(), "version"))
                .contains("-jar " + jar + " version")
                .doesNotContain("mvn");
    }

    @Test
    void classDataOfTheFirstBuildIsThatOfLaterCommands() throws IOException {
        String[] command = inCloneWhereMavenDoes(": >\"$CLONE/node/target/unibus.jar\"");
        Path target = directory.resolve("clone/node/target");

        assertThat(output(command)).contains("unibus: building");
        String afterFirst = output("ls", target.toString());
        assertThat(output(command)).doesNotContain("unibus: building");

        assertThat(afterFirst).contains(".jsa").isEqualTo(output("ls", target.toString()));
    }

    @Test
    void demoLeavesClassDataToTheNextOtherCommand() throws IOException {
        String[] version = inCloneWhereMavenDoes(": >\"$CLONE/node/target/unibus.jar\"");
        String[] demo = version.clone();
        demo[demo.length - 1] = "demo";
        Path target = directory.resolve("clone/node/target");

        assertThat(output(demo)).contains("unibus: building", "unibus.jar demo");
        assertThat(output(demo)).doesNotContain("unibus: ");
        assertThat(target).isDirectoryNotContaining("glob:**.jsa");

        assertThat(output(version)).contains("to make later starts faster").doesNotContain("unibus: building");
        assertThat(target).isDirectoryContaining("glob:**.jsa");
    }

    @Test
    void buildShowsItsStepsAndKeepsTheRestInALog() throws IOException {
        String[] command = inCloneWhereMavenDoes("""
                echo '[INFO] Building unibus protocol 0.2.0          [2/7]'
                echo '[INFO] Copying 1 resource'
                echo 'fetch-nats-server: WARNING: unchecked'
                echo '[ERROR] no space left'
                exit 1""");
        Path log = directory.resolve("clone/node/target/build.log");

        assertThat(output(command))
                .contains("unibus: [2/7] protocol\n", "[ERROR] no space left", "the build failed", log.toString())
                .contains("WARNING: unchecked")
                .doesNotContain("Copying", "-jar");
        assertThat(log).content().contains("Copying 1 resource");
    }

    @Test
    void otherNatsServerIsPassedToANewBuild() throws IOException {
        String[] command = inCloneWhereMavenDoes("""
                cd "$CLONE" && mkdir -p embedded-nats/.nats-server/any
                cp "$NATS_SERVER_BINARY" embedded-nats/.nats-server/any/nats-server && echo >node/target/unibus.jar""", "NATS_SERVER_BINARY=own-server");

        Files.writeString(directory.resolve("own-server"), "one");
        assertThat(output(command)).contains("unibus: building", "-jar");
        assertThat(output(command)).doesNotContain("unibus: building");
        Files.writeString(directory.resolve("own-server"), "another");
        assertThat(output(command)).contains("unibus: building", "-jar");
    }

    /** Returns the command that runs the launcher of an empty source tree, from the directory above it. */
    private String[] inCloneWhereMavenDoes(String script, String... variables) throws IOException {
        Path clone = directory.resolve("clone");
        Path launcher = Files.createDirectories(clone.resolve("bin")).resolve("unibus");
        Files.copy(Unibus.root().resolve("bin/unibus"), launcher);
        Path tools = directory.resolve("jdk/bin");
        ExecutableScripts.write(tools.resolve("mvn"), "#!/bin/sh\n" + script + "\n");
        List<String> command = new ArrayList<>(List.of("env", "-i", "-C", directory.toString(), "CLONE=" + clone));
        command.add("PATH=" + tools + ":" + System.getenv("PATH"));
        command.addAll(List.of(variables));
        command.addAll(List.of(launcher.toString(), "version"));
        return command.toArray(String[]::new);
    }

    @Test
    void localeThatIsNotInstalledIsReplacedByOneWithAllCharacters() throws IOException {
        assertThat(output(
                        "env",
                        "LC_ALL=xx_XX.UTF-8",
                        "JAVA_HOME=" + directory.resolve("jdk"),
                        "UNIBUS_JAR=" + jar,
                        Unibus.root().resolve("bin/unibus").toString(),
                        "version"))
                .contains("C.UTF-8 ", " -Dunibus.user.LC_ALL=xx_XX.UTF-8 ");
    }

    @Test
    void onlyItsOwnerMayWriteClassDataWhateverTheUmask() throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "umask 000 && exec \"$@\"", "sh"));
        command.addAll(List.of(inCloneWhereMavenDoes(": >\"$CLONE/node/target/unibus.jar\"")));

        assertThat(output(command.toArray(String[]::new))).contains("-jar");

        assertThat(output("ls", "-l", directory.resolve("clone/node/target").toString()))
                .containsPattern("-rw-r--r--.*\\.jsa");
    }

    @Test
    void warningsOfJavaGoToStandardError() throws IOException {
        String options = "UNIBUS_JAVA_OPTS=-Xlog:gc+jni+cds=off"; // Java warns that nothing has these tags

        assertThat(versionWith(options, ">/dev/null")).contains("[warning]");
        assertThat(versionWith(options, "2>/dev/null")).startsWith("unibus ").doesNotContain("[warning]");
    }

    @Test
    void collectorOfTheUserReplacesThatOfTheLauncher() throws IOException {
        assertThat(versionWith("JAVA_TOOL_OPTIONS=-XX:+UseG1GC", "2>/dev/null")).startsWith("unibus ");
    }

    @Test
    void closedInputBecomesAnEmptyOne() throws IOException {
        ExecutableScripts.write(directory.resolve("jdk/bin/java"), "#!/bin/sh\ncat && echo empty\n");

        assertThat(versionWith("JAVA_HOME=" + directory.resolve("jdk"), "<&-")).isEqualTo("empty\n");
    }

    private static String versionWith(String variable, String redirect) throws IOException {
        return output(
                "env",
                variable,
                "UNIBUS_JAR=" + Unibus.jar(),
                "sh",
                "-c",
                "\"$0\" version " + redirect,
                Unibus.root().resolve("bin/unibus").toString());
    }

    private void setMode(String mode) throws IOException {
        Files.setPosixFilePermissions(jar.resolveSibling(""), PosixFilePermissions.fromString(mode));
    }

    private String launch(Path of) throws IOException {
        return output(
                "env",
                "JAVA_HOME=" + directory.resolve("jdk"),
                "UNIBUS_JAR=" + of,
                Unibus.root().resolve("bin/unibus").toString(),
                "version");
    }

    private static String output(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}

package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.BuiltPackages;
import io.unibus.cluster.Command;
import io.unibus.cluster.MarkdownPage;
import io.unibus.cluster.Unibus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the tarball and the Debian package are of use without the source tree. */
final class PackagesIT {
    @Test
    void theTarballHasTheWholeManual(@TempDir Path directory) throws IOException {
        unpackTarball(directory);

        assertManualIsWhole(directory);
        String readme = Files.readString(directory.resolve("README.md"));
        assertThat(readme).doesNotContain("mvn ", "/target/", "pip install ./");
        assertThat(Pattern.compile("\\b(bin|lib|client)/[\\w./-]+")
                        .matcher(readme)
                        .results())
                .as("the files that the commands of the README use")
                .isNotEmpty()
                .allSatisfy(path -> assertThat(directory.resolve(path.group())).exists());
    }

    @Test
    void theDebianPackageHasTheWholeManual(@TempDir Path directory) throws IOException {
        String problem = Command.problemOf(List.of("dpkg-deb", "--version"));
        Assumptions.assumeTrue(problem.isEmpty(), "this machine unpacks no Debian packages: " + problem);

        Command.run(
                List.of("dpkg-deb", "--extract", BuiltPackages.debianPackage().toString(), directory.toString()));

        Path manual = directory.resolve("usr/share/doc/unibus");
        assertManualIsWhole(manual);
        assertThat(manual.resolve("lib")).doesNotExist();
    }

    @Test
    void theCommandIsInstalledBelowAPrefix(@TempDir Path directory) throws IOException {
        unpackTarball(directory);
        Path prefix = directory.resolve("my prefix");
        List<String> install = List.of(directory.resolve("install.sh").toString(), "--prefix", prefix.toString());

        Command.run(install);
        Command.run(install); // an upgrade

        assertThat(prefix.resolve("bin/unibus").toRealPath())
                .isEqualTo(prefix.toRealPath().resolve("lib/unibus/bin/unibus"))
                .isExecutable();
        assertThat(Files.mismatch(prefix.resolve("lib/unibus/lib/unibus.jar"), Unibus.jar()))
                .isEqualTo(-1);
        assertThat(prefix.resolve("share/man/man1/unibus-node.1.gz")).exists();
        assertThat(Command.problemOf(install.subList(0, 2))).contains("usage: ", "exit code 2");
    }

    private static void unpackTarball(Path directory) throws IOException {
        String tarball = BuiltPackages.tarball().toString();
        Command.run(List.of("tar", "-xzf", tarball, "--strip-components=1", "-C", directory.toString()));
    }

    private static void assertManualIsWhole(Path top) throws IOException {
        assertThat(List.of(
                        "README.md",
                        "docs/internals/adr/README.md",
                        "gateway/PROTOCOL.md",
                        "client/examples/RoomHost.java",
                        "sdk/python/examples/ask.py",
                        "sdk/typescript/examples/answer.ts"))
                .allSatisfy(file -> assertThat(top.resolve(file)).isRegularFile());
        assertThat(MarkdownPage.deadLinksBelow(top))
                .as("links to files that packaging/src/assembly/tarball.xml leaves out")
                .isEmpty();
    }
}

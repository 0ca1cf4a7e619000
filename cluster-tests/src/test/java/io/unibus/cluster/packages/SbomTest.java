package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the script that adds to the SBOM what Maven does not know. */
final class SbomTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void listsNatsServerAndTheJavaOfEachBundle(@TempDir Path directory) throws IOException {
        SdkTools tools = new SdkTools(scenario);
        tools.assumePython();
        Path maven = Files.writeString(directory.resolve("bom.json"), """
                {"metadata": {"component": {"bom-ref": "node"}}, "components": [],
                 "dependencies": [{"ref": "node", "dependsOn": []}]}
                """);
        Path version = Files.writeString(directory.resolve("version.json"), """
                {"bundled": [{"nats_server": "2.15.1", "sha256": "ab"}]}
                """);
        Path windows = Files.createDirectory(directory.resolve("windows"));
        Files.write(
                windows.resolve("release"),
                List.of(
                        "IMPLEMENTOR=\"A Vendor\"\r",
                        "JAVA_RUNTIME_VERSION=\"99.0.3+9-LTS\"\r",
                        "JAVA_VERSION=\"99.0.3\"\r",
                        "OS_ARCH=\"aarch64\"\r",
                        "OS_NAME=\"Windows\"\r"));
        Path script = Unibus.root().resolve("packaging/src/sbom/add_programs.py");

        String sbom = tools.run(new ProcessBuilder(
                        "python3",
                        script.toString(),
                        maven.toString(),
                        System.getProperty("java.home"),
                        windows.toString())
                .redirectInput(version.toFile()));

        assertThat(sbom)
                .contains("nats-server/v2@v2.15.1", "pkg:generic/openjdk@" + System.getProperty("java.version"))
                .contains("\"A Vendor\"", "\"99.0.3+9-LTS\"", "oracle:openjdk:99.0.3:")
                .containsSubsequence("dependsOn", "nats-server-ab", "openjdk-", "openjdk-windows-aarch64");
    }
}

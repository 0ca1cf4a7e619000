package io.unibus.cluster.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.cluster.GuideShell;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the Java guide in a project that has its own Bouncy Castle, and is shaded into one jar. */
@Tag("alone") // it shares its Maven repository with SpringExampleIT
final class ShadedClientIT {
    private static final String POM = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>example</groupId><artifactId>signer</artifactId><version>1</version>
              <properties><maven.compiler.source>17</maven.compiler.source><maven.compiler.target>17</maven.compiler.target></properties>
              <dependencies>
                %s
                <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>1.87</version></dependency>
              </dependencies>
              <build><plugins>%s</plugins></build>
            </project>
            """;

    private static final String PROGRAM = """
            public class Signer {
                public static void main(String[] args) throws Exception {
                    new org.bouncycastle.operator.jcajce.JcaContentSignerBuilder("SHA256withECDSA")
                            .build(java.security.KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate());
                    try (var bus = io.unibus.client.UnibusClient.connect(java.net.URI.create(args[0]), java.nio.file.Path.of(args[1]))) {
                        var room = bus.createRoom();
                        room.serve("echo", call -> call.reply(call.text()));
                        System.out.println(room.request(io.unibus.client.call.CallRequest.to("echo").text("sealed").waitForWorker(true)).text());
                    }
                }
            }
            """;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void programSignsWithItsOwnVersionAndUsesAnEncryptedRoom(@TempDir Path sources, @TempDir Path project)
            throws IOException {
        SdkTools tools = new SdkTools(scenario);
        Files.writeString(
                project.resolve("pom.xml"),
                POM.formatted(
                        GuideShell.block("java.md", "xml", "<exclusion>"),
                        GuideShell.block("java.md", "xml", "maven-shade-plugin")));
        Files.writeString(
                Files.createDirectories(project.resolve("src/main/java")).resolve("Signer.java"), PROGRAM);
        InstalledLibrary.from(sources, tools).maven(project, "package");
        Path seed = scenario.directory("signer.seed");
        Identity.create(seed);
        String url = scenario.aNode().start().awaitReady().http().toString();
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();

        assertThat(tools.run(project, java, "-cp", "target/signer-1.jar", "Signer", url, seed.toString()))
                .contains("sealed");
    }
}

package io.unibus.cluster.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Command;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a node in a container as orchestrators make them: with a user without a name, a {@code /tmp} from which nothing
 * can be loaded, no locale, the variables of a Service, and a volume that is opened to a group before each start.
 */
final class HardenedHostIT {
    private static final String USER = "12345";

    /** The variables that Kubernetes sets for a Service named unibus. */
    private static final Map<String, String> SERVICE = Map.of(
            "UNIBUS_SERVICE_HOST", "10.0.0.7",
            "UNIBUS_SERVICE_PORT", "8420",
            "UNIBUS_PORT", "tcp://10.0.0.7:8420",
            "UNIBUS_PORT_8420_TCP_ADDR", "10.0.0.7");

    /**
     * A script that puts this build and a directory of the test under paths that any user may enter, and then runs
     * {@code bin/unibus} as another user. Arguments: the build, the directory, the mount options of {@code /tmp}, and
     * those of unibus.
     */
    private static final String CONTAINER = """
            mount -t tmpfs -o mode=1777 none /mnt
            mkdir /mnt/volume
            install -D -m 755 "$1/bin/unibus" /mnt/unibus/bin/unibus
            install -D -m 644 "$1/node/target/unibus.jar" /mnt/unibus/node/target/unibus.jar
            mount --bind "$2" /mnt/volume
            mount -t tmpfs -o "$3" none /tmp
            shift 3
            exec setpriv --reuid=%s --regid=%s --clear-groups -- /mnt/unibus/bin/unibus "$@"
            """.formatted(USER, USER);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @ParameterizedTest
    @ValueSource(strings = {"noexec,mode=1777", "ro"})
    void aNodeStartsAgainAndAgain(String optionsOfTmp) throws IOException {
        Path volume = Files.createDirectories(scenario.directory("volume"));
        Command.run(List.of("chown", USER, volume.toString()));
        for (int start = 1; start <= 2; start++) {
            Unibus.Result node = run(volume, optionsOfTmp, "node", "--stop-when-ready");
            assertThat(node.exitCode()).as(node.errors()).isZero();
            assertThat(node.output()).startsWith("node ready");
            assertThat(node.errors()).containsOnlyOnce("UNIBUS_SERVICE_HOST").doesNotContain("WARN", "ERROR");
            Command.run(List.of("chmod", "-R", "g+rwX", volume.toString()));
            Command.run(List.of("chmod", "g+s", volume.resolve("data").toString()));
        }
        Unibus.Result made = run(volume, optionsOfTmp, "identity", "new", "/mnt/volume/alice.seed");
        assertThat(made.exitCode()).as(made.errors()).isZero();
    }

    @Test
    void aDirectoryOfRootIsNotTakenForOnesOwn() throws IOException {
        Path volume = Files.createDirectories(scenario.directory("volume"));
        Files.createDirectory(volume.resolve("data"));
        Unibus.Result node = run(volume, "mode=1777", "node", "--stop-when-ready");
        assertThat(node.exitCode()).isEqualTo(78);
        assertThat(node.errors()).contains("it belongs to root");
    }

    private Unibus.Result run(Path volume, String optionsOfTmp, String... words) {
        String problem = Command.problemOf(List.of("unshare", "--mount", "true"));
        Assumptions.assumeTrue(problem.isEmpty(), "this user cannot make a mount namespace: " + problem);
        ProcessBuilder builder = scenario.unibus().builder(List.of(words));
        builder.environment().putAll(SERVICE);
        builder.environment().put("UNIBUS_JAR", "/mnt/unibus/node/target/unibus.jar");
        builder.environment().put("UNIBUS_DATA_DIR", "/mnt/volume/data");
        builder.environment().put("UNIBUS_HTTP", "127.0.0.1:0");
        builder.environment().put("UNIBUS_NATS", "127.0.0.1:0");
        builder.environment().put("LC_ALL", "C");
        List<String> container = List.of(
                "unshare",
                "--mount",
                "sh",
                "-ec",
                CONTAINER,
                "sh",
                Unibus.root().toString(),
                volume.toString(),
                optionsOfTmp);
        builder.command().remove(0);
        builder.command().addAll(0, container);
        return scenario.unibus().run(builder, HangLimit.DURATION);
    }
}

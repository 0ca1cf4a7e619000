package io.unibus.node.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.client.HostUser;
import io.unibus.client.SecretFile;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.BusAuth;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InitCommandTest {
    private static final String HOSTS = "127.0.9.1,127.0.9.2,127.0.9.3";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void hostsOfAClusterShareTheirSecret() throws IOException {
        Path first = directory.resolve("first");
        Path second = directory.resolve("second");
        CommandRun written = init("--host 127.0.9.1 --cluster " + HOSTS, first);
        assertThat(written.exitCode()).as(written.err()).isZero();
        assertThat(written.out())
                .contains("On 127.0.9.2:", "unibus init --host 127.0.9.3 --cluster " + HOSTS)
                .containsAnyOf("mkdir -p " + first, "systemctl enable"); // the latter where the service is installed

        CommandRun refused = init("--host 127.0.9.2 --cluster " + HOSTS, second);
        assertThat(refused.exitCode()).isEqualTo(78);
        assertThat(refused.err()).contains("scp root@127.0.9.1:");
        assertThat(second.resolve("node.properties")).doesNotExist();

        Files.copy(first.resolve("cluster.key"), second.resolve("cluster.key"));
        assertThat(init("--host 127.0.9.2 --cluster " + HOSTS, second).exitCode())
                .isZero();
        NodeConfig config = load(second);
        assertThat(config.busAuth()).isEqualTo(BusAuth.ENFORCE);
        assertThat(config.tls().isOn()).isTrue();
        assertThat(config.userLimits().rooms()).hasValue(10_000);
        assertThat(config.userLimits().historyBytes()).hasValue(4L << 30);
        assertThat(config.userLimits().changes()).hasValue(6_000);
        assertThat(config.cluster().orElseThrow().others()).hasSize(2);
        assertThat(config.clusterKey()).isEqualTo(second.resolve("cluster.key"));
    }

    @Test
    void hostThatReplacesTheFirstOfARunningClusterNeedsItsSecret() throws IOException {
        try (ServerSocket node = new ServerSocket(6222, 1, InetAddress.getByName("127.0.9.2"))) {
            CommandRun refused = init("--host 127.0.9.1 --cluster " + HOSTS, directory);
            assertThat(node.isBound()).isTrue();
            assertThat(refused.exitCode()).isEqualTo(78);
            assertThat(refused.err()).contains("a node runs on 127.0.9.2 already", "scp root@127.0.9.2:");
            assertThat(directory.resolve("cluster.key")).doesNotExist();
        }
    }

    @Test
    void firstHostWithACopiedSecretIsOnlyToldToStart() throws IOException {
        init("--host 127.0.9.1 --cluster " + HOSTS, directory);
        Files.delete(directory.resolve("node.properties"));

        assertThat(init("--host 127.0.9.1 --cluster " + HOSTS, directory).out())
                .contains("Start this node")
                .doesNotContain("On 127.0.9.2", "first admin");
    }

    /** The service runs as a user of its own, while root sets up the host. */
    @Test
    void rootAndTheServiceMayReadTheSecret() throws IOException {
        assumeTrue(HostUser.id() == 0, "only root can give the service a file");
        Path key = directory.resolve("cluster.key");
        ClusterKey.createNew(key, new SecureRandom());
        InitCommand.shareWithService(
                key, Files.readAttributes(key, PosixFileAttributes.class).group());
        assertThat(SecretFile.isPrivate(key, 995)).isTrue();
        ClusterKey.loadExisting(key);
    }

    @Test
    void hostAloneNeedsNoSecretOfItsOwn() {
        CommandRun written = init("--host fd00::1", directory);
        assertThat(written.exitCode()).isZero();
        assertThat(written.out())
                .contains("invite the first admin;")
                .endsWith("unibus invite --name admin --admin" + System.lineSeparator())
                .doesNotContain("any one host");
        assertThat(load(directory).http()).hasToString("[fd00::1]:8420");
        assertThat(load(directory).cluster()).isEmpty();
        assertThat(directory.resolve("cluster.key")).doesNotExist();
    }

    @Test
    void settingsAreNeverWrittenOver() throws IOException {
        Path file = Files.writeString(directory.resolve("node.properties"), "# a comment\n\n");
        assertThat(init("--host 127.0.9.1", directory).exitCode()).isZero();
        List<String> settings = Files.readAllLines(file);
        CommandRun again = init("--host 127.0.9.9", directory);
        assertThat(again.exitCode()).isEqualTo(78);
        assertThat(again.err()).contains("move it away");
        assertThat(Files.readAllLines(file)).isEqualTo(settings);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--host 127.0.9.1:8420",
                "--host 127.0.9.1 --cluster 127.0.9.1,127.0.9.2",
                "--host 127.0.9.1 --cluster 127.0.9.1,127.0.9.2,127.0.9.2",
                "--host 127.0.9.9 --cluster " + HOSTS,
                "--cluster " + HOSTS
            })
    void hostsThatMakeNoClusterAreRefused(String options) {
        assertThat(init(options, directory).exitCode()).isEqualTo(2);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void nameThatOnlyThisHostKnowsAsItselfIsRefused() throws IOException {
        InetAddress own = InetAddress.getByAddress(new byte[] {127, 0, 1, 1});
        InetAddress network = InetAddress.getByAddress(new byte[] {10, 0, 0, 1});
        assertThatThrownBy(() -> InitCommand.requireReachable("bus1", List.of(own)))
                .hasMessageContaining("bus1 resolves to 127.0.1.1");
        InitCommand.requireReachable("bus1", List.of(own, network));
        InitCommand.requireReachable("127.0.1.1", List.of(own));
        InitCommand.requireReachable("bus1", List.of());
    }

    private static CommandRun init(String options, Path directory) {
        return CommandRun.of("init " + options + " --dir " + directory);
    }

    private static NodeConfig load(Path directory) {
        return NodeConfigLoader.load(OptionValues.resolve(
                Map.of(NodeOption.CONFIG, directory.resolve("node.properties").toString()), Map.of()));
    }
}

package io.unibus.node.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.program.Installation;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DevEnvironmentTest {
    @Test
    void theLineQuotesTheProfileAndUnsetsWhatLeadsElsewhere() {
        DevEnvironment environment =
                new DevEnvironment(Path.of("/Al's $HOME/profile"), Optional.empty(), Map.of("UNIBUS_GATEWAY", "other"));

        assertThat(environment.shellLine())
                .isEqualTo("unset UNIBUS_GATEWAY; export UNIBUS_PROFILE='/Al'\\''s $HOME/profile' UNIBUS_DEV=1");
    }

    @Test
    void aSourceTreeLendsItsLauncherAndItsLibrary() {
        Map<String, String> inherited = Map.of("PATH", "/bin", "UNIBUS_PROFILE", "work", "UNIBUS_IDENTITY", "seed");
        Map<String, String> variables = new HashMap<>(inherited);

        new DevEnvironment(Path.of("/profile"), Optional.of(new Installation(Path.of(".."))), inherited)
                .applyTo(variables);

        assertThat(variables)
                .isEqualTo(Map.of(
                        "PATH",
                        "../bin:/bin",
                        "PYTHONPATH",
                        "../sdk/python/src",
                        "UNIBUS_PROFILE",
                        "/profile",
                        "UNIBUS_DEV",
                        "1"));
    }
}

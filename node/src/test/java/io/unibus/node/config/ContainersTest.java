package io.unibus.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Reads the files that run nodes in containers. {@code ContainersIT} replays them. */
class ContainersTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void nodesOfTheComposeFileHaveOptionsOfOneCluster() throws IOException {
        List<NodeConfig> nodes = mapping(compose(), "services").entrySet().stream()
                .map(service -> configOf((String) service.getKey(), (Map<?, ?>) service.getValue()))
                .toList();

        assertThat(nodes).hasSize(3).allSatisfy(node -> {
            assertThat(node.busAuth()).isEqualTo(BusAuth.ENFORCE);
            assertThat(node.replicas()).isEqualTo(3);
            assertThat(node.risks()).isEmpty();
        });
        assertThat(nodes).extracting(NodeConfig::name).containsExactly("a", "b", "c");
    }

    @Test
    void buildContextHasAllModulesButNoServerOfTheHost() throws IOException {
        List<String> modules = Pattern.compile("<module>(.*)</module>")
                .matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(module -> "!" + module.group(1))
                .toList();

        assertThat(Files.readAllLines(ROOT.resolve(".dockerignore")))
                .containsAll(modules)
                .contains("!bin")
                .endsWith("*/target", "*/src/test", "*/.nats-server");
    }

    @Test
    void imageHasANumericUserAndAnInit() throws IOException {
        assertThat(Files.readString(ROOT.resolve("packaging/Dockerfile")))
                .containsPattern("apt-get install .* tini ")
                .contains("\nUSER 8420:8420\n", "\nENTRYPOINT [\"tini\"");
    }

    private static Map<?, ?> compose() throws IOException {
        Object document = new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(ROOT.resolve("packaging/compose.yaml")));
        return (Map<?, ?>) document;
    }

    private static Map<?, ?> mapping(Map<?, ?> parent, String key) {
        return (Map<?, ?>) Objects.requireNonNull(parent.get(key), key);
    }

    /** Returns the configuration of a node, which is alone in its container under the name of its service. */
    private static NodeConfig configOf(String service, Map<?, ?> definition) {
        assertThat(definition.get("hostname")).isEqualTo(service);
        return NodeConfigLoader.load(OptionValues.resolve(Map.of(), merged(mapping(definition, "environment"))));
    }

    /** Resolves the merge key of YAML 1.1, which Compose knows and YAML 1.2 does not. */
    private static Map<String, String> merged(Map<?, ?> mapping) {
        Map<String, String> all = new HashMap<>();
        Object base = mapping.get("<<");
        if (base != null) {
            all.putAll(merged((Map<?, ?>) base));
        }
        mapping.forEach((name, value) -> {
            if (!name.equals("<<")) {
                all.put((String) name, value.toString());
            }
        });
        return all;
    }
}

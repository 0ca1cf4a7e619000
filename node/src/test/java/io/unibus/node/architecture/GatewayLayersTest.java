package io.unibus.node.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GatewayLayersTest {
    /** The packages below the root, which is the empty name. Each may use only those in the layers before its own. */
    private static final List<List<String>> GATEWAY = List.of(
            List.of(".json", ".thread"),
            List.of(".view", ".loopback", ".forward"),
            List.of(".service"),
            List.of(".session", ".port"),
            List.of(".operation", ".port.http"),
            List.of("", ".port.a2a"),
            List.of(".stdio", ".http", ".chat"),
            List.of(".socket"));

    private static final List<List<String>> MCP = List.of(List.of(""), List.of(".stdio", ".http", ".rooms"));

    @Test
    void packagesUseOnlyLowerLayers() {
        requireLayers("io.unibus.gateway", GATEWAY);
        requireLayers("io.unibus.mcp", MCP);
    }

    private static void requireLayers(String root, List<List<String>> layers) {
        JavaClasses module = MainClasses.of(root);
        List<String> rest = new ArrayList<>(
                layers.stream().flatMap(List::stream).map(root::concat).toList());
        assertThat(module.stream().map(type -> type.getPackageName())).isSubsetOf(rest);
        for (List<String> layer : layers) {
            for (String name : layer) {
                String[] others = rest.stream()
                        .filter(other -> !other.equals(root + name))
                        .toArray(String[]::new);
                noClasses()
                        .that()
                        .resideInAPackage(root + name)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(others)
                        .check(module);
            }
            layer.forEach(name -> rest.remove(root + name));
        }
    }

    @Test
    void threadsComeFromOneFactory() {
        noClasses()
                .that()
                .doNotHaveSimpleName("DaemonThreads")
                .should()
                .callMethod(Thread.class, "setDaemon", boolean.class)
                .check(MainClasses.of("io.unibus.(gateway|mcp)"));
    }
}

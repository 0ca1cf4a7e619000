package io.unibus.gateway;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LayersTest {
    private static final String ROOT = "io.unibus.gateway";
    private static final JavaClasses MODULE = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT);

    /** The packages below the root, which is the empty name. Each may use only those in the layers before its own. */
    private static final List<List<String>> LAYERS = List.of(
            List.of(".json", ".thread"),
            List.of(".view", ".loopback", ".forward"),
            List.of(".session", ".port"),
            List.of(".operation", ".port.http"),
            List.of("", ".port.a2a"),
            List.of(".stdio", ".http", ".chat"));

    @Test
    void packagesUseOnlyLowerLayers() {
        List<String> rest = new ArrayList<>(
                LAYERS.stream().flatMap(List::stream).map(ROOT::concat).toList());
        assertThat(MODULE.stream().map(type -> type.getPackageName())).isSubsetOf(rest);
        for (List<String> layer : LAYERS) {
            for (String name : layer) {
                String[] others = rest.stream()
                        .filter(other -> !other.equals(ROOT + name))
                        .toArray(String[]::new);
                noClasses()
                        .that()
                        .resideInAPackage(ROOT + name)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(others)
                        .check(MODULE);
            }
            layer.forEach(name -> rest.remove(ROOT + name));
        }
    }

    @Test
    void threadsComeFromOneFactory() {
        noClasses()
                .that()
                .doNotHaveSimpleName("DaemonThreads")
                .should()
                .callMethod(Thread.class, "setDaemon", boolean.class)
                .check(MODULE);
    }
}

package io.unibus.node.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.Test;

class BootstrapLayersTest {
    private final JavaClasses bootstrap = MainClasses.of("io.unibus.bootstrap");

    @Test
    void bringingUpNeedsNothingOfWatchingOver() {
        noClasses()
                .that()
                .resideInAPackage("io.unibus.bootstrap")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.unibus.bootstrap.health")
                .because("a node that does not start is understood without what runs later")
                .check(bootstrap);
    }

    @Test
    void storesAreReachedThroughTheirBuckets() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.unibus.store.jetstream", "io.unibus.store.sqlite", "io.unibus.store.transfer")
                .because("buckets are opened and watched without knowing what is decided on them")
                .check(bootstrap);
    }
}

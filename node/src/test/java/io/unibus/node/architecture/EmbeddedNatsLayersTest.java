package io.unibus.node.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.Test;

final class EmbeddedNatsLayersTest {
    private final JavaClasses module = MainClasses.of("io.unibus.embeddednats");

    @Test
    void supervisorNeedsNoNatsClient() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.nats..")
                .because("it must judge a server without the retries of a client library")
                .check(module);
    }
}

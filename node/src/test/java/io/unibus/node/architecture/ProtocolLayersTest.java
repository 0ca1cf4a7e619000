package io.unibus.node.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.Test;

final class ProtocolLayersTest {
    private final JavaClasses module = MainClasses.of("io.unibus.protocol");

    @Test
    void recordsNeedNeitherChainsNorFrames() {
        noClasses()
                .that()
                .resideInAPackage("io.unibus.protocol")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("..protocol.chain", "..protocol.frame")
                .because("a room without encryption has neither")
                .check(module);
    }

    @Test
    void chainsNeedNoFrames() {
        noClasses()
                .that()
                .resideInAPackage("..protocol.chain")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("..protocol.frame")
                .because("messages never decide who is a member")
                .check(module);
    }

    @Test
    void rulesReachNeitherDiskNorNetwork() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.nio.file..", "java.nio.channels..", "java.net.http..", "io.nats..")
                .because("nodes and clients must decide alike, from the same bytes")
                .check(module);
    }
}

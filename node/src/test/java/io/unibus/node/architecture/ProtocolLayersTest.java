package io.unibus.node.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.Test;

final class ProtocolLayersTest {
    private static final String DISK = "io.unibus.protocol.internal.disk";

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
                .that()
                .resideOutsideOfPackage(DISK)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(DISK, "java.nio.file..", "java.nio.channels..", "java.net.http..", "io.nats..")
                .because("nodes and clients must decide alike, from the same bytes")
                .check(module);
    }

    @Test
    void filesAreWrittenWithoutRulesOrNetwork() {
        classes()
                .that()
                .resideInAPackage(DISK)
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage(DISK, "java..", "org.jspecify..").and(resideOutsideOfPackage("java.net..")))
                .because("no rule of the protocol may hide in the one package that reaches the disk")
                .check(module);
    }
}

package io.unibus.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
final class LayersTest {
    private final JavaClasses module = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.unibus.client");

    @Test
    void onlyTheTransportKnowsNats() {
        noClasses()
                .that()
                .haveNameNotMatching(".*[.](Bus(Link|Login)|NatsLink|NodeFinder|FilteredDataPort)([$].*)?")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.nats..")
                .because("chains, keys and delivery are tested without a server")
                .check(module);
    }
}

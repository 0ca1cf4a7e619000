package io.unibus.embeddednats;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

final class LayersTest {
    private final JavaClasses module = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.unibus.embeddednats");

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

package io.unibus.node.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

/** The classes of the executable jar that are ours. */
final class MainClasses {
    private static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("-tests.jar")) // which that option does not know
            .withImportOption(location -> !location.contains("/io/unibus/testsupport/"))
            .importPackages("io.unibus");

    private MainClasses() {}

    /** Returns the classes of a package and of those below it. */
    static JavaClasses of(String root) {
        return ALL.that(resideInAPackage(root + ".."));
    }
}

package io.unibus.node.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import io.nats.client.Connection;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

class StoreLayersTest {
    private final JavaClasses store = MainClasses.of("io.unibus.store");

    @Test
    void bucketsAreFollowedWithoutKnowingWhatIsInThem() {
        classes()
                .that()
                .resideInAnyPackage("io.unibus.store.kv", "io.unibus.store.nats")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.unibus.store.kv",
                        "io.unibus.store.nats",
                        "io.unibus.store.errors",
                        "io.unibus.store.thread",
                        "java..",
                        "io.nats..",
                        "org.slf4j..",
                        "org.jspecify..")
                .because("a fault of NATS must be understood without knowing what a room is")
                .check(store);
    }

    /** The compiler sees what is not in the classes any more, such as constants and annotations. */
    @Test
    void bucketsCompileWithNatsAlone(@TempDir Path directory) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter problems = new StringWriter();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
            manager.setLocationFromPaths(
                    StandardLocation.CLASS_PATH,
                    Stream.of(Connection.class, Logger.class, NullMarked.class)
                            .map(StoreLayersTest::jarOf)
                            .toList());
            manager.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(directory));
            boolean compiled = compiler.getTask(
                            problems,
                            manager,
                            null,
                            List.of("-proc:none", "-nowarn"),
                            null,
                            manager.getJavaFileObjectsFromPaths(sourcesOf("kv", "nats", "errors", "thread")))
                    .call();
            assertThat(compiled).as(problems.toString()).isTrue();
        }
    }

    private static Path jarOf(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    private static List<Path> sourcesOf(String... packages) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String each : packages) {
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(Path.of("../store/src/main/java/io/unibus/store", each), "*.java")) {
                files.forEach(sources::add);
            }
        }
        return sources;
    }

    @Test
    void recordsHaveAFormWhateverIsDoneWithThem() {
        forbid("io.unibus.store.records", "io.unibus.store.jetstream", "io.unibus.store.transfer")
                .because("the store and the import must read and write the same form")
                .check(store);
    }

    @Test
    void packedRecordsStayInTheViews() {
        classes()
                .that()
                .resideInAPackage("io.unibus.store.packed")
                .should()
                .onlyHaveDependentClassesThat()
                .resideInAnyPackage("io.unibus.store.packed", "io.unibus.store.jetstream")
                .because("a form that is never stored or sent can change with any version")
                .check(store);
    }

    @Test
    void storesKnowNothingOfEachOther() {
        forbid("io.unibus.store.jetstream", "io.unibus.store.sqlite", "io.unibus.store.transfer")
                .because("a fault of one store must not need the other's code to be understood")
                .check(store);
        forbid(
                        "io.unibus.store.sqlite",
                        "io.unibus.store.jetstream",
                        "io.unibus.store.records",
                        "io.unibus.store.kv",
                        "io.unibus.store.transfer")
                .because("a single node has no buckets")
                .check(store);
    }

    @Test
    void snapshotsAreIndependentOfTheStoresTheyComeFrom() {
        forbid(
                        "io.unibus.store.snapshot",
                        "io.unibus.store.jetstream",
                        "io.unibus.store.records",
                        "io.unibus.store.kv",
                        "io.unibus.store.sqlite",
                        "io.unibus.store.transfer")
                .because("equal control planes give equal bytes, whatever holds them")
                .check(store);
    }

    @Test
    void rulesNeedNoStore() {
        forbid(
                        "io.unibus.store",
                        "io.unibus.store.jetstream",
                        "io.unibus.store.kv",
                        "io.unibus.store.records",
                        "io.unibus.store.snapshot",
                        "io.unibus.store.sqlite",
                        "io.unibus.store.transfer")
                .because("what is allowed in a room is the same on every store")
                .check(store);
    }

    private static ArchRule forbid(String from, String... to) {
        return noClasses()
                .that()
                .resideInAPackage(from)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(to);
    }
}

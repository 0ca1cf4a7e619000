package io.unibus.node.architecture;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.nats.client.Options;
import io.unibus.client.ClientException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class ArchitectureTest {
    private static final String RUN = "io.unibus.client.internal.run";

    private static final List<Path> SOURCES =
            List.of(Path.of("src/main/java"), Path.of("../cli/src/main/java"), Path.of("../streams/src/main/java"));

    private final JavaClasses unibus = MainClasses.of("io.unibus");

    /** The client's public types and its internal packages use each other; {@code ClientLayersTest} checks its classes. */
    @Test
    void packagesAreFreeOfCycles() {
        slices().matching("io.unibus.(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(resideInAPackage("io.unibus.client.internal.."), resideInAPackage("io.unibus.client"))
                .ignoreDependency(resideInAPackage("io.unibus.client.job"), resideInAPackage(RUN))
                // The sealed exceptions of the library share one package, and use no type of jobs.
                .ignoreDependency(
                        resideInAPackage("io.unibus.client.job"),
                        JavaClass.Predicates.assignableTo(ClientException.class))
                .because("each package must be understood without those that use it")
                .check(unibus);
    }

    @Test
    void classesOfTheNodeAreFreeOfCycles() {
        slices().assignedFrom(new SourceFiles())
                .should()
                .beFreeOfCycles()
                .because("each class must be understood without those that use it")
                .check(unibus);
    }

    @ParameterizedTest
    @FieldSource("SOURCES")
    void packagesAreSmall(Path sources) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            Map<Path, Long> sizes = files.filter(Files::isRegularFile).collect(groupingBy(Path::getParent, counting()));
            assertThat(sizes)
                    .isNotEmpty()
                    .allSatisfy((directory, size) ->
                            assertThat(size).as("files in %s", directory).isLessThanOrEqualTo(25));
        }
    }

    /** Groups the classes of the node by their source file. Leaves out those that Dagger generates. */
    private static final class SourceFiles implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            String outermost = type.getName().replaceFirst("\\$.*", "");
            boolean isWritten = SOURCES.stream()
                    .anyMatch(root -> Files.exists(root.resolve(outermost.replace('.', '/') + ".java")));
            return isWritten ? SliceIdentifier.of(outermost) : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "the source files of the node";
        }
    }

    @Test
    void modulesUseOnlyTheModulesBelowThem() {
        allow("io.unibus.protocol..")
                .because("nodes, clients and implementations in other languages must agree on it")
                .check(unibus);
        allow("io.unibus.embeddednats..")
                .because("it supervises a nats-server for any program")
                .check(unibus);
        allow("io.unibus.client..", "io.unibus.protocol..")
                .because("a bot must not carry a server with it")
                .check(unibus);
        allow("io.unibus.gateway..", "io.unibus.protocol..", "io.unibus.client..")
                .because("it serves a peer's program, on a machine without a node")
                .check(unibus);
        allow("io.unibus.mcp..", "io.unibus.protocol..", "io.unibus.client..", "io.unibus.gateway..")
                .because("it serves a peer's program, on a machine without a node")
                .check(unibus);
        noClasses()
                .that()
                .resideInAPackage("io.unibus.(gateway|mcp)..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.unibus.client.internal..")
                        .and(resideOutsideOfPackage("io.unibus.client.internal.(run|relay|inspect)")))
                .because(
                        "what they do, any Java program can do, except relaying the runs and writes of other languages, and explaining a queue")
                .check(unibus);
        allow("io.unibus.cli..", "io.unibus.(protocol|client|gateway|mcp)..")
                .because("a peer has only its identity and the client library")
                .check(unibus);
        noClasses()
                .that()
                .resideInAPackage("io.unibus.cli.(call|job)..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.unibus.client.internal..")
                        .and(resideOutsideOfPackage("io.unibus.client.internal.inspect")))
                .because("what these commands do with calls and jobs, any program can do, except explaining a queue")
                .check(unibus);
        allow("io.unibus.store..", "io.unibus.protocol..")
                .because("records are kept without knowing who asks for them")
                .check(unibus);
        allow("io.unibus.bootstrap..", "io.unibus.protocol..", "io.unibus.store..")
                .because("a cluster comes up before a node serves anything")
                .check(unibus);
        allow("io.unibus.streams..", "io.unibus.(protocol|store|bootstrap)..")
                .because("messages and files are kept without knowing who asks for them")
                .check(unibus);
    }

    @Test
    void packagesOfTheNodeUseOnlyThePackagesBelowThem() {
        String below = "io.unibus.(protocol|client|embeddednats|store|bootstrap|cli)..";
        allow("io.unibus.node.host..", below)
                .because("the host is the same, whatever the node is configured to do on it")
                .check(unibus);
        allow("io.unibus.node.config..", below, "io.unibus.node.host..", "io.unibus.streams.(history|file)")
                .because("the options are read before any part of the node exists")
                .check(unibus);
        allow(
                        "io.unibus.node.control..",
                        below,
                        "io.unibus.node.audit..",
                        "io.unibus.node.config..",
                        "io.unibus.node.host..",
                        "io.unibus.streams.history..")
                .because("who may do what does not depend on the door at which it is asked")
                .check(unibus);
        forbid("io.unibus.node.bus..", "io.unibus.node.http..", "io.unibus.node.cluster..")
                .because("the bus serves its clients on a single node too, and without HTTP")
                .check(unibus);
        forbid("io.unibus.node.http.transport..", "io.unibus.node.http.auth..", "io.unibus.node.http.routes..")
                .because("HTTP is served in the same way, whatever is served and to whom")
                .check(unibus);
        forbid("io.unibus.node.http..", "io.unibus.node.cli..")
                .because("a node serves without a command line, as in the demo and in tests")
                .check(unibus);
    }

    @Test
    void serverUsesNoCommands() {
        noClasses()
                .that(resideInAPackage("io.unibus.node..").and(resideOutsideOfPackage("io.unibus.node.cli..")))
                .should()
                .dependOnClassesThat(resideInAPackage("io.unibus.cli..")
                        .and(resideOutsideOfPackage("io.unibus.cli.(program|trust|value)")))
                .because(
                        "it shares with them only exit codes, the version, and how certificates and typed values are read")
                .check(unibus);
    }

    @Test
    void nodeAndCommandsUseFewInternalsOfTheClient() {
        noClasses()
                .that()
                .resideInAPackage("io.unibus.(node|cli)..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.unibus.client.internal..")
                        .and(resideOutsideOfPackage(
                                "io.unibus.client.internal.(host|http|inspect|invitation|state|token)")))
                .because("they read the same files and invitations, but use the bus as any program does")
                .check(unibus);
    }

    /** Allows the classes of a package to use of unibus only that package and the others. */
    private static ArchRule allow(String user, String... others) {
        return classes()
                .that()
                .resideInAPackage(user)
                .should()
                .onlyDependOnClassesThat(resideOutsideOfPackage("io.unibus..")
                        .or(resideInAPackage(user))
                        .or(resideInAnyPackage(others)));
    }

    private static ArchRule forbid(String user, String... others) {
        return noClasses()
                .that()
                .resideInAPackage(user)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(others);
    }

    @Test
    void onlyTheHttpServersKnowUndertow() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.unibus.node.http..", "io.unibus.gateway.loopback..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.undertow..", "org.xnio..")
                .because("the library that serves HTTP can then be replaced without touching what is served")
                .check(unibus);
    }

    @Test
    void optionsOfNatsConnectionsAreMadeInOnePlace() {
        noClasses()
                .that()
                .resideInAPackage("io.unibus.(node|streams)..")
                .and()
                .doNotHaveSimpleName("ConnectionOptions")
                .should()
                .callMethod(Options.class, "builder")
                .orShould()
                .callConstructor(Options.Builder.class)
                .because("a connection without its filter stops reading at a member's malformed header")
                .check(unibus);
    }

    @Test
    void oneClassUsesTheInternalJsonOfJnats() {
        noClasses()
                .that()
                .doNotHaveSimpleName("ServerJson")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io[.]nats[.]client[.]support[.]Json(Value|Parse).*")
                .because("any release of jnats may change it")
                .check(unibus);
    }

    @Test
    void programsAreStartedInOnePlace() {
        noClasses()
                .that()
                .resideInAPackage("io.unibus.(client|gateway|mcp|cli|node|store|bootstrap|streams)..")
                .and()
                .doNotHaveSimpleName("ChildPrograms")
                .and()
                .doNotHaveSimpleName("TerminalProbe") // which passes on no variable at all
                .should()
                .callConstructor(ProcessBuilder.class, List.class)
                .orShould()
                .callConstructor(ProcessBuilder.class, String[].class)
                .because("no program may inherit the profile in the environment")
                .check(unibus);
    }

    @Test
    void periodicWorkRunsInOneKindOfLoop() {
        noClasses()
                .that()
                .resideInAPackage("io.unibus.(node|store|bootstrap|streams|embeddednats)..")
                .should()
                .accessTargetWhere(target(nameMatching("schedule(WithFixedDelay|AtFixedRate)")))
                .because("such a loop ends at its first exception, while that of PeriodicService goes on")
                .check(unibus);
    }

    @Test
    void onePlaceStopsTheServerOfARunningNode() {
        noClasses()
                .that()
                .doNotHaveSimpleName("StopKeeper")
                .should()
                .accessTargetWhere(target(nameMatching("restart")).and(targetOwner(simpleName("BusChild"))))
                .because("detectors only report, and the StopPolicy decides")
                .check(unibus);
    }

    @Test
    void onlyTheCommandLineKnowsPicocli() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.unibus.cli..", "io.unibus.node.cli..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("picocli..")
                .because("the node runs without a command line")
                .check(unibus);
    }

    @Test
    void onlyTheNodeReachesForStoreImplementations() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.unibus.node", "io.unibus.node.storage", "io.unibus.node.snapshot", "io.unibus.store..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.unibus.store.sqlite")
                .because("whatever else uses a store must work with both")
                .check(unibus);
    }
}

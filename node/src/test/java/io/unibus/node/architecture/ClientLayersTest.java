package io.unibus.node.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.FilteredDataPort;
import io.unibus.client.RoomSecret;
import io.unibus.client.Rooms;
import io.unibus.client.StateDirectory;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ClientLayersTest {
    private static final String INTERNAL = "io.unibus.client.internal.";

    /** The packages below {@code internal}. Each may use only those before it. */
    private static final List<String> LAYERS = List.of(
            "host",
            "runtime",
            "relay",
            "codec.binary",
            "queue.record",
            "inspect",
            "queue.ledger",
            "queue.cron",
            "http",
            "state",
            "profile",
            "bus",
            "chain",
            "token",
            "invitation",
            "codec",
            "send",
            "receive",
            "presence",
            "call",
            "run.error",
            "run",
            "queue.archive",
            "queue.log",
            "queue.search",
            "queue.question",
            "queue.flow",
            "queue.story",
            "queue.output",
            "queue.conversation",
            "queue.salvage",
            "queue.metrics",
            "queue.worker",
            "queue.view",
            "queue.upkeep",
            "queue.admin",
            "queue.value",
            "queue.submit",
            "queue",
            "salvage",
            "file",
            "room");

    private static final int MAX_FILES = 55;

    private static final JavaClasses MODULE = MainClasses.of("io.unibus.client");

    @Test
    void onlyTheTransportKnowsNats() {
        noClasses()
                .that()
                .resideOutsideOfPackage(INTERNAL + "bus")
                .and()
                .doNotBelongToAnyOf(FilteredDataPort.class)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.nats..")
                .because("chains, keys and delivery are tested without a server")
                .check(MODULE);
    }

    @Test
    void packagesUseOnlyThoseBeforeThem() {
        for (int i = 0; i < LAYERS.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(INTERNAL + LAYERS.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(LAYERS.subList(i + 1, LAYERS.size()).stream()
                            .map(later -> INTERNAL + later)
                            .toArray(String[]::new))
                    .check(MODULE);
        }
    }

    @Test
    void everyPackageIsALayer() {
        assertThat(MODULE.stream()
                        .map(JavaClass::getPackageName)
                        .filter(name -> name.startsWith(INTERNAL))
                        .map(name -> name.substring(INTERNAL.length()))
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(LAYERS);
    }

    @Test
    void machineryUsesNoFacade() {
        noClasses()
                .that()
                .resideInAPackage(INTERNAL + ".")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(
                        UnibusClient.class,
                        UnibusClientBuilder.class,
                        BusRoom.class,
                        Rooms.class,
                        ControlPlaneClient.class,
                        StateDirectory.class,
                        RoomSecret.class)
                .because("of the public package it needs values, exceptions and the listener")
                .check(MODULE);
    }

    @Test
    void noClassesUseEachOtherInACircleButTheClientAndItsBuilder() {
        slices().assignedFrom(new SliceAssignment() {
                    @Override
                    public SliceIdentifier getIdentifierOf(JavaClass type) {
                        return type.getPackageName().startsWith("io.unibus.client")
                                ? SliceIdentifier.of(fileOf(type).replace("UnibusClientBuilder", "UnibusClient"))
                                : SliceIdentifier.ignore();
                    }

                    @Override
                    public String getDescription() {
                        return "source files";
                    }
                })
                .should()
                .beFreeOfCycles()
                .check(MODULE);
    }

    @Test
    void noPackageIsTooLargeToSurvey() {
        assertThat(MODULE.stream()
                        .collect(Collectors.groupingBy(
                                JavaClass::getPackageName,
                                Collectors.mapping(ClientLayersTest::fileOf, Collectors.toSet()))))
                .allSatisfy((name, files) -> assertThat(files).as(name).hasSizeLessThanOrEqualTo(MAX_FILES));
    }

    private static String fileOf(JavaClass type) {
        return type.getBaseComponentType().getName().replaceAll("[$].*", "");
    }
}

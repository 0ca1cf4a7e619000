package io.unibus.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.store.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class OpenApiTest {
    private final OpenApi description = OpenApi.load();

    @Test
    void routesAndOperationsAreTheSame() {
        Set<String> routes = new TreeSet<>();
        new ServerParts(new MemoryStore(), Path.of("unused"))
                .routes
                .table()
                .forEach(route -> routes.add(route.method() + " " + route.template()));
        assertThat(description.operations()).isEqualTo(routes);
    }

    @Test
    void fieldsOfTheFirstLevelAreThoseThatWereReleased() throws IOException {
        List<String> released = Files.readAllLines(Path.of("../api/http-level-1.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        Set<String> operations =
                released.stream().map(AnswerFields::operationOf).collect(Collectors.toSet());
        Set<String> unmarked = description.answerFields(1);
        unmarked.addAll(description.operations());

        assertThat(released)
                .as("What was released stays")
                .filteredOn(line -> !unmarked.contains(line))
                .isEmpty();
        assertThat(unmarked)
                .as(
                        "Clients of 0.1 refuse these fields. Mark them with x-api-level, and write them in JsonWriter.since")
                .filteredOn(field -> operations.contains(AnswerFields.operationOf(field)) && !released.contains(field))
                .isEmpty();
    }

    @Test
    void descriptionHasNoFaults() {
        assertThat(description.faults()).isEmpty();
    }

    @Test
    void examplesAreValid() {
        assertThat(description.exampleErrors()).isEmpty();
    }

    @Test
    void everyErrorHasItsCodes() {
        for (String operation : description.operations()) {
            for (String status : description.statuses(operation)) {
                if (status.startsWith("4") || status.startsWith("5")) {
                    assertThat(description.codes(operation, status))
                            .as(operation + " " + status)
                            .isNotEmpty();
                }
            }
        }
    }

    @Test
    void unknownFieldsAreNotDescribed() {
        assertThat(description.requestErrors("POST /rooms", "{\"subjekt\":\"a\"}"))
                .isNotEmpty();
        assertThat(description.requestErrors("POST /rooms", "{\"subject\":\"a\"}"))
                .isEmpty();
    }
}

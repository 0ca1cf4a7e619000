package io.unibus.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ApiList;
import io.unibus.client.UnibusClient;
import io.unibus.embeddednats.NatsServer;
import io.unibus.protocol.Endpoint;
import io.unibus.testing.TestBus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Holds the public API of the libraries to its committed list, whose head says how to write it anew. */
final class JavaApiTest {
    private static final String LIST = "java.txt";

    @Test
    void apiKeepsWhatWasReleasedAndIsListed() throws Exception {
        ApiList.assertListed(LIST, ApiScanner.scan(libraryTypes()));
    }

    /** Covers all that an import with a star brings in, and so also the types of the protocol that are not API. */
    @Test
    void noNewPublicTypeHasTheSimpleNameOfAReleasedOne() throws Exception {
        ApiList list = ApiList.read(LIST);
        Map<Boolean, List<Class<?>>> byRelease = Stream.concat(
                        libraryTypes().stream(), ApiScanner.typesBeside(Endpoint.class).stream())
                .filter(type -> type.getEnclosingClass() == null)
                .collect(Collectors.partitioningBy(type -> list.isReleased(type.getName())));
        List<String> released = byRelease.getOrDefault(true, List.of()).stream()
                .map(Class::getSimpleName)
                .toList();

        assertThat(released).contains("User");
        assertThat(byRelease.get(false))
                .filteredOn(type -> released.contains(type.getSimpleName()))
                .as("Types that make a name ambiguous for programs that import two packages with a star. Rename them")
                .isEmpty();
    }

    private static List<Class<?>> libraryTypes() throws Exception {
        List<Class<?>> types = new ArrayList<>(ApiScanner.typesBeside(UnibusClient.class));
        types.addAll(ApiScanner.typesBeside(NatsServer.class));
        types.addAll(ApiScanner.typesBeside(TestBus.class));
        return types;
    }
}

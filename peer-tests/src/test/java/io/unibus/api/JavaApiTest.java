package io.unibus.api;

import io.unibus.client.ApiList;
import io.unibus.client.ApiManual;
import io.unibus.client.UnibusClient;
import io.unibus.embeddednats.NatsServer;
import io.unibus.testing.TestBus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/** Holds what the user docs show of the libraries to its committed list, whose head says how to write it anew. */
final class JavaApiTest {
    @Test
    void apiKeepsWhatWasReleasedAndIsListed() throws Exception {
        SortedMap<String, SortedSet<String>> api = ApiScanner.scan(libraryTypes());

        ApiList.assertListed(
                "java.txt",
                api,
                ApiManual.read("java", "client/examples", ".java").shownOf(api));
    }

    private static List<Class<?>> libraryTypes() throws Exception {
        List<Class<?>> types = new ArrayList<>(ApiScanner.typesBeside(UnibusClient.class));
        types.addAll(ApiScanner.typesBeside(NatsServer.class));
        types.addAll(ApiScanner.typesBeside(TestBus.class));
        return types;
    }
}

package io.unibus.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.UnibusClient;
import io.unibus.embeddednats.NatsServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/** Holds the public API of the libraries to its committed list, whose head says how to write it anew. */
final class JavaApiTest {
    private static final Path LIST = Path.of("../api/java.txt");

    @Test
    void apiKeepsWhatWasReleasedAndIsListed() throws Exception {
        List<Class<?>> types = new ArrayList<>(ApiScanner.typesBeside(UnibusClient.class));
        types.addAll(ApiScanner.typesBeside(NatsServer.class));
        SortedMap<String, SortedSet<String>> api = ApiScanner.scan(types);
        ApiList list = ApiList.parse(Files.readString(LIST));

        assertThat(list.breaks(api))
                .as(
                        "Changes that break released programs. Keep the member and deprecate it; give a new method a default")
                .isEmpty();
        if (Boolean.getBoolean("unibus.golden.write")) {
            Files.writeString(LIST, list.textFor(api));
        }
        assertThat(LIST)
                .as("The API has changed. If that is meant, run this test with -Dunibus.golden.write=true")
                .hasContent(list.textFor(api));
    }
}

package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.client.internal.http.NodeMemory;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The nodes that the clients of a state directory have learned. They count only for the URLs through which they were learned,
 * so that an operator who takes lost hosts out of a profile takes them out of here too. Thread-safe.
 */
public final class LearnedNodes implements NodeMemory {
    private static final String DOCUMENT = "learned";

    private final DocumentFolder folder;
    private final List<String> given;

    public LearnedNodes(DocumentFolder folder, List<URI> given) {
        this.folder = folder;
        this.given = given.stream().map(URI::toString).distinct().sorted().toList();
    }

    /** Returns a memory that only reads, and opens its state just for that. */
    public static NodeMemory readerOf(Supplier<Optional<ClientState>> opener, List<URI> given) {
        return new NodeMemory() {
            @Override
            public List<URI> read() {
                try {
                    return opener.get()
                            .map(state -> readAndRelease(state, given))
                            .orElse(List.of());
                } catch (StateDirectoryException e) {
                    return unreadable(e);
                }
            }

            @Override
            public void save(List<URI> learned) {}
        };
    }

    private static List<URI> readAndRelease(ClientState state, List<URI> given) {
        try {
            return new LearnedNodes(state.nodes(), given).read();
        } finally {
            state.release().run();
        }
    }

    @Override
    public List<URI> read() {
        try {
            return folder.read(DOCUMENT)
                    .map(JsonObject::parse)
                    .filter(json -> json.strings("given").equals(given))
                    .map(json ->
                            json.strings("learned").stream().map(URI::create).toList())
                    .orElse(List.of());
        } catch (StateDirectoryException | IllegalArgumentException e) {
            return unreadable(e);
        }
    }

    private static List<URI> unreadable(RuntimeException failure) {
        ClientLog.debug("cannot read the learned nodes: {0}", failure.getMessage());
        return List.of();
    }

    @Override
    public void save(List<URI> learned) {
        Optional<byte[]> document = learned.isEmpty()
                ? Optional.empty()
                : Optional.of(JsonWriter.object(json -> {
                    json.strings("given", given);
                    json.strings("learned", learned.stream().map(URI::toString).toList());
                }));
        try {
            if (!Arrays.equals(folder.read(DOCUMENT).orElse(null), document.orElse(null))) { // without the lock
                folder.change(DOCUMENT, before -> document);
            }
        } catch (StateDirectoryException e) {
            ClientLog.debug("cannot keep the learned nodes: {0}", e.getMessage());
        }
    }
}

package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.client.internal.http.NodeMemory;
import io.unibus.client.internal.http.SeenGeneration;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The nodes that the clients of a state directory have learned. They count only for the URLs through which they were learned,
 * so that an operator who takes lost hosts out of a profile takes them out of here too. Thread-safe.
 */
public final class LearnedNodes implements NodeMemory {
    private static final String DOCUMENT = "learned";

    private final DocumentFolder folder;
    private final List<String> given;
    private final SeenGenerations generations;

    public LearnedNodes(DocumentFolder folder, List<URI> given) {
        this.folder = folder;
        this.given = given.stream().map(URI::toString).distinct().sorted().toList();
        this.generations = new SeenGenerations(folder, this.given);
    }

    /** Returns a memory that saves no list of nodes, and opens its state just for each use. */
    public static NodeMemory readerOf(Supplier<Optional<ClientState>> opener, List<URI> given) {
        return new NodeMemory() {
            @Override
            public List<URI> read() {
                return use(LearnedNodes::read).orElse(List.of());
            }

            @Override
            public void save(List<URI> learned) {}

            @Override
            public List<SeenGeneration> generations() {
                return use(LearnedNodes::generations).orElse(List.of());
            }

            @Override
            public void keep(SeenGeneration seen) {
                use(nodes -> {
                    nodes.keep(seen);
                    return seen;
                });
            }

            @Override
            public Optional<String> placeOfGenerations() {
                return use(nodes -> nodes.generations.place());
            }

            /** Goes without a state that does not open. A failure within one that does is passed on. */
            private <T> Optional<T> use(Function<LearnedNodes, T> work) {
                Optional<ClientState> opened;
                try {
                    opened = opener.get();
                } catch (StateDirectoryException e) {
                    ClientLog.debug("cannot use the learned nodes: {0}", e.getMessage());
                    return Optional.empty();
                }
                return opened.map(state -> {
                    try {
                        return work.apply(new LearnedNodes(state.nodes(), given));
                    } finally {
                        state.release().run();
                    }
                });
            }
        };
    }

    @Override
    public List<SeenGeneration> generations() {
        return generations.read();
    }

    @Override
    public void keep(SeenGeneration seen) {
        generations.keep(seen);
    }

    @Override
    public Optional<String> placeOfGenerations() {
        return folder instanceof FileFolder ? Optional.of(generations.place()) : Optional.empty();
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
            ClientLog.debug("cannot read the learned nodes: {0}", e.getMessage());
            return List.of();
        }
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

package io.unibus.client.internal.http;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/** Keeps what a client has learned of the nodes for its next start. Only generations can fail, since the user's URLs suffice. */
public interface NodeMemory {
    /** The most generations that are kept, since a node can make up installations. */
    int MAX_GENERATIONS = 16;

    /** The memory of a client that stores nothing. */
    NodeMemory NONE = new NodeMemory() {
        @Override
        public List<URI> read() {
            return List.of();
        }

        @Override
        public void save(List<URI> learned) {}

        @Override
        public List<SeenGeneration> generations() {
            return List.of();
        }

        @Override
        public void keep(SeenGeneration seen) {}

        @Override
        public Optional<String> placeOfGenerations() {
            return Optional.empty();
        }
    };

    List<URI> read();

    void save(List<URI> learned);

    List<SeenGeneration> generations();

    void keep(SeenGeneration seen);

    /** Returns the file with the generations, for messages. */
    Optional<String> placeOfGenerations();
}

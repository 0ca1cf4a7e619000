package io.unibus.client.internal.http;

import java.net.URI;
import java.util.List;

/** Keeps the URLs of the nodes that a client has learned for its next start. It never fails, since the user's URLs suffice. */
public interface NodeMemory {
    /** The memory of a client that stores nothing. */
    NodeMemory NONE = new NodeMemory() {
        @Override
        public List<URI> read() {
            return List.of();
        }

        @Override
        public void save(List<URI> learned) {}
    };

    List<URI> read();

    void save(List<URI> learned);
}

package io.unibus.client.internal.http;

import io.unibus.protocol.Generation;
import java.net.URI;
import java.util.HashSet;
import java.util.Set;

/**
 * The newest generation of an installation that a client has seen.
 *
 * @param nodes the URLs that nodes of that generation have listed, or at which they have answered
 */
public record SeenGeneration(Generation generation, Set<URI> nodes) {
    public SeenGeneration {
        nodes = Set.copyOf(nodes);
    }

    /** Returns what this and another sighting of the same installation say together. */
    public SeenGeneration and(SeenGeneration other) {
        if (!generation.equals(other.generation)) {
            return generation.supersedes(other.generation) ? this : other;
        }
        Set<URI> both = new HashSet<>(nodes);
        both.addAll(other.nodes);
        return new SeenGeneration(generation, both);
    }
}

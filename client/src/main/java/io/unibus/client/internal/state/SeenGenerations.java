package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.client.internal.http.NodeMemory;
import io.unibus.client.internal.http.SeenGeneration;
import io.unibus.protocol.Generation;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The generations that the clients of a state directory have seen. Each counts for the clients that were given one of the URLs
 * through which it was seen, so a trial restore on other hosts does not supersede the nodes in use. Thread-safe.
 */
final class SeenGenerations {
    private static final String DOCUMENT = "generations";

    private final DocumentFolder folder;
    private final List<String> given;

    private record Entry(List<String> given, SeenGeneration seen) {
        static Entry fromJson(JsonObject json) {
            Generation generation = Generation.parse(json.requiredString("generation"))
                    .orElseThrow(() -> new MalformedException("generation", "it has another form"));
            return new Entry(
                    json.strings("given"),
                    new SeenGeneration(
                            generation,
                            json.strings("nodes").stream().map(URI::create).collect(Collectors.toSet())));
        }

        void writeFields(JsonWriter json) {
            json.strings("given", given);
            json.field("generation", seen.generation().toString());
            json.strings(
                    "nodes", seen.nodes().stream().map(URI::toString).sorted().toList());
        }
    }

    SeenGenerations(DocumentFolder folder, List<String> given) {
        this.folder = folder;
        this.given = given;
    }

    /** @throws StateDirectoryException when they cannot be read, since the client might then write to superseded hosts */
    List<SeenGeneration> read() {
        return entriesIn(folder.read(DOCUMENT)).stream()
                .filter(entry -> !Collections.disjoint(entry.given(), given))
                .map(Entry::seen)
                .toList();
    }

    private List<Entry> entriesIn(Optional<byte[]> document) {
        try {
            return document.map(JsonObject::parse).map(json -> json.objects("seen")).orElse(List.of()).stream()
                    .map(Entry::fromJson)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new StateDirectoryException(
                    place() + " is damaged, so this peer cannot tell restored nodes from old hosts: take the hosts from"
                            + " before a restore out of its profile, and delete that file",
                    e);
        }
    }

    void keep(SeenGeneration seen) {
        try {
            folder.change(DOCUMENT, before -> Optional.of(with(entriesIn(before), seen)));
        } catch (StateDirectoryException e) {
            throw new StateDirectoryException(
                    "this peer cannot store that the nodes were restored, and could go back to their old hosts: make "
                            + place() + " writable. Its last request may have been carried out. " + e.getMessage(),
                    e);
        }
    }

    private byte[] with(List<Entry> before, SeenGeneration sighting) {
        List<Entry> entries = new ArrayList<>();
        SeenGeneration seen = sighting;
        for (Entry entry : before) {
            String installation = entry.seen().generation().installation();
            if (entry.given().equals(given)
                    && installation.equals(sighting.generation().installation())) {
                seen = seen.and(entry.seen());
            } else {
                entries.add(entry);
            }
        }
        entries.add(0, new Entry(given, seen));
        List<Entry> newest = entries.stream().limit(NodeMemory.MAX_GENERATIONS).toList();
        return JsonWriter.object(json -> json.array("seen", newest, Entry::writeFields));
    }

    String place() {
        return folder.placeOf(DOCUMENT);
    }
}

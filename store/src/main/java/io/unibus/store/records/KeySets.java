package io.unibus.store.records;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.store.SortedListMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The names under which the sealed keys of one epoch of a room lie in the bucket. A key set is a group of sealed keys
 * that one change wrote, under a random name. It is written before the room's record refers to it, so the keys of a
 * change that failed are never read. Immutable.
 *
 * @param name the set that was written with the rekey or with the creation of the room
 * @param joiners the set of each endpoint that was invited in this epoch, whether or not it is still a member
 */
public record KeySets(String name, SortedMap<Endpoint, String> joiners) {
    private static final int KEY_LENGTH = 43;

    public KeySets {
        joiners = SortedListMap.copyOf(joiners);
    }

    public KeySets(String name, Map<Endpoint, String> joiners) {
        this(name, new TreeMap<>(joiners));
    }

    /** Returns the key sets of an epoch in which nobody has been invited yet. */
    public static KeySets of(String name) {
        return new KeySets(name, Collections.emptySortedMap());
    }

    /** Returns these key sets together with those of more invited endpoints. */
    public KeySets with(Map<Endpoint, String> more) {
        SortedMap<Endpoint, String> all = new TreeMap<>(joiners);
        all.putAll(more);
        return new KeySets(name, all);
    }

    /** Returns the name of the set that has the key of an endpoint. */
    public String nameFor(Endpoint endpoint) {
        return joiners.getOrDefault(endpoint, name);
    }

    /** Encodes the sets of invited endpoints, one line each: 43 characters of public key, then the name of the set. */
    public static List<String> joinerLines(Map<Endpoint, String> joiners) {
        return joiners.entrySet().stream()
                .map(joiner -> MemberLine.text(joiner.getKey()) + joiner.getValue())
                .toList();
    }

    /** Parses the lines that {@link #joinerLines} wrote. @throws MalformedException when a line has another form */
    public static Map<Endpoint, String> parseJoiners(List<String> lines) {
        Map<Endpoint, String> joiners = new TreeMap<>();
        for (String line : lines) {
            if (line.length() <= KEY_LENGTH) {
                throw new MalformedException("json", "this line names no key set: " + line);
            }
            joiners.put(MemberLine.parseEndpoint(line.substring(0, KEY_LENGTH)), line.substring(KEY_LENGTH));
        }
        return joiners;
    }
}

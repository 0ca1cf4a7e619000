package io.unibus.client.job;

import io.unibus.protocol.digest.Sha256Digest;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The names under which steps are stored. All languages follow the rule in {@code gateway/PROTOCOL.md}. */
final class StepNames {
    private static final System.Logger log = System.getLogger("io.unibus.client.UnibusClient");
    private static final Pattern DERIVED = Pattern.compile(" ↻[0-9]+\\z");
    private static final int MAX_LENGTH = 256;
    private static final int MAX_LOGGED = 1_000;
    private static final Set<String> logged = ConcurrentHashMap.newKeySet();

    private StepNames() {}

    /** Returns the name for a use, which counts from 1. Logs a repeated name once. */
    static String stored(String service, String name, int use) {
        if (use == 1 && !DERIVED.matcher(name).find()) {
            return name;
        }
        if (use > 1 && logged.size() < MAX_LOGGED && logged.add(service + " " + name)) {
            log.log(
                    System.Logger.Level.WARNING,
                    "the handler of {0} uses the name \"{1}\" again: each use is a new step, so keep their order in all attempts",
                    service,
                    name);
        }
        return derived(name, use);
    }

    /**
     * Logs once for a service that a step runs on another thread during a step of the handler. Nothing shows whether it is inside that
     * step or beside it, and a replay must give one beside it its stored value.
     */
    static void warnOfOtherThread(String service, String name, String during) {
        if (logged.size() < MAX_LOGGED && logged.add(service)) {
            log.log(
                    System.Logger.Level.WARNING,
                    "the handler of {0} runs the step \"{1}\" on another thread during the step \"{2}\": if it is a part of that"
                            + " step, use its name only once in the job, or a replay will skip a later use",
                    service,
                    name,
                    during);
        }
    }

    /** Returns the children of one spawn by their names, in their order. */
    static Map<String, JobRequest> numbered(String name, List<JobRequest> requests) {
        Map<String, JobRequest> named = new LinkedHashMap<>();
        requests.forEach(request -> named.put(name + "[" + named.size() + "]", request));
        return named;
    }

    /** Returns the name of the note that counts the names used inside a step. */
    static String ofInnerCounts(String stored) {
        return derived(stored, 0);
    }

    /** Returns a line of that note. */
    static String formatCount(String name, int count) {
        return HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8)) + " " + count;
    }

    static Map<String, Integer> parseCounts(String note) {
        return note.lines()
                .map(line -> line.split(" ", 2))
                .collect(Collectors.toMap(
                        words -> new String(HexFormat.of().parseHex(words[0]), StandardCharsets.UTF_8),
                        words -> Integer.parseInt(words[1])));
    }

    private static String derived(String name, int use) {
        String derived = name + " ↻" + use;
        return derived.length() <= MAX_LENGTH ? derived : digestOf(name) + " ↻0" + use;
    }

    private static String digestOf(String name) {
        return HexFormat.of().formatHex(Sha256Digest.of(name.getBytes(StandardCharsets.UTF_8)));
    }
}

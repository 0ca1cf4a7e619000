package io.unibus.client.internal.run;

import io.unibus.client.job.JobRequest;
import io.unibus.protocol.digest.Sha256Digest;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The names under which steps are stored. All languages follow the rule in {@code gateway/PROTOCOL.md}. */
public final class StepNames {
    private static final Pattern DERIVED = Pattern.compile(" ↻[0-9]+\\z");
    private static final Pattern FAILURE = Pattern.compile("(?s)(.*) ↻0?failed");
    private static final Pattern UNDO = Pattern.compile("(?s)(.*) ↻0?undo");
    private static final Pattern QUESTION_ID = Pattern.compile(" ↻[0-9a-f]{32}");
    private static final int MAX_LENGTH = 256;
    private static final String QUESTION_PREFIX = "ask ";
    private static final String SIGNAL_PREFIX = "signal ";

    private StepNames() {}

    static String ofQuestion(String name) {
        return QUESTION_PREFIX + name;
    }

    public static String ofSignal(String name) {
        return SIGNAL_PREFIX + name;
    }

    static boolean isOfQuestionOrSignal(String stored) {
        return stored.startsWith(QUESTION_PREFIX) || stored.startsWith(SIGNAL_PREFIX);
    }

    /** Returns whether a step holds the question with a stored name. That name itself then holds only the answer. */
    static boolean storesQuestion(String step, String stored) {
        return step.startsWith(stored)
                && QUESTION_ID.matcher(step.substring(stored.length())).matches();
    }

    /** Returns the name for a use, which counts from 1. */
    static String stored(String name, int use) {
        if (use == 1 && !DERIVED.matcher(name).find()) {
            return name;
        }

        return derived(name, Integer.toString(use));
    }

    /** Returns the children of one spawn by their names, in their order. */
    public static Map<String, JobRequest> numbered(String name, List<JobRequest> requests) {
        Map<String, JobRequest> named = new LinkedHashMap<>();
        requests.forEach(request -> named.put(name + "[" + named.size() + "]", request));
        return named;
    }

    public static Map<String, JobRequest> keyed(String name, Map<String, JobRequest> requests) {
        Map<String, JobRequest> named = new LinkedHashMap<>();
        requests.forEach((key, request) -> named.put(name + "[" + key + "]", request));
        return named;
    }

    /** Returns the name of a step's kept failure. */
    static String ofFailure(String stored) {
        return derived(stored, "failed");
    }

    /** Returns the name of the pause between two tries of a step. Only events have it. */
    static String ofPause(String stored) {
        return derived(stored, "pause");
    }

    /** Returns the name of the step that undoes another. */
    static String ofUndo(String stored) {
        return derived(stored, "undo");
    }

    public static boolean isOfUndo(String stored) {
        return undoneStepOf(stored).isPresent();
    }

    /** Returns the step whose undo has this name. */
    public static Optional<String> undoneStepOf(String stored) {
        return Optional.of(UNDO.matcher(stored)).filter(Matcher::matches).map(parts -> parts.group(1));
    }

    /** Returns those of a job's steps that have an undo, which is not among them. */
    public static List<String> lackingUndo(List<String> steps, Set<String> undoable) {
        Set<String> stored = Set.copyOf(steps);
        return steps.stream()
                .filter(step -> undoable.contains(step) && !stored.contains(ofUndo(step)))
                .toList();
    }

    /** Returns the name of the note that counts the names used inside a step. */
    static String ofInnerCounts(String stored) {
        return derived(stored, "0");
    }

    /** Returns whether a stored name is that of such a note. */
    public static boolean isOfInnerCounts(String stored) {
        return stored.endsWith(" ↻0") || stored.endsWith(" ↻00");
    }

    /** Returns the step whose kept failure has this name. */
    public static Optional<String> failedStepOf(String stored) {
        return Optional.of(FAILURE.matcher(stored)).filter(Matcher::matches).map(parts -> parts.group(1));
    }

    /** Returns a stored name without the number of its use. */
    public static String withoutUse(String stored) {
        return DERIVED.matcher(stored).replaceFirst("");
    }

    /** Returns a line of the note with the counts. */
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

    private static String derived(String name, String use) {
        String derived = name + " ↻" + use;
        return derived.length() <= MAX_LENGTH ? derived : digestOf(name) + " ↻0" + use;
    }

    private static String digestOf(String name) {
        return HexFormat.of().formatHex(Sha256Digest.of(name.getBytes(StandardCharsets.UTF_8)));
    }
}

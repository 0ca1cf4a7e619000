package io.unibus.cluster.node;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts what a fuzzed node answered, and keeps one example of each fault. Thread-safe. */
final class FuzzTally {
    private static final int LONGEST_EXAMPLE = 3_000;

    private final Map<String, LongAdder> answers = new ConcurrentSkipListMap<>();
    private final Map<String, String> faults = new ConcurrentHashMap<>();

    void count(String answer) {
        answers.computeIfAbsent(answer, first -> new LongAdder()).increment();
    }

    /** @param sent what the node was sent, a character for each byte */
    void addFault(String what, String sent) {
        count("FAULT");
        if (faults.putIfAbsent(what, printable(sent)) == null) {
            System.out.println("a fault: " + what + ", after\n" + printable(sent));
        }
    }

    /** Returns an example of what was sent for each fault of the node. */
    Map<String, String> faults() {
        return faults;
    }

    private static String printable(String sent) {
        StringBuilder text = new StringBuilder();
        for (char character :
                sent.substring(0, Math.min(sent.length(), LONGEST_EXAMPLE)).toCharArray()) {
            if (character == '\n') {
                text.append("\\n\n");
            } else if (character >= ' ' && character <= '~') {
                text.append(character);
            } else {
                text.append(String.format("\\x%02x", (int) character));
            }
        }
        return text + (sent.length() > LONGEST_EXAMPLE ? "... (" + sent.length() + " bytes)" : "");
    }

    @Override
    public String toString() {
        return answers.toString();
    }
}

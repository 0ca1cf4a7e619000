package io.unibus.cli.job.selection;

import io.unibus.protocol.MalformedException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the values of the option {@code --tag}. */
public final class TagArguments {
    private TagArguments() {}

    /**
     * Splits each text at its first equals sign.
     *
     * @throws MalformedException when one has none, or a name has two values
     */
    public static Map<String, String> parse(List<String> texts) {
        Map<String, String> tags = new LinkedHashMap<>();
        for (String text : texts) {
            String[] parts = text.split("=", 2);
            if (parts.length < 2 || parts[1].isEmpty()) {
                throw new MalformedException("tag", "give a name and a value, like --tag order=4711");
            }
            String earlier = tags.put(parts[0], parts[1]);
            if (earlier != null && !earlier.equals(parts[1])) {
                throw new MalformedException("tag", "a job has only one value for each name: give --tag once for it");
            }
        }
        return tags;
    }
}

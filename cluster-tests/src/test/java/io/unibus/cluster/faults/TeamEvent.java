package io.unibus.cluster.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * An effect of a {@link TeamWorker}. All workers append to one file, so its lines have the order in which things happened.
 *
 * @param label the first line of the job's content
 * @param action {@link #BEGIN}, {@link #END}, or the name of a step after a plus, or after a minus for its undo
 */
record TeamEvent(String service, String job, int attempt, long pid, String label, String action) {
    static final String BEGIN = "begin";
    static final String END = "end";

    static List<TeamEvent> readAll(Path file) {
        try {
            String text = Files.readString(file);
            return text.substring(0, text.lastIndexOf('\n') + 1) // the last line may be on its way
                    .lines()
                    .map(line -> line.split(" ", -1))
                    .map(words -> new TeamEvent(
                            words[0],
                            words[1],
                            Integer.parseInt(words[2]),
                            Long.parseLong(words[3]),
                            words[4],
                            words[5]))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void appendTo(Path file) throws IOException {
        String line = "%s %s %d %d %s %s\n".formatted(service, job, attempt, pid, label, action);
        Files.writeString(file, line, StandardOpenOption.APPEND);
    }

    /** Returns the part of the label before its number, which names a tenant, a document or a kind of order. */
    String subject() {
        return label.substring(0, label.lastIndexOf('-'));
    }

    int number() {
        return Integer.parseInt(label.substring(label.lastIndexOf('-') + 1));
    }

    boolean isUndo() {
        return action.startsWith("-");
    }
}

package io.unibus.node.cli.snapshot;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.streams.history.transfer.HistoryImport;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The part of a command's result that tells what became of the messages in histories.
 *
 * @param verb says what was done with the written messages, such as "copied"
 * @param histories the number of histories that the counts are of
 * @param historiesLeft the number of rooms whose history was left out, or not found
 * @param messagesLeft the number of messages in those; empty if unknown
 * @param failures the histories that should have been copied, and were not or only in part
 */
record MessageReport(
        String verb,
        long histories,
        HistoryImport.Counts counts,
        long historiesLeft,
        OptionalLong messagesLeft,
        List<HistoryFailure> failures,
        FileReport files) {
    static final MessageReport NONE = left(0, OptionalLong.of(0));

    /** Returns the report of a command that has copied no history. */
    static MessageReport left(long histories, OptionalLong messages) {
        return new MessageReport(
                "copied", 0, HistoryImport.Counts.ZERO, histories, messages, List.of(), FileReport.NONE);
    }

    /**
     * Returns the report of a command that has copied the histories that it found.
     *
     * @param rooms the number of rooms that should have one
     */
    static MessageReport of(String verb, long rooms, long histories, HistoryImport.Counts counts) {
        return new MessageReport(
                verb,
                histories,
                counts,
                rooms - histories,
                rooms == histories ? OptionalLong.of(0) : OptionalLong.empty(),
                List.of(),
                FileReport.NONE);
    }

    /** Returns this report with further failures. */
    MessageReport with(List<HistoryFailure> more) {
        return new MessageReport(
                verb,
                histories,
                counts,
                historiesLeft,
                messagesLeft,
                Stream.concat(failures.stream(), more.stream()).toList(),
                files);
    }

    MessageReport with(FileReport report) {
        return new MessageReport(verb, histories, counts, historiesLeft, messagesLeft, failures, report);
    }

    boolean isPartial() {
        return !failures.isEmpty();
    }

    /** Names each incomplete history, says what to do about them, and returns the exit code of the command. */
    int conclude(PrintWriter err, String advice) {
        if (!isPartial()) {
            return ExitCode.OK.code();
        }
        for (HistoryFailure failure : failures) {
            String what = StreamNames.OF_FILES.contains(failure.room().value())
                    ? "the stored files are"
                    : failure.isOfRecords() ? "the records are" : "the history of room " + failure.room() + " is";
            err.println("unibus: " + what + " incomplete: " + PrintableText.of(failure.reason()));
        }
        err.println("unibus: " + advice);
        return ExitCode.UNEXPECTED.code();
    }

    void writeField(JsonWriter json) {
        json.object("messages", fields -> {
            fields.field("histories", histories);
            fields.field("written", counts.written());
            fields.field("already_there", counts.alreadyThere());
            fields.field("expired", counts.expired());
            fields.field("histories_left", historiesLeft);
            messagesLeft.ifPresent(left -> fields.field("left", left));
            if (counts.oversized() > 0) {
                fields.field("oversized", counts.oversized());
            }
            if (isPartial()) {
                fields.array("incomplete", failures, HistoryFailure::writeFields);
            }
        });
        files.writeField(json);
    }

    /** Prints one line, unless no room has a history, and then the report of the files. */
    void print(PrintWriter out) {
        List<String> parts = new ArrayList<>();
        if (histories > 0) {
            parts.add(counts.written() + " messages of " + histories + " histories " + verb);
        }
        if (counts.alreadyThere() > 0) {
            parts.add(counts.alreadyThere() + " were there already");
        }
        if (counts.expired() > 0) {
            parts.add(counts.expired() + " have expired");
        }
        if (counts.oversized() > 0) {
            parts.add(counts.oversized() + " trace reports of more than 1 MiB cannot be restored");
        }
        if (historiesLeft > 0) {
            parts.add(
                    messagesLeft.isPresent()
                            ? messagesLeft.getAsLong() + " messages of " + historiesLeft + " histories left out"
                            : "the messages of " + historiesLeft + " histories left out and not counted");
        }
        if (!parts.isEmpty()) {
            out.println(String.join(", ", parts));
        }
        files.print(verb, out);
    }
}

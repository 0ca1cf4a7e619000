package io.unibus.cli.job.table;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.CallException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.OpenQuestion;
import java.util.Arrays;
import java.util.List;

/** Shows a question, and the steps that have led to it. A bar begins each line of their texts, so that none can pose as a row. */
public final class QuestionRows {
    private static final String BAR = "| ";
    private static final int SHOWN_CHARACTERS = 200;
    private static final int SHOWN_VALUES = 50;

    private QuestionRows() {}

    public static void addQuestion(TextTable table, OpenQuestion question) {
        table.row("QUESTION", question.id() + " " + question.name());
        question.text().lines().forEach(line -> table.row("", BAR + line));
        question.choices().forEach(choice -> table.row("CHOICE", choice));
        table.row(
                "HEARS",
                (question.allowed().isEmpty() ? "the owners" : String.join(", ", question.allowed()))
                        + (question.mayAnswer() ? "" : " (you cannot answer)"));
        table.row(
                "ASKED",
                JobCells.time(question.asked())
                        + question.deadline()
                                .map(time -> ", open until " + JobCells.time(time))
                                .orElse(""));
    }

    /** Adds steps, the last ones with the beginning of their values. Each value is fetched whole. */
    public static void addSteps(TextTable table, JobHandle job, List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            table.row("STEP", names.get(i));
            if (names.size() - i <= SHOWN_VALUES) {
                addValue(table, job, names.get(i));
            }
        }
    }

    private static void addValue(TextTable table, JobHandle job, String name) {
        try {
            job.stepValue(name)
                    .filter(value -> value.size() > 0 && !value.type().value().startsWith("unibus/"))
                    .ifPresent(value -> table.row("", BAR + beginningOf(value.bytes())));
        } catch (CallException e) {
            table.row("", "(" + e.code() + ")");
        }
    }

    private static String beginningOf(byte[] value) {
        String text = PrintableText.of(Arrays.copyOf(value, Math.min(value.length, 4 * (SHOWN_CHARACTERS + 1))));
        return text.codePoints().count() <= SHOWN_CHARACTERS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, SHOWN_CHARACTERS)) + "... (--step prints all "
                        + value.length + " bytes)";
    }
}

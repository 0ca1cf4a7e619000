package io.unibus.cli.job.table;

import io.unibus.cli.terminal.TextTable;
import io.unibus.client.job.OpenQuestion;
import io.unibus.gateway.view.QuestionText;

/** Shows a question. A bar begins each line of its text, so that none can pose as a row. */
public final class QuestionRows {
    private static final String BAR = "| ";

    private QuestionRows() {}

    public static void addQuestion(TextTable table, OpenQuestion question) {
        table.row("QUESTION", question.id() + " " + QuestionText.visible(question.name()));
        QuestionText.visible(question.text()).lines().forEach(line -> table.row("", BAR + line));
        question.choices().forEach(choice -> table.row("CHOICE", QuestionText.visible(choice)));
        table.row(
                "ACCEPTS",
                (question.allowed().isEmpty() ? "the owners" : String.join(", ", question.allowed()))
                        + (question.mayAnswer() ? "" : " (you cannot answer)"));
        table.row(
                "ASKED",
                JobCells.time(question.asked())
                        + question.deadline()
                                .map(time -> ", open until " + JobCells.time(time))
                                .orElse(""));
    }
}

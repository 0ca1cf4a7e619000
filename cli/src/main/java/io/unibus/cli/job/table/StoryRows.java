package io.unibus.cli.job.table;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryEvent;
import io.unibus.client.internal.inspect.StoryValue;
import io.unibus.gateway.view.JsonViews;
import io.unibus.gateway.view.QuestionText;
import java.io.PrintWriter;

/** Shows the story of a job. A bar begins each line of a member's text, and a verdict stands before it, so that no text can pose as either. */
public final class StoryRows {
    private static final int SHOWN_CHARACTERS = 200;

    /** The bytes of a value that are enough for its rows. */
    public static final int VALUE_BYTES = 4 * SHOWN_CHARACTERS;

    private static final String BAR = "| ";

    private final TextTable table = new TextTable("TIME", "EVENT", "");

    private StoryRows() {}

    public static void print(JobStory story, PrintWriter out) {
        StoryRows rows = new StoryRows();
        story.events().forEach(rows::add);
        rows.table.print(out);
        story.archivedBy().ifPresent(author -> {
            out.println();
            out.println("This story was archived by " + JobCells.member(author.member(), author.name()) + ".");
        });
        long shown = story.events().stream()
                .filter(StoryEvent.Child.class::isInstance)
                .count();
        int children = story.job().childCounts().total();
        if (shown < children) {
            out.println();
            out.println(
                    "This story shows " + shown + " of " + children + " children, and prefers failed and open ones.");
        }
        if (story.missing() > 0) {
            out.println();
            out.println("This story is incomplete: the queue no longer has " + story.missing() + " of these events.");
        }
    }

    private void add(StoryEvent event) {
        if (event instanceof StoryEvent.Step step) {
            row(event, step.isFailure() ? "FAILED STEP" : "STEP", step.name());
        } else if (event instanceof StoryEvent.Undo undo) {
            row(event, undo.isFailure() ? "FAILED UNDO" : "UNDO", undo.name());
        } else if (event instanceof StoryEvent.Cancel) {
            row(event, "CANCEL", event.source().sender().isPresent() ? "by " + senderOf(event) : "");
        } else if (event instanceof StoryEvent.Sleep sleep) {
            row(event, "SLEEP", sleep.name() + ", until " + JobCells.time(sleep.until()));
        } else if (event instanceof StoryEvent.Question question) {
            addQuestion(question);
        } else if (event instanceof StoryEvent.Answer answer) {
            addAnswer(answer);
        } else if (event instanceof StoryEvent.Signal signal) {
            row(event, "SIGNAL", wordsOf(signal.outcome()) + ", from " + senderOf(event) + ": " + signal.name());
        } else if (event instanceof StoryEvent.TimedOut timeOut) {
            row(event, "TIME-OUT", wordsOf(timeOut));
        } else if (event instanceof StoryEvent.Withdrawn withdrawn) {
            row(event, "WITHDRAWN", "the job no longer needs an answer to " + withdrawn.name());
        } else if (event instanceof StoryEvent.AskAgain request) {
            row(event, "ASK AGAIN", "requested by " + senderOf(event) + ": " + request.name());
        } else if (event instanceof StoryEvent.Child child) {
            String outcome = child.isCancelling() ? "cancelling" : JsonViews.word(child.outcome());
            row(event, "CHILD", child.id() + " " + JobCells.withError(outcome, child.code()) + " " + child.name());
        } else if (event instanceof StoryEvent.FailedAttempt error) {
            row(
                    event,
                    "ATTEMPT " + error.attempt(),
                    error.code()
                            + error.text()
                                    .lines()
                                    .findFirst()
                                    .map(line -> ": " + line)
                                    .orElse(""));
            error.text().lines().skip(1).forEach(line -> below(BAR + line));
        } else if (event instanceof StoryEvent.Ended ended) {
            boolean hasCanceller = ended.outcome() == StoryEvent.JobOutcome.CANCELLED
                    && event.source().sender().isPresent();
            row(
                    event,
                    "ENDED",
                    JobCells.withError(JsonViews.word(ended.outcome()), ended.code())
                            + (hasCanceller ? ", by " + senderOf(event) : ""));
        } else {
            row(event, "SUBMITTED", "by " + senderOf(event));
        }
    }

    private void addQuestion(StoryEvent.Question question) {
        row(question, "ASKED", QuestionText.visible(question.name()) + " (" + wordsOf(question.outcome()) + ")");
        question.text().ifPresent(text -> quote("", text));
        question.choices().forEach(choice -> quote("choice ", choice));
    }

    private void addAnswer(StoryEvent.Answer answer) {
        row(
                answer,
                "ANSWER",
                wordsOf(answer.outcome()) + ", from " + senderOf(answer) + ": " + QuestionText.visible(answer.name()));
        answer.text().ifPresent(text -> quote("", text));
        answer.comment().ifPresent(comment -> quote("comment ", comment));
    }

    private void row(StoryEvent event, String kind, String text) {
        StoryEvent.Source source = event.source();
        table.row(source.time().map(JobCells::time).orElse("-"), kind, text);
        source.value().filter(value -> value.size() > 0).ifPresent(value -> addValue(event, value));
        if (source.isMissing()) {
            below("(the queue no longer has this)");
        }
    }

    private void quote(String label, String text) {
        QuestionText.visible(text).lines().forEach(line -> below(label + BAR + line));
    }

    private void below(String text) {
        table.row("", "", text);
    }

    private void addValue(StoryEvent event, StoryValue value) {
        if (value.file().isPresent()) {
            below("(a stored file of " + value.size() + " bytes)");
            return;
        }
        String text = PrintableText.ofLines(value.bytes());
        if (event instanceof StoryEvent.Step step && step.isFailure()) {
            text = text.replaceFirst("\n", ": "); // its first line is the code
        }
        int end = text.offsetByCodePoints(0, Math.min(SHOWN_CHARACTERS, text.codePointCount(0, text.length())));
        String rest = end < text.length() || value.isTruncated() ? "... (" + value.size() + " bytes)" : "";
        (text.substring(0, end) + rest).lines().forEach(line -> below(BAR + line));
    }

    private static String senderOf(StoryEvent event) {
        return event.source()
                .sender()
                .map(sender -> JobCells.member(sender, event.source().senderName()))
                .orElse("-");
    }

    private static String wordsOf(StoryEvent.Reception reception) {
        return switch (reception) {
            case ACCEPTED -> "accepted";
            case IGNORED -> "ignored";
            case PENDING -> "not used so far";
            case UNKNOWN -> "effect unknown";
        };
    }

    private static String wordsOf(StoryEvent.QuestionOutcome outcome) {
        return switch (outcome) {
            case OPEN, ANSWERED, WITHDRAWN -> JsonViews.word(outcome);
            case TIMED_OUT -> "timed out";
            case REPLACED -> "replaced by a later question";
            case UNANSWERED -> "the job ended first";
            case UNKNOWN -> "outcome unknown";
        };
    }

    private static String wordsOf(StoryEvent.TimedOut timeOut) {
        return switch (timeOut.awaited()) {
            case ANSWER -> "no valid answer came in time: " + timeOut.name();
            case SIGNAL -> "no valid signal came in time: " + timeOut.name();
            case CHILDREN -> "some children did not end in time";
        };
    }
}

package io.unibus.cli.job;

import io.unibus.cli.job.table.QuestionRows;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PipeWatcher;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.OpenQuestion;
import io.unibus.gateway.view.FlowViews;
import io.unibus.gateway.view.JsonViews;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The commands with which a person finds and answers the questions of jobs. */
final class QuestionCommands {
    private QuestionCommands() {}

    @Command(
            name = "questions",
            description = "List the questions for which jobs wait, oldest first.",
            footer = {
                "",
                "Examples:",
                "  unibus job questions team.jobs",
                "  unibus job questions team.jobs --follow --json"
            })
    static final class ListOpen extends JobRoomCommand {
        private static final long ROUND_SECONDS = 2;

        /** The rounds for which a question that has left the list is remembered. It may return after a replay of its job. */
        private static final long REMEMBERED_ROUNDS = 1_800;

        @Option(
                names = "--follow",
                description = "Then print each new question, until Ctrl-C. With --json, each question is one line.")
        private boolean follow;

        @Mixin
        private final JsonOption json = new JsonOption();

        @Override
        protected void run(Identity identity, ControlPlaneClient client) {
            withJobs(identity, follow ? this::follow : this::list);
        }

        private void list(JobQueue jobs) {
            List<OpenQuestion> open = jobs.questions();
            if (json.isSet()) {
                printJson(JsonViews.list(open, FlowViews::question));
            } else if (open.isEmpty()) {
                notices().tell("no job waits for an answer");
            } else {
                open.forEach(this::print);
            }
        }

        private void follow(JobQueue jobs) {
            CountDownLatch unread = new CountDownLatch(1);
            Map<String, Long> lastSeen = new HashMap<>();
            try (PipeWatcher pipe = new PipeWatcher(unread::countDown)) {
                pipe.start();
                long round = 0;
                do {
                    printNew(jobs, lastSeen, round++);
                } while (!out().checkError()
                        && !System.out.checkError()
                        && !unread.await(ROUND_SECONDS, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void printNew(JobQueue jobs, Map<String, Long> lastSeen, long round) {
            try {
                for (OpenQuestion question : jobs.questions()) {
                    if (lastSeen.put(question.id(), round) == null) {
                        print(question);
                    }
                }
                lastSeen.values().removeIf(seen -> seen < round - REMEMBERED_ROUNDS);
            } catch (UnreachableException | ProblemException e) {
                if (e instanceof ProblemException problem && problem.status() < HttpURLConnection.HTTP_INTERNAL_ERROR) {
                    throw e;
                }
                notices().tell("cannot list the questions, and will try again: " + e.getMessage());
            }
        }

        private void print(OpenQuestion question) {
            if (json.isSet()) {
                printJson(FlowViews.question(question));
                return;
            }
            TextTable table = new TextTable("JOB", question.job());
            table.row("SERVICE", question.service());
            QuestionRows.addQuestion(table, question);
            table.print(out());
            out().println();
        }
    }

    @Command(
            name = "answer",
            description = {
                "Answer the question for which a job waits.",
                "",
                "The exit code is 1 if the answer is no choice, comes too late, or would not be heard."
            },
            footer = {"", "Examples:", "  unibus job answer team.jobs 3fa9c1 Refund --question 7be204"})
    static final class Answer extends JobRoomCommand {
        private static final int SHORTEST_ID = 6;

        @Parameters(index = "1", paramLabel = "JOB", description = ID_HELP)
        private String id = "";

        @Parameters(
                index = "2..*",
                arity = "1..*",
                paramLabel = "TEXT",
                description = "A choice in any letter case, or else free text; words are joined by a space.")
        private List<String> words = List.of();

        @Option(names = "--comment", paramLabel = "TEXT", description = "A remark that goes with the choice.")
        private @Nullable String comment;

        @Option(
                names = "--question",
                paramLabel = "ID",
                description =
                        "Answer only this question. Its first six or more characters are enough. Default: the oldest open one.")
        private @Nullable String meant;

        @Override
        protected void run(Identity identity, ControlPlaneClient client) {
            if (meant != null && !meant.matches("[0-9a-f]{" + SHORTEST_ID + ",}")) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--question: give at least six characters of an id from " + commandText("questions"));
            }
            withJobs(identity, jobs -> send(find(jobs, id)));
        }

        private void send(JobHandle job) {
            String prefix = Objects.requireNonNullElse(meant, "");
            Optional<OpenQuestion> open = job.questions().stream()
                    .filter(question -> question.id().startsWith(prefix))
                    .findFirst();
            if (!job.answer(
                    String.join(" ", words),
                    Optional.ofNullable(comment),
                    Optional.of(open.map(OpenQuestion::id).orElse(prefix)))) {
                throw new FatalException(
                        ExitCode.UNEXPECTED,
                        "nothing was sent: job " + job.id()
                                + " has your answer already, and only the first one counts");
            }
            out().println("job " + job.id() + " has your answer"
                    + open.map(question -> " to: " + PrintableText.of(question.text()))
                            .orElse(""));
        }
    }
}

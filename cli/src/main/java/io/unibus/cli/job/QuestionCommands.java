package io.unibus.cli.job;

import io.unibus.cli.call.StandardInput;
import io.unibus.cli.job.table.QuestionRows;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.cli.terminal.InheritedInput;
import io.unibus.cli.terminal.PipeWatcher;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TerminalProbe;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.OpenQuestion;
import io.unibus.gateway.view.FlowViews;
import io.unibus.gateway.view.JsonViews;
import io.unibus.gateway.view.QuestionText;
import io.unibus.protocol.frame.MessageType;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The commands with which a person finds and answers the questions of jobs. */
final class QuestionCommands {
    private static final String QUESTION_HELP = "The question. The first six or more characters of its id are enough.";

    /** The question that a command is about. It need not be open. */
    private record Target(JobHandle job, String id, Optional<OpenQuestion> open) {}

    private QuestionCommands() {}

    private static void show(OpenQuestion question, PrintWriter out) {
        TextTable table = new TextTable("JOB", question.job());
        table.row("SERVICE", question.service());
        QuestionRows.addQuestion(table, question);
        table.print(out);
        out.println();
    }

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
            } else {
                show(question, out());
            }
        }
    }

    /** A command for one open question of a job. */
    abstract static class OneQuestionCommand extends JobRoomCommand {
        private static final int SHORTEST_ID = 6;

        @Parameters(index = "1", paramLabel = "JOB", description = ID_HELP)
        private String id = "";

        /**
         * Runs an action with the job and the open question, and then reports it with the question's text.
         *
         * @param meant the value of {@code --question}
         */
        void withQuestion(Identity identity, @Nullable String meant, String report, Consumer<Target> action) {
            if (meant != null && !meant.matches("[0-9a-f]{" + SHORTEST_ID + ",}")) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--question: give at least six characters of an id from " + commandText("questions"));
            }
            String prefix = Objects.requireNonNullElse(meant, "");
            withJobs(identity, jobs -> {
                JobHandle job = find(jobs, id);
                Optional<OpenQuestion> open = job.questions().stream()
                        .filter(question -> question.id().startsWith(prefix))
                        .findFirst();
                action.accept(new Target(job, open.map(OpenQuestion::id).orElse(prefix), open));
                String text = QuestionText.visible(open.map(OpenQuestion::text).orElse(prefix));
                out().println("job " + job.id() + " " + report + ": " + PrintableText.of(text));
            });
        }
    }

    @Command(
            name = "answer",
            description = {
                "Answer the question for which a job waits.",
                "",
                "Once a job has asked more than one question, name the one that you have read with --question. Otherwise this shows the open question. At a terminal, it then asks whether you mean that one, and elsewhere it fails.",
                "",
                "The exit code is 1 if the answer is no choice, comes too late, or would not be accepted."
            },
            footer = {"", "Examples:", "  unibus job answer team.jobs 3fa9c1 Refund --question 7be204"})
    static final class Answer extends OneQuestionCommand {
        private static final String NOT_NAMED = "question-not-named";

        @Parameters(
                index = "2..*",
                arity = "1..*",
                paramLabel = "TEXT",
                description =
                        "A choice in any letter case, or else free text; words are joined by a space. A lone dash reads a pipe or a file on standard input, unless it follows `--`.")
        private List<String> words = List.of();

        @Option(names = "--question", paramLabel = "ID", description = QUESTION_HELP)
        private @Nullable String meant;

        @Option(names = "--comment", paramLabel = "TEXT", description = "A remark that goes with the choice.")
        private @Nullable String comment;

        @Override
        protected void run(Identity identity, ControlPlaneClient client) {
            String text = meansInput() ? input() : String.join(" ", words);
            withQuestion(identity, meant, "has your answer to", target -> {
                if (!send(target, text)) {
                    throw new FatalException(
                            ExitCode.UNEXPECTED,
                            "nothing was sent: job " + target.job().id()
                                    + " has your answer already, and only the first one counts");
                }
            });
        }

        /** Sends the answer. It names a question only if the person has done so, or has now seen and confirmed it. */
        private boolean send(Target target, String text) {
            Optional<String> remark = Optional.ofNullable(comment);
            if (meant == null && target.open().isPresent()) {
                try {
                    return target.job().answer(text, remark, Optional.empty());
                } catch (ProblemException e) {
                    if (!e.hasCode(NOT_NAMED)) {
                        throw e;
                    }
                    confirm(target.open().orElseThrow(), text);
                }
            }
            return target.job().answer(text, remark, Optional.of(target.id()));
        }

        private void confirm(OpenQuestion question, String text) {
            show(question, err());
            if (!TerminalProbe.isTerminal(TerminalProbe.INPUT)) {
                throw new ProblemException(
                        HttpURLConnection.HTTP_CONFLICT,
                        NOT_NAMED,
                        "Nothing was sent, since the job has asked several questions. If you mean the one above, run "
                                + commandText("answer", question.job(), "--question", question.id(), "TEXT") + ".");
            }
            new ConfirmationPrompt()
                    .require(
                            err(),
                            "The job has asked several questions. Is '" + PrintableText.of(text)
                                    + "' your answer to this one?");
        }

        /** Returns whether TEXT is a dash for standard input. Refuses input that may belong to a loop, since an answer is final. */
        private boolean meansInput() {
            if (!words.equals(List.of("-"))
                    || spec.root().commandLine().getParseResult().originalArgs().contains("--")) {
                return false;
            }
            boolean isOwn = InheritedInput.length() > 0 ? !InheritedInput.isPartlyRead() : InheritedInput.isOwnPipe();
            if (!isOwn && (InheritedInput.hasBytes() || TerminalProbe.isTerminal(TerminalProbe.INPUT))) {
                throw new ParameterException(
                        spec.commandLine(),
                        "TEXT is a dash, but standard input is not a pipe or a file of its own: give the answer as TEXT, or write `-- -` for a dash");
            }
            return isOwn;
        }

        private String input() {
            JobContent input = StandardInput.smallContent(List.of(), err());
            if (!input.type().equals(MessageType.TEXT)) {
                throw new ParameterException(spec.commandLine(), "standard input is not UTF-8: convert the answer");
            }
            return new String(input.bytes(), StandardCharsets.UTF_8).replaceFirst("\\A\\x{FEFF}", "");
        }
    }

    @Command(
            name = "ask-again",
            description = {
                "Have an open question asked anew, such as for a member with a new key.",
                "",
                "Only an owner may. The next worker looks the allowed names up again, and gives the question a new id and a new time-out."
            },
            footer = {"", "Examples:", "  unibus job ask-again team.jobs 3fa9c1"})
    static final class AskAgain extends OneQuestionCommand {
        @Option(names = "--question", paramLabel = "ID", description = QUESTION_HELP + " Default: the oldest open one.")
        private @Nullable String meant;

        @Override
        protected void run(Identity identity, ControlPlaneClient client) {
            withQuestion(
                    identity,
                    meant,
                    "has your request to ask again",
                    target -> target.job().askAgain(Optional.of(target.id())));
        }
    }
}

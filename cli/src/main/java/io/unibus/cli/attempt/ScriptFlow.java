package io.unibus.cli.attempt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.cli.attempt.AttemptMessage.Kind;
import io.unibus.cli.options.ContentJson;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.CallException;
import io.unibus.client.file.ContentSpool;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.StepRun;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.FlowViews;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Performs the spawns, joins and waits of one run of a script. Thread-safe. */
public final class ScriptFlow {
    private final StepRun steps;
    private final Function<String, Endpoint> members;

    /** The stored names of children, by the name that the script has given them. */
    @GuardedBy("this")
    private final Map<String, List<String>> spawned = new HashMap<>();

    /** The names whose next spawn begins a new set of children. */
    @GuardedBy("this")
    private final Set<String> joined = new HashSet<>();

    /** The names whose children a join has taken. Another join would repeat their results, as in a round without a spawn. */
    @GuardedBy("this")
    private final Set<String> usedUp = new HashSet<>();

    /** @param members finds a member by its endpoint or its signed name */
    public ScriptFlow(StepRun steps, Function<String, Endpoint> members) {
        this.steps = steps;
        this.members = members;
    }

    /** Returns the request for a join of these children, or for a signal or an answer of these members. */
    public static AttemptMessage request(
            Kind kind, String signal, List<String> names, @Nullable Duration timeout, boolean asJson) {
        JsonMap terms = Json.object()
                .with("names", JsonViews.list(names, Json::of))
                .with("json", asJson)
                .withOptional("timeout", Optional.ofNullable(timeout).map(Duration::toString));
        return new AttemptMessage(kind, signal, terms.toString());
    }

    public static AttemptMessage withQuestion(AttemptMessage request, String text, List<String> choices) {
        JsonMap terms = termsOf(request).with("text", text).with("choices", JsonViews.list(choices, Json::of));
        return new AttemptMessage(request.kind(), request.name(), terms.toString());
    }

    public AttemptMessage spawn(AttemptMessage request, SocketChannel connection) throws IOException {
        try (ContentSpool body = new ContentSpool()) {
            AttemptMessage.readPieces(connection, body);
            ChildJob child = steps.spawn(request.name(), SpawnTerms.decode(termsOf(request), body));
            note(request.name(), child);
            return new AttemptMessage(Kind.OK, "", child.id());
        }
    }

    private synchronized void note(String name, ChildJob child) {
        usedUp.remove(name);
        if (joined.remove(name)) {
            spawned.remove(name);
        }
        spawned.computeIfAbsent(name, first -> new ArrayList<>()).add(child.name());
    }

    private synchronized List<String> beginJoin(List<String> names) {
        List<String> children = new ArrayList<>();
        for (String name : names) {
            if (usedUp.contains(name)) {
                throw JobFailureException.permanent(
                        "child-unknown",
                        "this job has spawned no child '" + name
                                + "' since its last join of that name: skip the join in a"
                                + " round without a spawn, or keep the output of the first join");
            }
            children.addAll(spawned.getOrDefault(name, List.of(name)));
        }
        joined.addAll(names);
        usedUp.addAll(names);
        return children;
    }

    private synchronized void allowAnotherJoin(List<String> names) {
        names.forEach(usedUp::remove);
    }

    private static boolean hasTimedOut(ChildOutcome outcome) {
        return outcome.error().map(CallException::code).equals(Optional.of(CallException.DEADLINE));
    }

    public AttemptMessage join(AttemptMessage request, SocketChannel connection) throws IOException {
        JsonMap terms = termsOf(request);
        List<ChildOutcome> outcomes = steps.join(beginJoin(terms.texts("names")), timeoutOf(terms));
        if (timeoutOf(terms).isPresent() && outcomes.stream().anyMatch(ScriptFlow::hasTimedOut)) {
            allowAnotherJoin(terms.texts("names"));
        }
        if (wantsJson(terms)) {
            for (ChildOutcome outcome : outcomes) {
                AttemptMessage.writePieces(lineOf(viewOf(outcome)), connection);
            }
        } else {
            for (JobResult result : outcomes.stream().map(ChildOutcome::orThrow).toList()) {
                AttemptMessage.writePieces(result.stream(), connection);
            }
        }
        return AttemptMessage.OK;
    }

    /** Responds with the signal's sender, which is empty after the time-out. */
    public AttemptMessage awaitSignal(AttemptMessage request, SocketChannel connection) throws IOException {
        JsonMap terms = termsOf(request);
        List<Endpoint> allowed = terms.texts("names").stream().map(members).toList();
        SignalWait wait = SignalWait.named(request.name());
        wait = allowed.isEmpty() ? wait : wait.allow(allowed);
        Optional<JobSignal> answer =
                steps.waitForSignal(timeoutOf(terms).map(wait::timeout).orElse(wait));
        if (answer.isEmpty()) {
            return AttemptMessage.OK;
        }
        JobSignal signal = answer.get();
        AttemptMessage.writePieces(wantsJson(terms) ? lineOf(viewOf(signal)) : signal.content().stream(), connection);
        return new AttemptMessage(Kind.OK, "", signal.sender().nkey());
    }

    /** Responds with the answer's sender, which is empty after the time-out. */
    public AttemptMessage ask(AttemptMessage request, SocketChannel connection) throws IOException {
        JsonMap terms = termsOf(request);
        JobQuestion question =
                JobQuestion.of(request.name(), terms.requiredText("text")).choices(terms.texts("choices"));
        question = terms.texts("names").isEmpty() ? question : question.allow(terms.texts("names"));
        Optional<JobAnswer> found =
                steps.ask(timeoutOf(terms).map(question::timeout).orElse(question));
        if (found.isEmpty()) {
            return AttemptMessage.OK;
        }
        JobAnswer answer = found.get();
        AttemptMessage.writePieces(
                wantsJson(terms)
                        ? lineOf(FlowViews.answer(answer))
                        : new ByteArrayInputStream(answer.text().getBytes(StandardCharsets.UTF_8)),
                connection);
        return new AttemptMessage(Kind.OK, "", answer.sender().nkey());
    }

    private static JsonMap termsOf(AttemptMessage request) {
        return (JsonMap) Json.parse(request.value());
    }

    private static Optional<Duration> timeoutOf(JsonMap terms) {
        return terms.text("timeout").map(Duration::parse);
    }

    private static boolean wantsJson(JsonMap terms) {
        return terms.bool("json").orElse(false);
    }

    private static JsonMap viewOf(ChildOutcome outcome) {
        return Json.object()
                .with("name", outcome.child().name())
                .with("id", outcome.child().id())
                .withAll(outcome.result()
                        .map(result -> ContentJson.of(result.content()))
                        .orElse(Json.object()))
                .withOptional("error", outcome.error().map(CallException::code))
                .withOptional("message", outcome.error().map(error -> String.valueOf(error.getMessage())));
    }

    private static JsonMap viewOf(JobSignal signal) {
        return ContentJson.of(signal.content())
                .with("sender", signal.sender().nkey())
                .withOptional("sender_name", signal.senderName().map(MemberName::value));
    }

    private static InputStream lineOf(JsonMap view) {
        return new ByteArrayInputStream((PrintableText.ofJson(view.toBytes()) + "\n").getBytes(StandardCharsets.UTF_8));
    }
}

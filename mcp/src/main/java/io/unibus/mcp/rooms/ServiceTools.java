package io.unibus.mcp.rooms;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.internal.inspect.JobSuccessors;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.SignalOutcome;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.FileViews;
import io.unibus.gateway.view.JobLookup;
import io.unibus.gateway.view.QuestionText;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The tools {@code call}, {@code submit_job} and {@code signal_job}, and {@code read} of a job. */
final class ServiceTools {
    private static final Pattern ANSWER = Pattern.compile("answer ([0-9a-f]{32})");

    private final RoomAccess access;

    ServiceTools(RoomAccess access) {
        this.access = access;
    }

    JsonMap call(ToolArguments arguments, ToolClock clock) throws InterruptedException {
        clock.allowWait(arguments.seconds("timeout_seconds"));
        CallRequest request = CallRequest.to(arguments.text("service")).text(arguments.text("text"));
        BusRoom room = access.room(arguments.text("room")).bus();
        request = arguments
                .optionalText("from")
                .map(name -> member(room, name))
                .map(request::from)
                .orElse(request);
        // A time-out of zero would stand for none.
        try (OutgoingCall call = room.stream(request.timeout(clock.waitLeft().plusMillis(1)))) {
            return reply(call);
        }
    }

    private static Endpoint member(BusRoom room, String name) {
        List<Endpoint> named = room.verify().stream()
                .flatMap(chain -> chain.state().members().values().stream())
                .filter(member -> member.endpoint().nkey().equals(name)
                        || member.name().map(MemberName::value).equals(Optional.of(name)))
                .map(ChainMember::endpoint)
                .toList();
        if (named.size() != 1) {
            throw new ToolException(
                    ToolException.INVALID_ARGUMENT,
                    "`from` names " + named.size() + " members of this room. Give an endpoint that `who` lists.");
        }
        return named.get(0);
    }

    /** Reads a reply to its end, so that only its worker decides how the call ends, and keeps its beginning. */
    private static JsonMap reply(OutgoingCall call) {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        long length = 0;
        try {
            InputStream input = call.input();
            byte[] chunk = new byte[8192];
            for (int count = input.read(chunk); count >= 0; count = input.read(chunk)) {
                head.write(chunk, 0, Math.min(count, UntrustedText.MAX_BYTES - head.size()));
                length += count;
            }
            return ToolResult.of(
                    workerOf(call).with(UntrustedText.FIELD, UntrustedText.of(head.toByteArray(), length)));
        } catch (IOException e) {
            RuntimeException failure =
                    e.getCause() instanceof CallException cause ? cause : new UncheckedIOException(e);
            JsonMap part = Json.object().with(UntrustedText.FIELD, UntrustedText.of(head.toByteArray(), length));
            return ToolResult.failure(
                    failure, length == 0 ? workerOf(call) : workerOf(call).with("partial_reply", part));
        }
    }

    private static JsonMap workerOf(OutgoingCall call) {
        return call.worker()
                .map(worker -> Json.object().with("worker", MemberJson.of(worker.endpoint(), worker.name())))
                .orElse(Json.object());
    }

    JsonMap submitJob(ToolArguments arguments, ToolClock clock) throws InterruptedException {
        clock.allowWait(arguments.seconds("wait_seconds"));
        JobRequest request = JobRequest.to(arguments.text("service")).text(arguments.text("text"));
        request = arguments.optionalText("key").map(request::key).orElse(request);
        JobQueue jobs = jobsOf(arguments);
        return outcome(jobs, jobs.submit(request), clock);
    }

    JsonMap readJob(ToolArguments arguments, ToolClock clock) throws InterruptedException {
        clock.allowWait(arguments.seconds("wait_seconds"));
        JobQueue jobs = jobsOf(arguments);
        return outcome(jobs, find(jobs, arguments), clock);
    }

    JsonMap signalJob(ToolArguments arguments) throws InterruptedException {
        if (!send(find(jobsOf(arguments), arguments), arguments.text("name"), arguments.smallText("text"))) {
            throw new ToolException(
                    "signal-repeated", "You have sent this job a signal of that name before. Only that one counts.");
        }
        return ToolResult.of(Json.object()
                .with("stored", true)
                .with("next", "The job decides whom it accepts. Use `read` with job_id to see whether it goes on."));
    }

    /** Sends a signal. One for a question is checked like any answer, also if that question has been replaced. */
    private static boolean send(JobHandle job, String name, byte[] text) {
        Optional<OpenQuestion> open = job.questions().stream()
                .filter(question -> name.contains(question.id()))
                .findFirst();
        if (open.flatMap(question -> textOf(question).get("cut")).isPresent()) {
            throw new ToolException(
                    "too-large",
                    "This question is too long to be shown whole. Ask your user to read it with `unibus job questions`,"
                            + " and to answer it with `unibus job answer`.");
        }
        Optional<String> question = open.map(OpenQuestion::id).or(() -> storedQuestionIn(name, job));
        return question.isPresent()
                ? job.answer(new String(text, StandardCharsets.UTF_8), Optional.empty(), question)
                : job.signal(name, MessageType.TEXT, text) != SignalOutcome.REPEATED;
    }

    /** Returns the id in the name of a signal, if the job has asked such a question. The name of its step ends with that id. */
    private static Optional<String> storedQuestionIn(String signal, JobHandle job) {
        return Optional.of(ANSWER.matcher(signal))
                .filter(Matcher::lookingAt)
                .map(name -> name.group(1))
                .filter(id -> job.details().steps().stream().anyMatch(step -> step.endsWith("↻" + id)));
    }

    private JobQueue jobsOf(ToolArguments arguments) throws InterruptedException {
        return access.room(arguments.text("room")).bus().jobs();
    }

    private static JobHandle find(JobQueue jobs, ToolArguments arguments) {
        return jobs.find(arguments.text("job_id"))
                .orElseThrow(() -> new ToolException(
                        "job-not-found",
                        JobLookup.withLoss(
                                "This room has no such job. Check room and job_id; or it has expired", jobs)));
    }

    private static JsonMap outcome(JobQueue jobs, JobHandle job, ToolClock clock) {
        try {
            JobContent result = job.await(clock.waitLeft()).content();
            JsonMap done = describe(JobSuccessors.latest(jobs, job).info())
                    .with("state", "done")
                    .with(UntrustedText.FIELD, beginningOf(result));
            return ToolResult.of(Json.object().with("job", done));
        } catch (ClientException e) {
            JobHandle latest = JobSuccessors.latest(jobs, job);
            JobInfo info = latest.info();
            if (e instanceof CallException call && call.code().equals(CallException.DEADLINE)) {
                JsonMap open = describe(info)
                        .withAll(jobs.hasFlows() ? waitOf(latest) : Json.object())
                        .with(
                                "state",
                                info.state() == JobInfo.State.WAITING
                                        ? "waiting"
                                        : "running") // also if it has just ended
                        .with("next", adviceFor(jobs, latest.details()));
                return ToolResult.of(Json.object().with("job", open));
            }
            return ToolResult.failure(e, Json.object().with("job", describe(info)));
        }
    }

    private static String adviceFor(JobQueue jobs, JobDetails job) {
        String how = " by `read` with this room, this id as job_id, and wait_seconds.";
        if (job.undo().isPresent()) {
            return "It has failed or was cancelled, and only undoes its steps. Get its end" + how;
        }
        boolean isPaused = job.info().state() == JobInfo.State.WAITING
                && jobs.stats().services().stream()
                        .anyMatch(counts -> counts.service().equals(job.info().service())
                                && counts.pause().isPresent());
        return (isPaused ? "Its service is paused until a person resumes it, so tell your user. " : "")
                + "Get the result" + how;
    }

    private static JsonMap waitOf(JobHandle handle) {
        JobDetails job = handle.details();
        JsonMap wait = Json.object()
                .withOptional(
                        "waits_for", job.waitsFor().map(reason -> reason.name().toLowerCase(Locale.ROOT)));
        Optional<OpenQuestion> question = handle.question();
        return job.awaitedSignal()
                .filter(name -> question.stream().allMatch(open -> name.contains(open.id())))
                .or(() -> question.map(open -> "answer " + open.id())) // before the job has parked
                .map(name -> UntrustedText.of(name, UntrustedText.MAX_SIZE))
                .map(name -> wait.with("awaited_signal", Json.object().with(UntrustedText.FIELD, name))
                        .withAll(question.map(ServiceTools::questionOf).orElse(Json.object())))
                .orElse(wait);
    }

    private static JsonMap questionOf(OpenQuestion question) {
        return Json.object().with("question", Json.object().with(UntrustedText.FIELD, textOf(question)));
    }

    private static JsonMap textOf(OpenQuestion question) {
        String choices = question.choices().isEmpty() ? "" : "\n\nChoices:\n" + String.join("\n", question.choices());
        return UntrustedText.of(QuestionText.visible(question.text() + choices), UntrustedText.MAX_SIZE);
    }

    /** Reads only as much of a result as a model is shown, since it may be a file of any size. */
    private static JsonMap beginningOf(JobContent result) {
        try (InputStream in = result.stream()) {
            return UntrustedText.of(in.readNBytes(UntrustedText.MAX_BYTES), result.size())
                    .withAll(FileViews.reference(result).orElse(Json.object()));
        } catch (IOException e) {
            throw e.getCause() instanceof ClientException cause ? cause : new UncheckedIOException(e);
        }
    }

    private static JsonMap describe(JobInfo job) {
        JsonMap json = Json.object()
                .with("id", job.id())
                .with("state", job.state().name().toLowerCase(Locale.ROOT));
        return job.worker()
                .map(worker -> json.with("worker", MemberJson.of(worker, job.workerName())))
                .orElse(json);
    }
}

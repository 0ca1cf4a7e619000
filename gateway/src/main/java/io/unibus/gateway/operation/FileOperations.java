package io.unibus.gateway.operation;

import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.client.file.FileUpload;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.FileViews;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.Item;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.frame.MessageType;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The methods for stored files, and for the contents of jobs that are files. */
final class FileOperations {

    static final int PART_BYTES = 256 << 10;

    private FileOperations() {}

    /**
     * Answers a request with work on this thread, which the end of the request or a time-out interrupts. The time-out is reported when
     * the work has stopped, so that the program can use the same path again at once.
     */
    static void answer(OpenRequest request, Optional<Duration> timeout, Callable<JsonMap> work) {
        FutureTask<JsonMap> task = new FutureTask<>(work);
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        var unused = timer.thenRun(() -> task.cancel(true));
        if (timeout.isPresent()) {
            timer.completeOnTimeout(true, timeout.get().toMillis(), TimeUnit.MILLISECONDS);
        }
        request.onCutShort(() -> task.cancel(true));
        task.run();
        timer.cancel(false);
        Thread.interrupted();
        try {
            request.succeed(task.get());
        } catch (CancellationException e) {
            request.fail(GatewayException.of(new CallException(
                    CallException.DEADLINE, "the file was not downloaded within the time-out: give a longer one")));
        } catch (ExecutionException e) {
            request.fail(
                    e.getCause() instanceof InterruptedException
                            ? GatewayException.closed()
                            : GatewayException.of(Objects.requireNonNull(e.getCause())));
        } catch (InterruptedException e) {
            throw new IllegalStateException("the task is done, so nothing waits", e);
        }
    }

    /** Answers like {@link #answer}, when it is the turn of this transfer. */
    private static void transfer(OpenRequest request, Supplier<JsonMap> work) {
        answer(request, Optional.empty(), () -> inTurn(request, work));
    }

    private static JsonMap inTurn(OpenRequest request, Supplier<JsonMap> work) throws InterruptedException {
        Runnable release = request.gateway().limits().awaitTransfer();
        try {
            return work.get();
        } finally {
            release.run();
        }
    }

    /** Answers with work that stores jobs. An upload leaves this thread, which other requests share. */
    static void storeJobs(OpenRequest request, List<JobRequest> jobs, Supplier<JsonMap> work) {
        Supplier<JsonMap> inOrder = () -> request.write(jobs.size(), work);
        if (jobs.stream().anyMatch(job -> job.content().size() > job.inlineLimit())) {
            request.turn().execute(request.gateway().threads(), () -> transfer(request, inOrder));
        } else {
            request.succeed(inOrder.get());
        }
    }

    private static Optional<Path> pathOf(OpenRequest request, JsonMap params) {
        Optional<String> path = params.text("path");
        if (path.isPresent() && !request.session().outlet().mayNamePaths()) {
            throw GatewayException.invalidParams("only the program that has started the gateway may name a path");
        }
        if (path.filter(text ->
                        (text.endsWith("/") || text.endsWith(File.separator)) && !Files.isDirectory(Path.of(text)))
                .isPresent()) {
            throw new UncheckedIOException(new IOException(
                    path.get() + " ends in a slash, but there is no such directory: create it, or name a file"));
        }
        return path.map(Path::of);
    }

    /** Returns the body or the local file of a request; empty if it has neither. */
    static Optional<JobContent> contentOf(OpenRequest request, JsonMap params) {
        Optional<Content> body = Content.read(params);
        Optional<Path> path = pathOf(request, params).or(() -> StagedFile.find(request, params));
        if (body.isPresent() && path.isPresent()) {
            throw GatewayException.invalidParams("give a body or a path, not both");
        }
        return body.map(given -> JobContent.of(given.type(), given.bytes()))
                .or(() -> path.map(file ->
                        JobContent.of(params.text("type").map(MessageType::new).orElse(MessageType.BYTES), file)));
    }

    static JobContent requiredContent(OpenRequest request, JsonMap params) {
        return contentOf(request, params)
                .orElseThrow(() -> GatewayException.invalidParams("give text, data or a path"));
    }

    static void put(OpenRequest request, JsonMap params) {
        JobContent content = requiredContent(request, params);
        FileUpload named = FileUpload.of(params.requiredText("name"), content.size(), content::stream);
        FileUpload typed = params.text("type").isPresent() ? named.type(content.type()) : named;
        FileUpload upload = Params.duration(params, "keep_ms").map(typed::keep).orElse(typed);
        transfer(request, () -> FileViews.file(request.room(params).files().put(upload)));
    }

    static void get(OpenRequest request, JsonMap params) {
        get(request, params, FileViews::file);
    }

    /** Saves a file, or else answers with a view of it. */
    static void get(OpenRequest request, JsonMap params, Function<StoredFile, JsonMap> view) {
        Optional<Duration> timeout = Params.duration(params, "timeout_ms").filter(limit -> !limit.isZero());
        RoomFiles files = request.room(params).files();
        String name = params.requiredText("name");
        Optional<Path> target = pathOf(request, params);
        answer(
                request,
                timeout,
                () -> target.isEmpty()
                        ? view.apply(files.find(name))
                        : inTurn(request, () -> save(files, name, target.get())));
    }

    private static JsonMap save(RoomFiles files, String name, Path target) {
        StoredFile file = files.find(name);
        return FileViews.file(file)
                .with("path", files.download(file.id(), target).toString());
    }

    static void read(OpenRequest request, JsonMap params) {
        read(request, params, RoomFiles::open, JsonViews::part);
    }

    /** Passes on the content that a function opens, with a view of each part. */
    static void read(
            OpenRequest request,
            JsonMap params,
            BiFunction<RoomFiles, String, InputStream> open,
            Function<CallPart, Item> view) {
        Runnable release = request.gateway().limits().admitRead();
        try {
            answer(request, Optional.empty(), () -> {
                try (InputStream in = open.apply(request.room(params).files(), params.requiredText("name"))) {
                    passParts(request, in, view);
                    return Json.object();
                }
            });
        } finally {
            release.run();
        }
    }

    private static void passParts(OpenRequest request, InputStream in, Function<CallPart, Item> view)
            throws IOException, InterruptedException {
        request.items().open();
        byte[] part = in.readNBytes(PART_BYTES);
        while (part.length > 0 && request.items().put(view.apply(new CallPart(MessageType.BYTES, part)))) {
            part = in.readNBytes(PART_BYTES);
        }
    }

    static JsonMap list(OpenRequest request, JsonMap params) {
        RoomFiles files = request.room(params).files();
        boolean all = params.bool("all").orElse(false);
        return Json.object().with("files", JsonViews.list(all ? files.listAll() : files.list(), FileViews::file));
    }

    static JsonMap delete(OpenRequest request, JsonMap params) {
        request.room(params).files().delete(params.requiredText("name"));
        return Json.object();
    }
}

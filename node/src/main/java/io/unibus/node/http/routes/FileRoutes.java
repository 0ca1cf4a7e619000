package io.unibus.node.http.routes;

import io.unibus.node.control.AdmittedCaller;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.http.exchange.HttpAnswer;
import io.unibus.node.http.exchange.Problem;
import io.unibus.node.http.exchange.ProblemMapper;
import io.unibus.node.http.exchange.RouteRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FilePage;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.FileStatus;
import io.unibus.protocol.internal.file.SealedDescriptor;
import io.unibus.store.Outcome;
import io.unibus.streams.file.FileAccess;
import io.unibus.streams.file.NodeFiles;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Answers the requests of members for stored files. Thread-safe. */
final class FileRoutes {
    /** Leaves workers for the other routes while a stream has no leader. */
    private static final int MAX_REQUESTS = 10;

    /** With more than 1 MiB in flight, a slow route between nodes delays the messages of all rooms. */
    private static final int MAX_CHUNKS = 4;

    private static final long REQUEST_WAIT_MILLIS = 200;
    private static final long CHUNK_WAIT_MILLIS = 1_000;
    private static final Problem BUSY =
            Problem.of(503, "busy", "This node is moving as many files as it can at a time; try again.");

    private final ControlPlane control;
    private final NodeFiles files;
    private final Semaphore requests = new Semaphore(MAX_REQUESTS, true);
    private final Semaphore chunks = new Semaphore(MAX_CHUNKS, true);

    FileRoutes(ControlPlane control, NodeFiles files) {
        this.control = control;
        this.files = files;
    }

    HttpAnswer list(AdmittedCaller caller, RouteRequest request) {
        return answer(
                caller,
                request,
                room -> Outcome.done(HttpAnswer.json(
                        200,
                        room.list(
                                request.query("after").map(FileId::new),
                                request.limit(FilePage.MAX_FILES),
                                flag(request, "all"))::writeFields)));
    }

    HttpAnswer reserve(AdmittedCaller caller, RouteRequest request) {
        FileReservation wanted = body(request, FileReservation::fromJson);
        return answer(
                caller,
                request,
                room -> room.reserve(request.fileId(), wanted, caller.isAdmin(), flag(request, "new_job"))
                        .map(FileRoutes::answerOf));
    }

    HttpAnswer status(AdmittedCaller caller, RouteRequest request) {
        return answer(caller, request, room -> room.status(request.fileId()).map(FileRoutes::answerOf));
    }

    HttpAnswer delete(AdmittedCaller caller, RouteRequest request) {
        return answer(caller, request, room -> room.delete(request.fileId()).map(id -> HttpAnswer.noContent()));
    }

    HttpAnswer write(AdmittedCaller caller, RouteRequest request) {
        return answer(
                caller,
                request,
                room -> within(
                        chunks,
                        CHUNK_WAIT_MILLIS,
                        () -> room.write(request.fileId(), request.chunk(), request.body())
                                .map(id -> HttpAnswer.noContent())));
    }

    HttpAnswer read(AdmittedCaller caller, RouteRequest request) {
        return answer(
                caller,
                request,
                room -> within(
                        chunks,
                        CHUNK_WAIT_MILLIS,
                        () -> room.read(request.fileId(), request.chunk())
                                .map(bytes ->
                                        new HttpAnswer(200, FileReservation.CHUNK_TYPE, level -> bytes, Map.of()))));
    }

    HttpAnswer complete(AdmittedCaller caller, RouteRequest request) {
        SealedDescriptor descriptor = body(request, json -> new SealedDescriptor(json.requiredString("descriptor")));
        return answer(
                caller,
                request,
                room -> room.complete(request.fileId(), descriptor).map(FileRoutes::answerOf));
    }

    HttpAnswer attach(AdmittedCaller caller, RouteRequest request) {
        long position = body(request, json -> json.requiredLong("position"));
        if (position < 0) {
            throw new MalformedException("file", "position is a position of the queue's log, 0 or more");
        }
        return answer(
                caller, request, room -> room.attach(request.fileId(), position).map(id -> HttpAnswer.noContent()));
    }

    private static boolean flag(RouteRequest request, String name) {
        String value = request.query(name).orElse("false");
        if (!value.matches("true|false")) {
            throw new MalformedException("file", name + " is true or false");
        }
        return value.equals("true");
    }

    private static <T> T body(RouteRequest request, Function<JsonObject, T> fields) {
        JsonObject json = request.json();
        T value = fields.apply(json);
        json.refuseUnknownFields();
        return value;
    }

    private static HttpAnswer answerOf(FileStatus status) {
        return HttpAnswer.json(200, status::writeFields);
    }

    private HttpAnswer answer(
            AdmittedCaller caller, RouteRequest request, Function<FileAccess, Outcome<HttpAnswer>> work) {
        Outcome<HttpAnswer> outcome = control.findAsMember(caller, request.room())
                .flatMap(room ->
                        within(requests, REQUEST_WAIT_MILLIS, () -> files.serve(room, caller.endpoint(), work)));
        if (outcome instanceof Outcome.Done<HttpAnswer> done) {
            return done.value();
        }
        return ProblemMapper.of(((Outcome.Refused<HttpAnswer>) outcome).rejection())
                .answer();
    }

    private static Outcome<HttpAnswer> within(Semaphore permits, long waitMillis, Supplier<Outcome<HttpAnswer>> work) {
        try {
            if (permits.tryAcquire(waitMillis, TimeUnit.MILLISECONDS)) {
                try {
                    return work.get();
                } finally {
                    permits.release();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Outcome.done(BUSY.answer());
    }
}

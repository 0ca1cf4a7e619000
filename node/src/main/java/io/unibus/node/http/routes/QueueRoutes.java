package io.unibus.node.http.routes;

import io.unibus.node.control.AdmittedCaller;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.http.exchange.HttpAnswer;
import io.unibus.node.http.exchange.Problem;
import io.unibus.node.http.exchange.ProblemMapper;
import io.unibus.node.http.exchange.RouteRequest;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import io.unibus.store.Outcome;
import io.unibus.streams.history.queue.FramePage;
import io.unibus.streams.history.queue.QueueAccess;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Answers the requests of members for the checkpoints and frames of queues. Only a few run at a time, which limits their memory and
 * leaves workers for the other routes while a stream has no leader. Thread-safe.
 */
final class QueueRoutes {
    private static final int MAX_AT_ONCE = 6;
    /** Lets a burst pass, as when many workers start together. */
    private static final long WAIT_MILLIS = 200;

    private static final Problem BUSY =
            Problem.of(503, "busy", "This node is serving as many queues as it can at a time; try again.");

    private final ControlPlane control;
    private final Semaphore permits = new Semaphore(MAX_AT_ONCE, true);

    QueueRoutes(ControlPlane control) {
        this.control = control;
    }

    HttpAnswer list(AdmittedCaller caller, RouteRequest request) {
        return answer(caller, request, queue -> {
            List<StoredCheckpoint> checkpoints = request.query("salvage").equals(Optional.of("true"))
                    ? queue.remainingCheckpoints(caller.endpoint())
                    : queue.checkpoints();
            List<String> names =
                    checkpoints.stream().map(StoredCheckpoint::name).toList();
            return Outcome.done(HttpAnswer.json(200, json -> json.strings("checkpoints", names)));
        });
    }

    HttpAnswer upload(AdmittedCaller caller, RouteRequest request) {
        return answer(
                caller,
                request,
                queue -> control.findWithRight(caller, request.room(), "serve", MemberRights::mayServeAny)
                        .flatMap(room ->
                                queue.store(caller.endpoint(), request.upload(), request.part(), request.body()))
                        .map(upload -> HttpAnswer.noContent()));
    }

    HttpAnswer read(AdmittedCaller caller, RouteRequest request) {
        return answer(
                caller,
                request,
                queue -> queue.read(request.checkpoint(), request.part()).map(QueueRoutes::answerOf));
    }

    private static HttpAnswer answerOf(QueueAccess.Part part) {
        return new HttpAnswer(200, CheckpointUpload.MEDIA_TYPE, level -> part.bytes(), Map.of())
                .withHeader(CheckpointUpload.ID_HEADER, part.upload().id())
                .withHeader(
                        CheckpointUpload.SIZE_HEADER,
                        String.valueOf(part.upload().size()));
    }

    HttpAnswer frames(AdmittedCaller caller, RouteRequest request) {
        return answer(
                caller,
                request,
                queue -> Outcome.done(
                        HistoryFormat.of(request).answer(queue.frames(request.positions(FramePage.MAX_POSITIONS)))));
    }

    private HttpAnswer answer(
            AdmittedCaller caller, RouteRequest request, Function<QueueAccess, Outcome<HttpAnswer>> work) {
        Outcome<HttpAnswer> outcome = control.queue(caller, request.room()).flatMap(queue -> {
            if (!awaitPermit()) {
                return Outcome.done(BUSY.answer());
            }
            try {
                return work.apply(queue).map(answer -> answer.writtenFor(request.level()));
            } finally {
                permits.release();
            }
        });
        if (outcome instanceof Outcome.Done<HttpAnswer> done) {
            return done.value();
        }
        return ProblemMapper.of(((Outcome.Refused<HttpAnswer>) outcome).rejection())
                .answer();
    }

    private boolean awaitPermit() {
        try {
            return permits.tryAcquire(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}

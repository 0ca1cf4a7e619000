package io.unibus.node.http.routes;

import io.unibus.node.control.AdmittedCaller;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.http.exchange.HttpAnswer;
import io.unibus.node.http.exchange.Problem;
import io.unibus.node.http.exchange.ProblemMapper;
import io.unibus.node.http.exchange.RouteRequest;
import io.unibus.store.Outcome;
import io.unibus.streams.history.RoomHistories;
import io.unibus.streams.history.stream.RecordPage;
import java.util.concurrent.Semaphore;

/**
 * Answers requests for pages of histories. A page can have several MiB, so only a few are read and encoded at a time;
 * the transport limits the memory of those that clients have not taken yet. Thread-safe.
 */
final class HistoryRoute {
    private static final int MAX_AT_ONCE = 8;

    private static final Problem BUSY =
            Problem.of(503, "busy", "This node is reading as many histories as it can at a time; try again.");

    private final ControlPlane control;
    private final Semaphore permits = new Semaphore(MAX_AT_ONCE);

    HistoryRoute(ControlPlane control) {
        this.control = control;
    }

    HttpAnswer answer(AdmittedCaller caller, RouteRequest request) {
        if (!permits.tryAcquire()) {
            return BUSY.answer();
        }
        try {
            Outcome<RecordPage> outcome =
                    control.history(caller, request.room(), request.after(), request.limit(RoomHistories.MAX_RECORDS));
            if (outcome instanceof Outcome.Done<RecordPage> done) {
                return HistoryFormat.of(request).answer(done.value()).writtenFor(request.level());
            }
            return ProblemMapper.of(((Outcome.Refused<RecordPage>) outcome).rejection())
                    .answer();
        } finally {
            permits.release();
        }
    }
}

package io.unibus.gateway.operation;

import io.unibus.client.job.JobQueue;
import io.unibus.client.job.MetricsServer;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.Item;
import java.io.UncheckedIOException;

/** The method {@code jobs.metrics}, which serves the metrics of a queue for as long as its stream lasts. */
final class MetricsStream {
    private MetricsStream() {}

    static void serve(OpenRequest request, JsonMap params) {
        MetricsServer server = listen(request.roomUntilItEnds(params).jobs(), params.requiredText("listen"));
        request.onEnd(server::close);
        request.items().open();
        request.items().offerOrFail(new Item(Json.object().with("address", server.address()), 0));
    }

    private static MetricsServer listen(JobQueue queue, String address) {
        try {
            return queue.serveMetrics(address);
        } catch (UncheckedIOException e) {
            throw new GatewayException("cannot-listen", String.valueOf(e.getMessage()));
        }
    }
}

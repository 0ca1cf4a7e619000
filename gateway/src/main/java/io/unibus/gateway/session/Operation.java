package io.unibus.gateway.session;

import io.unibus.gateway.json.JsonMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One method of the gateway.
 *
 * @param code answers the request, now or later, or throws
 * @param onArrival runs at once, while the code may still wait for its place, and never waits itself
 * @param orderKeys gives the keys of a request in the {@link WriteOrder}, and accepts any params
 */
public record Operation(
        OpenRequest.Kind kind,
        Place place,
        BiConsumer<OpenRequest, JsonMap> code,
        BiConsumer<OpenRequest, JsonMap> onArrival,
        Function<JsonMap, Set<?>> orderKeys) {
    public Operation(
            OpenRequest.Kind kind,
            Place place,
            BiConsumer<OpenRequest, JsonMap> code,
            BiConsumer<OpenRequest, JsonMap> onArrival) {
        this(kind, place, code, onArrival, params -> Set.of());
    }

    public Operation(OpenRequest.Kind kind, Place place, BiConsumer<OpenRequest, JsonMap> code) {
        this(kind, place, code, (request, params) -> {});
    }

    /** The places at which the code of a method runs. */
    public enum Place {
        /** On the thread that has read the request, for code that never waits. */
        AT_ONCE,
        /** At once, and within no limit, since the job that it belongs to bounds it. */
        UNCOUNTED,
        WORKER,
        /** Among the writes, which hold up no other request while they wait for the node. */
        WRITER,
        OWN_THREAD,
        /** On its own light thread, since each of many running jobs may wait in it. */
        STEP,
        /** On its own thread, and counted apart, since it follows a job or values for as long as the program likes. */
        FOLLOWS,
        /** Like a short task, and counted apart, since one request may need thousands of staged files. */
        STAGES,
        /** After the session's earlier requests of this method in this room. */
        IN_ORDER,
        /** After the beginnings of the session's earlier calls in this room, whatever their method. */
        CALLS,
        /** On a few threads for the waits in this room, since the search for a job may take long. */
        RESULTS,
        /** After the earlier beginnings and ends of such streams in this room, so that a name that was given up is free. */
        REGISTRY
    }
}

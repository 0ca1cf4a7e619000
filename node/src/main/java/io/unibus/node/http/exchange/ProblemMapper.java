package io.unibus.node.http.exchange;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.store.Rejection;
import io.unibus.store.RejectionCode;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.errors.StoreMigratedException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.streams.file.FilesUnavailableException;
import io.unibus.streams.history.queue.QueueDamagedException;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps rejections and exceptions to HTTP problems. Nothing else does. */
public final class ProblemMapper {
    private static final Logger log = LoggerFactory.getLogger(ProblemMapper.class);

    /** Replaces the message of the store, which can contain paths of this host and is for the log only. */
    private static final String STORE_UNAVAILABLE =
            "The store of this node is not available now; nothing was written; try again.";

    private static final String STORE_MIGRATED = "The control plane of this node was migrated to a cluster;"
            + " nothing was written, and this is permanent; use a node of the cluster, which runs with --store kv.";

    private static final String QUORUM_UNCONFIRMED = "No quorum of the cluster confirmed this node's data in time,"
            + " so it cannot decide; nothing was written; try again, or use another node.";

    private static final String HISTORY_UNAVAILABLE =
            "The history of this room cannot be read now; try again, or use another node.";

    private static final String OUTCOME_UNKNOWN =
            "The write may or may not have happened: read before you write again.";

    private ProblemMapper() {}

    public static Problem of(Rejection rejection) {
        int status = status(rejection.type().kind());
        return new Problem(status, rejection.code(), rejection.detail(), json -> writeFacts(rejection, json));
    }

    private static void writeFacts(Rejection rejection, JsonWriter json) {
        if (rejection instanceof Rejection.EpochConflict conflict) {
            json.field("current_epoch", conflict.current().number());
        } else if (rejection instanceof Rejection.KeysDoNotCoverMembers cover) {
            json.strings("missing", nkeys(cover.missing()));
            json.strings("extra", nkeys(cover.extra()));
        } else if (rejection instanceof Rejection.ChainConflict conflict) {
            json.object("head", head -> {
                head.field("number", conflict.head().number());
                head.field("hash", conflict.head().hash().hex());
            });
        } else if (rejection instanceof Rejection.LinkDoesNotMatch mismatch) {
            json.field("reason", mismatch.reason());
        }
    }

    private static int status(RejectionCode.Kind kind) {
        return switch (kind) {
            case NOT_FOUND -> 404;
            case FORBIDDEN -> 403;
            case CONFLICT -> 409;
            case INVALID -> 422;
            case TOO_FAST -> 429;
        };
    }

    /**
     * Returns the problem for an exception, and logs what an operator must know. The answer never contains more than a
     * sentence.
     */
    public static Problem of(Throwable fault, String request) {
        if (fault instanceof ProblemException known) {
            return known.problem();
        }
        if (fault instanceof MalformedException malformed) {
            return Problem.of(400, "malformed-" + malformed.what(), malformed.getMessage());
        }
        if (fault instanceof StoreUnavailableException unavailable) {
            log.warn("{} was refused: {}", request, unavailable.getMessage());
            return Problem.of(503, "store-unavailable", STORE_UNAVAILABLE);
        }
        if (fault instanceof StoreMigratedException migrated) {
            log.warn("{} was refused: {}", request, migrated.getMessage());
            return Problem.of(503, Problem.MIGRATED, STORE_MIGRATED);
        }
        if (fault instanceof QuorumUnconfirmedException) { // the store logs the loss and the return of the quorum
            log.debug("{} was denied: {}", request, fault.getMessage());
            return quorumUnconfirmed();
        }
        if (fault instanceof QueueDamagedException damaged) {
            return Problem.of(409, "queue-damaged", String.valueOf(damaged.getMessage()));
        }
        if (fault instanceof StreamUnavailableException unavailable) {
            log.warn("{} was refused: {}", request, unavailable.getMessage());
            return Problem.of(503, "history-unavailable", HISTORY_UNAVAILABLE);
        }
        if (fault instanceof FilesUnavailableException unavailable) {
            log.warn("{} was refused: {}", request, unavailable.getMessage());
            return Problem.of(503, "files-unavailable", unavailable.detail());
        }
        if (fault instanceof OutcomeUnknownException unknown) {
            log.warn("{} has an unknown outcome: {}", request, unknown.getMessage());
            return Problem.of(503, "outcome-unknown", OUTCOME_UNKNOWN);
        }
        String incident = UUID.randomUUID().toString();
        if (fault instanceof StoreUnusableException) {
            log.error("{} failed, incident {}: {}", request, incident, fault.getMessage());
            return Problem.of(
                    500, "store-unusable", "The store of this node needs its operator; incident " + incident + ".");
        }
        log.error("{} failed, incident {}", request, incident, fault);
        return Problem.of(
                500,
                "internal-error",
                "This node failed to answer; its log has the reason, incident " + incident + ".");
    }

    public static Problem quorumUnconfirmed() {
        return Problem.of(503, "quorum-unconfirmed", QUORUM_UNCONFIRMED);
    }

    private static List<String> nkeys(Collection<Endpoint> endpoints) {
        return endpoints.stream().map(Endpoint::nkey).toList();
    }
}

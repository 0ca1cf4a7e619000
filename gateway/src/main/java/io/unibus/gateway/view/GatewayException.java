package io.unibus.gateway.view;

import io.unibus.client.AmbiguousRoomException;
import io.unibus.client.CallException;
import io.unibus.client.ClientClosedException;
import io.unibus.client.ClientException;
import io.unibus.client.IdentityException;
import io.unibus.client.MessageDroppedException;
import io.unibus.client.OutboxFullException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.OutdatedLibraryException;
import io.unibus.client.ProblemException;
import io.unibus.client.RevokedException;
import io.unibus.client.RoomForgedException;
import io.unibus.client.RoomForkedException;
import io.unibus.client.RoomRolledBackException;
import io.unibus.client.SealingException;
import io.unibus.client.StateDirectoryException;
import io.unibus.client.UnexpectedAnswerException;
import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import io.unibus.client.job.JobFailureException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.JsonRpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The failure of a request, with the code by which programs decide. */
public final class GatewayException extends RuntimeException {
    /** The log of the failures that no program is told of. */
    public static final System.Logger LOG = System.getLogger("io.unibus.gateway.Gateway");

    private static final long serialVersionUID = 1L;
    private static final int APPLICATION_ERROR = -32000;

    private static final Map<String, Integer> NUMBERS = Map.of(
            "parse-error", JsonRpc.PARSE_ERROR,
            "invalid-request", JsonRpc.INVALID_REQUEST,
            "line-too-long", JsonRpc.INVALID_REQUEST,
            "unknown-method", JsonRpc.METHOD_NOT_FOUND,
            "invalid-params", JsonRpc.INVALID_PARAMS,
            "internal", -32603,
            "cancelled", -32800);

    private static final Map<Class<?>, String> CODES = Map.ofEntries(
            Map.entry(AmbiguousRoomException.class, "ambiguous-room"),
            Map.entry(ClientClosedException.class, "closed"),
            Map.entry(IdentityException.class, "no-identity"),
            Map.entry(MessageDroppedException.class, "dropped"),
            Map.entry(OutboxFullException.class, "outbox-full"),
            Map.entry(OutcomeUnknownException.class, "outcome-unknown"),
            Map.entry(OutdatedLibraryException.class, "outdated-library"),
            Map.entry(RevokedException.class, "revoked"),
            Map.entry(RoomForgedException.class, "room-forged"),
            Map.entry(RoomForkedException.class, "room-forked"),
            Map.entry(RoomRolledBackException.class, "room-rolled-back"),
            Map.entry(SealingException.class, "sealing"),
            Map.entry(StateDirectoryException.class, "state-directory"),
            Map.entry(UnexpectedAnswerException.class, "unexpected-answer"),
            Map.entry(UnreachableException.class, "unreachable"),
            Map.entry(UntrustedNodeException.class, "untrusted-node"));

    private final String code;
    private final int number;
    private final transient JsonMap details;

    /** Creates a failure of the gateway itself. */
    public GatewayException(String code, String message) {
        this(code, NUMBERS.getOrDefault(code, APPLICATION_ERROR), message, null);
    }

    private GatewayException(String code, int number, String message, @Nullable Throwable cause) {
        this(code, number, message, cause, Json.object());
    }

    private GatewayException(String code, int number, String message, @Nullable Throwable cause, JsonMap details) {
        super(message, cause);
        this.details = details;
        this.code = code;
        this.number = number;
    }

    /** Returns the error for what an operation has thrown. Logs a failure that nobody has foreseen. */
    public static GatewayException of(Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return of(failure.getCause());
        }
        if (failure instanceof GatewayException known) {
            return known;
        }
        if (failure instanceof ClientException client) {
            return new GatewayException(codeOf(client), APPLICATION_ERROR, client.getMessage(), client);
        }
        if (failure instanceof JobFailureException job) {
            return of(new ProblemException(409, job.code(), String.valueOf(job.getMessage())))
                    .with("permanent", Json.of(job.delay().isEmpty()));
        }
        if (failure instanceof UncheckedIOException && failure.getCause() != null) {
            return of(failure.getCause());
        }
        if (failure instanceof IOException local) {
            return local.getCause() instanceof ClientException client
                    ? of(client)
                    : new GatewayException("local-file", FileViews.explain(local));
        }
        if (failure instanceof IllegalArgumentException) {
            return invalidParams(String.valueOf(failure.getMessage()));
        }
        LOG.log(System.Logger.Level.ERROR, "unexpected failure; please report it", failure);
        // Only the messages of unibus are known to hold no secret.
        String kind = failure.getClass().getName();
        String cause = kind.startsWith("io.unibus.") ? "'" + failure.getMessage() + "'" : kind;
        return new GatewayException("internal", "the gateway has failed with " + cause + ": see its log");
    }

    private static String codeOf(ClientException failure) {
        if (failure instanceof CallException call) {
            return call.code();
        }
        if (failure instanceof ProblemException problem) {
            return problem.code();
        }
        if (failure instanceof StateDirectoryException state && state.isInUse()) {
            return "state-in-use";
        }
        return CODES.getOrDefault(failure.getClass(), "internal");
    }

    public static GatewayException invalidParams(String message) {
        return new GatewayException("invalid-params", message);
    }

    public static GatewayException closed() {
        return new GatewayException("closed", "the gateway is ending");
    }

    /** Returns this error with a further field for the program. */
    public GatewayException with(String name, Json value) {
        return new GatewayException(code, number, getMessage(), getCause(), details.with(name, value));
    }

    /** Returns this error of a submission with a code that says whether its job may be stored. */
    public GatewayException ofSubmission(boolean wasSent) {
        return new GatewayException(
                wasSent ? "outcome-unknown" : "not-sent", number, getMessage(), getCause(), details);
    }

    /** Returns its further fields. */
    public JsonMap details() {
        return details;
    }

    public String code() {
        return code;
    }

    /** Returns the code of JSON-RPC. */
    public int number() {
        return number;
    }

    /** Returns {@code no}, {@code yes} or {@code unknown} if a call or a job has failed. */
    public Optional<String> ran() {
        return getCause() instanceof CallException call
                ? Optional.of(call.ran().name().toLowerCase(Locale.ROOT))
                : Optional.empty();
    }

    /** Returns the HTTP status of a node's refusal. */
    public OptionalInt status() {
        return getCause() instanceof ProblemException problem ? OptionalInt.of(problem.status()) : OptionalInt.empty();
    }

    /** Returns the message, which is never null. */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** Returns the error object of JSON-RPC. */
    public JsonMap toJson() {
        JsonMap data =
                Json.object().with("code", code).withOptional("ran", ran()).withAll(details);
        return Json.object()
                .with("code", number)
                .with("message", getMessage())
                .with("data", status().isPresent() ? data.with("status", status().getAsInt()) : data);
    }
}

package io.unibus.client.internal.runtime;

import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.StateDirectoryException;
import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.util.Optional;

/** Tells what a failure means for the work that met it. */
public final class ClientFailures {
    private ClientFailures() {}

    /** Returns whether the same request may succeed in a moment. */
    public static boolean isTransient(Throwable failure) {
        return failure instanceof UnreachableException
                || (failure instanceof StateDirectoryException state && state.isInUse())
                || (failure instanceof ProblemException problem
                        && (problem.status() >= 500
                                || problem.status() == 429
                                || (problem.status() == 401 && problem.code().startsWith("signature-"))));
    }

    /** Returns whether a node has said that its rooms have moved to a cluster for good. */
    public static boolean isMigration(Throwable failure) {
        return failure instanceof ProblemException problem && problem.hasCode("store-migrated");
    }

    /** Returns whether a failure says nothing about a room: the node has refused a request, or the disk was full. */
    public static boolean isOfCircumstances(ClientException failure) {
        return failure instanceof UnreachableException
                || failure instanceof ProblemException
                || failure instanceof UntrustedNodeException
                || (failure instanceof StateDirectoryException state
                        && (state.isInUse() || state.getCause() instanceof IOException));
    }

    /**
     * Returns a task for which every refusal by a node is transient. A refusal that is final shows in the list of rooms, which
     * ends the room and so the task.
     */
    public static Runnable despiteRefusals(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (ProblemException e) {
                throw new UnreachableException("the node refuses: " + e.getMessage(), e);
            }
        };
    }

    /** Logs a failure for which {@link #isOfCircumstances} holds. */
    public static void logUnchecked(RoomId room, ClientException failure) {
        String text = "cannot check room {0} yet: {1}";
        if (failure instanceof UnreachableException || failure instanceof ProblemException) {
            ClientLog.debug(text, room, failure.getMessage());
        } else {
            ClientLog.warn(text, room, failure.getMessage());
        }
    }

    /** Runs code of the program, and returns what it has thrown. Only an error of the Java machine itself is passed on. */
    public static Optional<Throwable> thrownBy(Runnable program) {
        try {
            program.run();
            return Optional.empty();
        } catch (InternalError | UnknownError e) {
            throw e;
        } catch (Throwable e) { // also a checked exception that the compiler did not see, or one allocation too large
            return Optional.of(e);
        }
    }
}

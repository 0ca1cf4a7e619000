package io.unibus.node.cli.operator;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.protocol.Endpoint;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Keeps {@code unibus user revoke} from leaving a queue without an owner, which nothing could undo. */
record LastOwnerCheck(Function<Endpoint, List<RevokedMembership>> roomsOf, Consumer<String> notices) {
    /** Throws if a user is the last owner of a queue, or if a later attempt could tell whether it is. */
    void requireOtherOwners(Supplier<Endpoint> user) {
        List<String> queues = queuesOnlyOf(user);
        if (!queues.isEmpty()) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    "nobody was revoked, since the user is the last owner of " + String.join(", ", queues)
                            + ", and a queue cannot get a new one afterwards. Let the user run `unibus room promote "
                            + queues.get(0) + " MEMBER` first. After a theft, add --force (last-owner)");
        }
    }

    private List<String> queuesOnlyOf(Supplier<Endpoint> user) {
        try {
            Endpoint endpoint = user.get();
            return roomsOf.apply(endpoint).stream()
                    .filter(listed -> listed.isQueueOnlyOf(endpoint))
                    .map(listed -> listed.room().subject().toString())
                    .toList();
        } catch (StoreException | FatalException | ClientException e) {
            if (isTransient(e)) {
                notices.accept("nobody was revoked, since it is unknown whether the user is the last owner of a queue."
                        + " Try again, or add --force");
                throw e;
            }
            return List.of(); // no damaged room may hold up a revocation, which reports what it meets itself
        }
    }

    private static boolean isTransient(RuntimeException failure) {
        return failure instanceof StoreUnavailableException
                || failure instanceof QuorumUnconfirmedException
                || failure instanceof UnreachableException
                || (failure instanceof ProblemException problem
                        && (problem.status() == 429 || problem.status() >= 500));
    }
}

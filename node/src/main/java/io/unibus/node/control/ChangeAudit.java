package io.unibus.node.control;

import io.unibus.node.audit.AskedChange;
import io.unibus.node.audit.AuditLog;
import io.unibus.protocol.Endpoint;
import io.unibus.store.Outcome;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreMigratedException;
import io.unibus.store.errors.StoreUnusableException;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Writes requested changes and their answers to the audit log, before callers get the answer. Thread-safe.
 *
 * <p>At most {@value #MAX_REFUSALS} refusals a minute are written for one caller, and {@value #MAX_REFUSALS_OF_ALL}
 * for all together, so that callers without permissions cannot displace real changes from the log.
 */
final class ChangeAudit {
    static final int MAX_REFUSALS = 20;
    static final int MAX_REFUSALS_OF_ALL = 200;

    private static final String SIGNED = "signature";

    private final AuditLog auditLog;
    private final MinuteCounter refusals;
    private final MinuteCounter refusalsOfAll;

    ChangeAudit(AuditLog auditLog, LongSupplier nanoTime) {
        this.auditLog = auditLog;
        this.refusals = new MinuteCounter(nanoTime);
        this.refusalsOfAll = new MinuteCounter(nanoTime);
    }

    /**
     * Makes a change and writes the request with its outcome.
     *
     * @param revision returns the revision of the store at which the change was made, if known
     */
    <T> Outcome<T> run(
            AdmittedCaller caller,
            AskedChange requested,
            Supplier<Outcome<T>> change,
            Function<? super T, OptionalLong> revision) {
        return run(asker(caller.endpoint(), caller.proof(), caller.address()), requested, change, revision);
    }

    /** Makes a change for a joiner, and writes the request with its outcome. */
    <T> Outcome<T> run(Joiner joiner, AskedChange requested, Supplier<Outcome<T>> change) {
        return run(
                asker(joiner.endpoint(), joiner.proof(), joiner.address()),
                requested,
                change,
                done -> OptionalLong.empty());
    }

    private static AskedChange.Asker asker(Endpoint endpoint, AdmittedCaller.Proof proof, String address) {
        return new AskedChange.Asker(
                endpoint.nkey(), proof == AdmittedCaller.Proof.SIGNATURE ? SIGNED : "none", address);
    }

    private <T> Outcome<T> run(
            AskedChange.Asker caller,
            AskedChange requested,
            Supplier<Outcome<T>> change,
            Function<? super T, OptionalLong> revision) {
        Outcome<T> outcome;
        try {
            outcome = change.get();
        } catch (OutcomeUnknownException e) {
            auditLog.asked(caller, requested, "outcome-unknown", OptionalLong.empty());
            throw e;
        } catch (StoreException e) {
            writeRefusal(caller, requested, code(e));
            throw e;
        }
        if (outcome instanceof Outcome.Refused<T> refused) {
            writeRefusal(caller, requested, refused.rejection().code());
        } else {
            auditLog.asked(caller, requested, AskedChange.DONE, revision.apply(((Outcome.Done<T>) outcome).value()));
        }
        return outcome;
    }

    private void writeRefusal(AskedChange.Asker caller, AskedChange requested, String code) {
        // a caller without a signature can use any name
        String source = caller.proof().equals(SIGNED) ? caller.name() : caller.address();
        if (refusals.count(source) < MAX_REFUSALS && refusalsOfAll.count("") < MAX_REFUSALS_OF_ALL) {
            auditLog.asked(caller, requested, code, OptionalLong.empty());
        }
    }

    private static String code(StoreException failure) {
        if (failure instanceof QuorumUnconfirmedException) {
            return "quorum-unconfirmed";
        }
        if (failure instanceof StoreMigratedException) {
            return "store-migrated";
        }
        return failure instanceof StoreUnusableException ? "store-unusable" : "store-unavailable";
    }
}

package io.unibus.gateway.service;

import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * One program's offer of a service.
 *
 * @param <T> a call or a job
 * @param open offers the service in the client, with a handler
 * @param handler passes one to the program and waits for its end. It returns false if the program was not told
 * @param onFailure ends the offer when the client refuses it
 */
public record ProgramOffer<T>(
        ServiceOffer terms,
        ProgramState program,
        BiFunction<ServiceOffer, Consumer<T>, ServiceHandle> open,
        BiPredicate<T, ServiceSlot> handler,
        Consumer<RuntimeException> onFailure) {

    /** Returns whether the client can serve both on the same terms. */
    boolean agreesWith(ProgramOffer<T> other) {
        return terms.allowed().equals(other.terms.allowed())
                && terms.rateLimit().equals(other.terms.rateLimit())
                && terms.tenantConcurrency().equals(other.terms.tenantConcurrency())
                && terms.tenantRate().equals(other.terms.tenantRate())
                && terms.attempts().equals(other.terms.attempts())
                && terms.retryFor().equals(other.terms.retryFor())
                && terms.backoff().equals(other.terms.backoff())
                && terms.timeLimit().equals(other.terms.timeLimit())
                && terms.dropsOldResults() == other.terms.dropsOldResults()
                && terms.inlineLimit() == other.terms.inlineLimit();
    }

    /** Returns whether it allows all callers that another allows. */
    boolean covers(ProgramOffer<T> other) {
        return terms.allowed().isEmpty()
                || (!other.terms.allowed().isEmpty() && terms.allowed().containsAll(other.terms.allowed()));
    }
}

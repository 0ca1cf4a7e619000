package io.unibus.client;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a write until its outcome is certain, with a limited number of attempts: after losing a race against another
 * writer, and after a missing answer. In the second case it first reads whether the write was carried out. Used once.
 *
 * @param <T> the result of the write
 */
final class OutcomeResolver<T> {
    private static final int MAX_UNANSWERED = 4;
    /**
     * Three writers without pauses lose two of three races each on average. The one that has lost must first verify the
     * winner's links, so on an overloaded machine it can lose this many in a row.
     */
    private static final int MAX_LOST_RACES = 40;

    private static final long MAX_PAUSE_NANOS = 16_000_000;
    private static final int SERVER_FAULT = 500;

    private final Set<String> races;
    private final Supplier<T> attempt;
    private final Supplier<Optional<T>> carriedOut;
    private @Nullable OutcomeUnknownException unanswered;

    /**
     * @param races the problem codes after which a new attempt, with fresh reads, can succeed
     * @param attempt reads what it needs and writes
     * @param carriedOut reads whether an earlier attempt was carried out; called only after a missing answer
     */
    OutcomeResolver(Set<String> races, Supplier<T> attempt, Supplier<Optional<T>> carriedOut) {
        this.races = races;
        this.attempt = attempt;
        this.carriedOut = carriedOut;
    }

    T run() {
        int lostRaces = 0;
        int unansweredAttempts = 0;
        while (true) {
            ClientException failure;
            try {
                return attempt.get();
            } catch (OutcomeUnknownException e) {
                unansweredAttempts++;
                unanswered = e;
                failure = e;
            } catch (ProblemException e) {
                lostRaces++;
                failure = e;
            } catch (UnreachableException | UntrustedNodeException e) {
                throw unanswered == null ? e : stillUnknown(unanswered, e);
            }
            Optional<T> result = resolved();
            if (result.isPresent()) {
                return result.get();
            }
            if (!isWorthRepeating(failure) || Thread.currentThread().isInterrupted()) {
                throw failure;
            }
            if (unansweredAttempts == MAX_UNANSWERED || lostRaces == MAX_LOST_RACES) {
                throw attemptsExhausted(failure, unansweredAttempts + lostRaces);
            }
            // A random pause, so that the same writers do not collide again and again.
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(MAX_PAUSE_NANOS));
        }
    }

    private Optional<T> resolved() {
        if (unanswered == null) {
            return Optional.empty();
        }
        try {
            return carriedOut.get();
        } catch (UnreachableException | UntrustedNodeException e) {
            throw stillUnknown(unanswered, e);
        } catch (ProblemException e) {
            throw e.status() >= SERVER_FAULT ? stillUnknown(unanswered, e) : e; // the node cannot be asked now
        }
    }

    private boolean isWorthRepeating(ClientException failure) {
        return failure instanceof OutcomeUnknownException
                || (failure instanceof ProblemException problem && races.contains(problem.code()));
    }

    private static ClientException attemptsExhausted(ClientException failure, int attempts) {
        return failure instanceof ProblemException problem
                ? problem.explained("Gave up after " + attempts
                        + " attempts, because others keep changing the room: try again in a moment.")
                : failure;
    }

    private static OutcomeUnknownException stillUnknown(OutcomeUnknownException unanswered, ClientException e) {
        unanswered.addSuppressed(e);
        return unanswered;
    }
}

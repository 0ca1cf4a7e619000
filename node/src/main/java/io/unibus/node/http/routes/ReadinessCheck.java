package io.unibus.node.http.routes;

import io.unibus.node.bus.NodeBus;
import io.unibus.node.config.NodeConfig;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreMigratedException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import javax.inject.Inject;
import javax.inject.Singleton;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether this node is ready: a write to the store has just become durable, the child answers, and the node has not
 * yielded its peers. Thread-safe.
 *
 * <p>Callers share one write to the store while it is in progress and for half a second after it. So polling costs at
 * most two writes a second, and a store that hangs blocks one thread only. The state of the child is always the present
 * one.
 */
@Singleton
public final class ReadinessCheck {
    /** The result of a successful check; every other result is a sentence. */
    static final String OK = "ok";

    private static final Logger log = LoggerFactory.getLogger(ReadinessCheck.class);

    private static final Duration SHARED_FOR = Duration.ofMillis(500);
    private static final String CANNOT_WRITE = "the store cannot accept writes now";

    private static final String MIGRATED =
            "the control plane was migrated to a cluster: stop this node, and start the nodes with --store kv";

    private final Store store;
    private final NodeBus bus;
    private final LongSupplier nanoTime;
    private final Duration timeLimit;
    private @Nullable StoreCheck latest;
    private volatile @Nullable Result lastResult;
    private String lastLogged = OK;

    @Inject
    public ReadinessCheck(Store store, NodeBus bus, LongSupplier nanoTime, NodeConfig config) {
        this(store, bus, nanoTime, config.opTimeout());
    }

    /** @param timeLimit how long a check of the store may take before it is reported as unanswered */
    ReadinessCheck(Store store, NodeBus bus, LongSupplier nanoTime, Duration timeLimit) {
        this.store = store;
        this.bus = bus;
        this.nanoTime = nanoTime;
        this.timeLimit = timeLimit;
    }

    /**
     * The results of all checks.
     *
     * @param checks the results by name, for everybody
     * @param details the same with the messages of the store, for operators only
     */
    record Report(Map<String, String> checks, Map<String, String> details) {
        boolean isReady() {
            return checks.values().stream().allMatch(OK::equals);
        }

        /** Returns the details of the checks that failed. */
        Map<String, String> failures() {
            Map<String, String> failed = new LinkedHashMap<>(details);
            failed.values().removeIf(OK::equals);
            return failed;
        }
    }

    /** @param detail the message of the store, which can contain paths */
    private record Result(String summary, String detail, long madeAtNanos) {}

    private record StoreCheck(long begunAtNanos, CompletableFuture<Result> result) {}

    Report report() {
        return reportOf(storeResult());
    }

    /**
     * Repeats the last result of the store if that is a failure, and checks otherwise. For callers that know why the store
     * fails: a write without a quorum takes the whole time limit.
     */
    Report reportUnlessFailing() {
        @Nullable Result last = lastResult;
        return last == null || last.summary().equals(OK) ? report() : reportOf(last);
    }

    private Report reportOf(Result stored) {
        String nats = bus.problem().orElse(OK);
        return new Report(checks(stored.summary(), nats), checks(stored.detail(), nats));
    }

    private static Map<String, String> checks(String stored, String nats) {
        Map<String, String> checks = new LinkedHashMap<>();
        checks.put("store", stored);
        checks.put("nats", nats);
        return checks;
    }

    private Result storeResult() {
        StoreCheck mine = new StoreCheck(nanoTime.getAsLong(), new CompletableFuture<>());
        StoreCheck shared = latestOr(mine);
        if (shared.equals(mine)) {
            checkStore(mine.result());
        }
        Result result = await(shared);
        lastResult = result;
        return result;
    }

    private synchronized StoreCheck latestOr(StoreCheck fresh) {
        @Nullable StoreCheck shared = latest;
        if (shared == null || isOver(shared.result(), fresh.begunAtNanos())) {
            latest = fresh;
            return fresh;
        }
        return shared;
    }

    private static boolean isOver(CompletableFuture<Result> check, long now) {
        return check.isDone() && now - check.join().madeAtNanos() >= SHARED_FOR.toNanos();
    }

    private Result await(StoreCheck check) {
        long waited = nanoTime.getAsLong() - check.begunAtNanos();
        try {
            return check.result().get(Math.max(0, timeLimit.toNanos() - waited), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return notAnswered(check);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return notAnswered(check);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a check always ends with a result", e);
        }
    }

    private Result notAnswered(StoreCheck check) {
        long now = nanoTime.getAsLong();
        String sentence = "the store has not answered for "
                + Duration.ofNanos(now - check.begunAtNanos()).toSeconds() + " s";
        logChange("the store does not answer");
        return new Result(sentence, sentence, now);
    }

    /** Checks the store. Always completes the result, so that no caller waits in vain. */
    private void checkStore(CompletableFuture<Result> result) {
        String summary = CANNOT_WRITE;
        String detail = "the check of the store failed";
        try {
            store.confirmWritable();
            summary = OK;
            detail = OK;
        } catch (StoreMigratedException e) {
            summary = MIGRATED;
            detail = e.getMessage();
        } catch (StoreException e) {
            detail = e.getMessage();
        } finally {
            logChange(detail);
            result.complete(new Result(summary, detail, nanoTime.getAsLong()));
        }
    }

    /** Logs a result if it differs from the last one, since checks are frequent. */
    private synchronized void logChange(String detail) {
        if (!detail.equals(lastLogged)) {
            lastLogged = detail;
            if (detail.equals(OK)) {
                log.info("the store accepts writes again");
            } else {
                log.warn("this node is not ready: {}", detail);
            }
        }
    }
}

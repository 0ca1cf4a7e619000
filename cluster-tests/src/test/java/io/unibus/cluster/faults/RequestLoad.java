package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.call.CallRequest;
import io.unibus.cluster.Await;
import io.unibus.cluster.TierLimit;
import io.unibus.cluster.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Numbered requests to {@link CallWorker}s, of which every other is idempotent, and the judgement of their ends. */
final class RequestLoad {
    static final int REQUESTS = 1_000;

    private static final int IN_FLIGHT = 32;
    private static final Duration DEADLINE = Duration.ofSeconds(4);
    /** The time that a thread may need to get a core on a busy machine. */
    private static final Duration LATENESS = Duration.ofSeconds(2);

    private static final Duration LIMIT = TierLimit.ofSeconds(90);

    private record End(int number, Optional<CallException> error, Duration took) {}

    private final AtomicInteger next = new AtomicInteger();
    private final Queue<End> ends = new ConcurrentLinkedQueue<>();
    private volatile int allowed;

    RequestLoad(List<BusRoom> callers, Workers threads) {
        for (int i = 0; i < IN_FLIGHT; i++) {
            BusRoom caller = callers.get(i % callers.size());
            threads.begin(() -> {
                for (int number = next.getAndIncrement(); number < REQUESTS; number = next.getAndIncrement()) {
                    request(caller, number);
                }
            });
        }
    }

    /** Lets the first so many requests begin. */
    void allow(int requests) {
        allowed = requests;
    }

    void awaitEnded(int requests) {
        Await.until(requests + " requests to end", LIMIT, () -> ends.size() >= requests);
    }

    private static boolean isIdempotent(int number) {
        return number % 2 == 0;
    }

    private void request(BusRoom caller, int number) {
        Await.until("the turn of a request", LIMIT, () -> number < allowed);
        CallRequest request = CallRequest.to(CallWorker.SERVICE)
                .text(Integer.toString(number))
                .timeout(DEADLINE);
        long begin = System.nanoTime();
        Optional<CallException> error = Optional.empty();
        try {
            assertThat(caller.request(isIdempotent(number) ? request.idempotent() : request)
                            .text())
                    .isEqualTo(Integer.toString(number));
        } catch (CallException e) {
            error = Optional.of(e);
        }
        ends.add(new End(number, error, Duration.ofNanos(System.nanoTime() - begin)));
    }

    /**
     * Compares the ends with what the workers did, and returns the counts in words.
     *
     * @param ran the number of a request for each run of a handler
     */
    String judge(List<String> ran) {
        Map<String, Long> runs =
                ran.stream().collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        Map<String, Integer> counts = new TreeMap<>();
        assertThat(ends).hasSize(REQUESTS);
        for (End end : ends) {
            long times = runs.getOrDefault(Integer.toString(end.number()), 0L);
            CallException.Ran says = end.error().map(CallException::ran).orElse(CallException.Ran.YES);
            long most = isIdempotent(end.number()) ? Long.MAX_VALUE : 1;
            assertThat(times)
                    .as("the runs of %s", end)
                    .isBetween(says == CallException.Ran.YES ? 1L : 0L, says == CallException.Ran.NO ? 0 : most);
            assertThat(end.took()).as("%s", end).isLessThan(DEADLINE.plus(LATENESS));
            String outcome = end.error().map(CallException::code).orElse("answer");
            counts.merge(outcome + " after " + times + " runs", 1, Integer::sum);
        }
        assertThat(ends.stream().filter(end -> end.error().isEmpty()).count())
                .as("the answers among %s", counts)
                .isGreaterThan(REQUESTS / 2);
        long longest =
                ends.stream().mapToLong(end -> end.took().toMillis()).max().orElseThrow();
        return counts + ", the longest in " + longest + " ms of " + DEADLINE.toMillis();
    }
}

package io.unibus.client.internal.queue.output;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.OutputPart;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The parts that a follower's program has got. The program clears its text at a restart, so it then gets those again that
 * no repeated step replaces. Guarded by its {@link UnreadParts}.
 */
final class ShownParts {
    private static final int MAX_WEIGHT = 4 << 20;

    /** Exceeds the steps of a job, since failed ones emit too. */
    private static final int MAX_STEPS = 4_096;

    /** A part, with its run and with what has happened before it. */
    record FetchedPart(EmittedPart part, JobRun run, boolean followsBreak, boolean followsGap) {}

    private record StepTry(JobRun run, int number) {}

    private final Deque<FetchedPart> shown = new ArrayDeque<>();
    private final Map<BinaryId, StepTry> tries = new LinkedHashMap<>();
    private int weight;

    /** True once text of a step is missing from the parts that are kept. */
    private boolean isCut;

    /** Returns what the program gets for the next part. */
    List<OutputPart> show(FetchedPart next) {
        boolean repeatsStep = beginsAnotherTry(next);
        boolean restarts = repeatsStep || next.followsBreak();
        if (restarts) {
            drop(part ->
                    part.step.isEmpty() ? next.followsBreak() : (repeatsStep && part.step.equals(next.part().step)));
        }
        shown.add(next);
        weight += next.part().weight();
        List<OutputPart> parts = new ArrayList<>();
        for (FetchedPart one : restarts ? shown : List.of(next)) {
            boolean isFirst = restarts && parts.isEmpty();
            JobContent content = JobContent.of(one.part().type, one.part().bytes);
            parts.add(new OutputPart(content, next.run().attempt(), isFirst, one.followsGap() || (isFirst && isCut)));
        }
        while (weight > MAX_WEIGHT) {
            weight -= shown.remove().part().weight();
            isCut |= !tries.isEmpty();
        }
        return parts;
    }

    private boolean beginsAnotherTry(FetchedPart next) {
        StepTry present = new StepTry(next.run(), next.part().stepTry);
        Optional<StepTry> earlier = next.part().step.map(step -> tries.put(step, present));
        if (tries.size() > MAX_STEPS) {
            tries.remove(tries.keySet().iterator().next());
        }
        return earlier.isPresent() && !earlier.get().equals(present);
    }

    private void drop(Predicate<EmittedPart> isReplaced) {
        // What was lost before a replaced part may belong to another step.
        isCut |= !tries.isEmpty() && shown.stream().anyMatch(one -> one.followsGap() && isReplaced.test(one.part()));
        shown.removeIf(one -> isReplaced.test(one.part()));
        weight = shown.stream().mapToInt(one -> one.part().weight()).sum();
    }
}

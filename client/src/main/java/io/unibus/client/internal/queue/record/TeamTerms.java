package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The terms of a job that only the second rules know. A job of the first rules has {@link #NONE}.
 *
 * @param tenant empty for none
 * @param tags sorted by name
 * @param maxDelay the milliseconds for which replacements may put off the first job of a burst; 0 for no bound
 * @param hasChosenAttempts whether the submitter has set the attempts, which then win over the worker's
 * @param hasChosenBackoff the same for the backoff
 */
public record TeamTerms(
        String tenant,
        Map<String, String> tags,
        BusyRule ifBusy,
        long maxDelay,
        boolean hasChosenAttempts,
        boolean hasChosenBackoff) {
    public static final TeamTerms NONE = new TeamTerms("", Map.of(), BusyRule.WAIT, 0, false, false);

    private static final List<BusyRule> IF_BUSY_CODES = List.of(BusyRule.values());

    public TeamTerms {
        if (!tenant.isEmpty()) {
            QueueLimits.requireName("tenant", tenant);
        }
        tags = tags.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(QueueLimits.requireTags(tags)));
        QueueLimits.requireDelay(Duration.ofMillis(maxDelay));
    }

    static TeamTerms read(BinaryInput in) {
        TeamTerms terms = new TeamTerms(
                in.text(),
                readTags(in),
                IF_BUSY_CODES.get(in.count(IF_BUSY_CODES.size() - 1)),
                in.number(),
                in.flag(),
                in.flag());
        if (terms.equals(NONE)) { // it would count under the first rules, whose readers have always skipped this form
            throw BinaryInput.malformed("its further terms are empty");
        }
        return terms;
    }

    private static Map<String, String> readTags(BinaryInput in) {
        Map<String, String> tags = new TreeMap<>();
        for (int left = in.count(QueueLimits.MAX_TAGS); left > 0; left--) {
            if (tags.put(in.text(), in.text()) != null) {
                throw BinaryInput.malformed("it has a tag twice");
            }
        }
        return tags;
    }

    void write(BinaryOutput out) {
        out.text(tenant)
                .list(tags.entrySet(), tag -> out.text(tag.getKey()).text(tag.getValue()))
                .number(IF_BUSY_CODES.indexOf(ifBusy))
                .number(maxDelay)
                .flag(hasChosenAttempts)
                .flag(hasChosenBackoff);
    }

    /** Returns what these terms add to the weight of a job or a schedule. */
    public int weight() {
        int weight = tenant.getBytes(StandardCharsets.UTF_8).length;
        for (Map.Entry<String, String> tag : tags.entrySet()) {
            weight += 16 + (tag.getKey() + tag.getValue()).getBytes(StandardCharsets.UTF_8).length;
        }
        return weight;
    }
}

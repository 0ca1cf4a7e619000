package io.unibus.client.internal.queue.conversation;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.record.QueueLimits;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a turn's first value. The sorted names are the only index.
 *
 * @param conversation the beginning of all names of its conversation
 */
record TurnName(String conversation, long number, long keepMillis, BinaryId job) {
    static final String ROOT = "unibus/turn/";

    private static final Pattern FORM = Pattern.compile("(" + ROOT
            + "[0-9a-f]{32}/[0-9a-f]{32}/)([0-9]{9})\\.(0|[1-9][0-9]{0,13})\\.([0-9a-f]{32})(?:/[0-9a-f]{32})?");

    /** Returns the turn to which a value belongs by its name. */
    static Optional<TurnName> of(String value) {
        Matcher parts = FORM.matcher(value);
        return parts.matches()
                ? Optional.of(new TurnName(
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        BinaryId.parse(parts.group(4))))
                : Optional.empty();
    }

    static String prefixOf(String group, Optional<String> service) {
        QueueLimits.requireName("group", group);
        return ROOT + segmentOf(group) + service.map(TurnName::segmentOf).orElse("");
    }

    static String conversationOf(LedgerJob job) {
        return prefixOf(groupOf(job), Optional.of(job.terms().service()));
    }

    /** Returns the group of a job. One without a group is a conversation of its own. */
    static String groupOf(LedgerJob job) {
        return job.terms().group().isEmpty() ? job.id().toString() : job.terms().group();
    }

    private static String segmentOf(String name) {
        return BinaryId.digestOf(name.getBytes(StandardCharsets.UTF_8)) + "/";
    }

    boolean isOf(String service) {
        return conversation.endsWith(segmentOf(service));
    }

    String text() {
        return String.format(Locale.ROOT, "%s%09d.%d.%s", conversation, number, keepMillis, job);
    }

    String ofPiece(BinaryId digest) {
        return text() + "/" + digest;
    }
}

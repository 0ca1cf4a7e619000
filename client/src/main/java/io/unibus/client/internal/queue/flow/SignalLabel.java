package io.unibus.client.internal.queue.flow;

import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.job.SignalWait;
import io.unibus.protocol.Endpoint;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The label of a wait for a signal. It tells senders whom the wait accepts, since only the handler's code knows that.
 *
 * @param senders {@code *} for the default ones, or the last characters of each allowed key, with commas; empty if they are not known
 */
public record SignalLabel(String name, String senders) {
    private static final String WITH_SENDERS = "signal:";
    private static final String DEFAULT_SENDERS = "*";
    private static final int MARK_LENGTH = 5;

    public static SignalLabel of(SignalWait wait) {
        return new SignalLabel(
                wait.name(),
                wait.allowed().isEmpty()
                        ? DEFAULT_SENDERS
                        : wait.allowed().stream()
                                .map(SignalLabel::markOf)
                                .sorted()
                                .collect(Collectors.joining(",")));
    }

    private static String markOf(Endpoint sender) {
        String key = sender.nkey();
        return key.substring(key.length() - MARK_LENGTH);
    }

    /** Reads the label of a wait; empty if that is for no signal. */
    public static Optional<SignalLabel> parse(String label) {
        int space = label.indexOf(' ');
        if (label.startsWith(WITH_SENDERS) && space > 0) {
            return Optional.of(
                    new SignalLabel(label.substring(space + 1), label.substring(WITH_SENDERS.length(), space)));
        }
        return label.startsWith(QueueRecord.Wait.SIGNAL_PREFIX)
                ? Optional.of(new SignalLabel(label.substring(space + 1), ""))
                : Optional.empty();
    }

    /** Returns the stored form. It leaves out senders that do not fit into a label. */
    public String text() {
        String whole = WITH_SENDERS + senders + " " + name;
        return senders.isEmpty() || whole.getBytes(StandardCharsets.UTF_8).length > QueueLimits.MAX_PROGRESS_BYTES
                ? QueueRecord.Wait.SIGNAL_PREFIX + name
                : whole;
    }

    /** Returns whether the wait accepts a member; empty if the label does not tell. */
    Optional<Boolean> accepts(Endpoint sender, boolean isDefaultSender) {
        return senders.isEmpty()
                ? Optional.empty()
                : Optional.of(senders.equals(DEFAULT_SENDERS) ? isDefaultSender : senders.contains(markOf(sender)));
    }
}

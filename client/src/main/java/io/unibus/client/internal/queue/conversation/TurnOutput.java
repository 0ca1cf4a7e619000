package io.unibus.client.internal.queue.conversation;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OutputPart;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The live output of a job, completed by the text that its turn has kept. So a follower that comes late or loses parts still gets all
 * that the model has said. The output of a job without a turn passes unchanged. One thread reads it, and any thread may close it.
 */
final class TurnOutput implements LiveOutput {
    private static final Pattern SAID = Pattern.compile("text/plain;said=([0-9]{1,9})");

    /** Keeps a part within 64 KiB. */
    private static final int PART_CHARACTERS = 16_000;

    private final LiveOutput live;
    private final Supplier<Optional<TurnRecord>> turn;
    private final LongSupplier nanoTime;
    private final Deque<OutputPart> ready = new ArrayDeque<>();

    /** The text of the model that the program has got since the last restart. */
    private final StringBuilder shown = new StringBuilder();

    /** The part that was fetched, while the turn could not be read. */
    private Optional<OutputPart> fetched = Optional.empty();

    private int keptNumber;
    private int shownNumber;

    /** The last call of the model whose live text may have a gap. */
    private int gapNumber;

    private int attempt;
    private boolean hasBegun;
    private boolean hasEnded;
    private boolean restarts;

    /** True once the handler has emitted a part of its own, whose like the turn could not replace. */
    private boolean hasOtherParts;

    private boolean hasGap;
    private boolean hasTurn;

    /** True if the turn could not be read, and a gap has said so since the last restart. */
    private boolean hasReportedUnreadTurn;

    private volatile boolean isClosed;

    TurnOutput(LiveOutput live, int attempt, Supplier<Optional<TurnRecord>> turn, LongSupplier nanoTime) {
        this.live = live;
        this.attempt = attempt;
        this.turn = turn;
        this.nanoTime = nanoTime;
    }

    @Override
    public Optional<OutputPart> next(Duration limit) {
        long start = nanoTime.getAsLong();
        if (!hasBegun && !isClosed) {
            catchUp();
            hasBegun = true;
        }
        while (ready.isEmpty() && !hasEnded && !isClosed) {
            Duration left = limit.minusNanos(nanoTime.getAsLong() - start);
            fetched = fetched.or(() -> live.next(left.isNegative() ? Duration.ZERO : left));
            if (!isClosed) {
                fetched.ifPresentOrElse(this::take, this::end);
            }
            hasEnded = fetched.isEmpty();
            fetched = Optional.empty();
        }
        return isClosed ? Optional.empty() : Optional.ofNullable(ready.poll());
    }

    private void take(OutputPart part) {
        Matcher said = SAID.matcher(part.content().type().value());
        int number = said.matches() ? Integer.parseInt(said.group(1)) : 0;
        attempt = part.attempt();
        if (part.restarted()) {
            restart();
        }
        if (part.restarted() || part.gap() || number > shownNumber) {
            catchUp();
        }
        hasOtherParts |= number == 0 && part.content().size() > 0;
        hasGap |= part.gap();
        gapNumber = part.gap() ? number : gapNumber;
        if (number == 0) {
            pass(part.content());
        } else if (number > keptNumber) {
            show((number > shownNumber && !shown.isEmpty() ? TurnRecord.SEPARATOR : "") + part.text());
            shownNumber = number;
        }
    }

    private void end() {
        catchUp();
        if (hasTurn && gapNumber > keptNumber) {
            ready.add(new OutputPart(JobContent.of(MessageType.TEXT, new byte[0]), attempt, false, true));
        }
    }

    private void restart() {
        restarts = true;
        hasReportedUnreadTurn = false;
        shown.setLength(0);
        keptNumber = 0;
        shownNumber = 0;
    }

    /** Passes on the kept text that the program lacks. */
    private void catchUp() {
        readTurn().ifPresent(record -> {
            hasTurn = true;
            String kept = record.text();
            String have = shown.toString();
            boolean isAhead = shownNumber > record.lastNumber() && !record.isFinished() && have.startsWith(kept);
            if (!isAhead) {
                if (!kept.startsWith(have)) {
                    restart();
                    hasGap |= hasOtherParts;
                }
                show(kept.substring(shown.length()));
                shownNumber = record.lastNumber();
            }
            keptNumber = record.isFinished() ? Integer.MAX_VALUE : record.lastNumber();
            if (restarts) {
                pass(JobContent.of(MessageType.TEXT, new byte[0]));
            }
        });
    }

    /** Reads the turn. If it is unreadable, the live text goes on behind a gap. */
    private Optional<TurnRecord> readTurn() {
        try {
            Optional<TurnRecord> record = turn.get();
            hasReportedUnreadTurn = false;
            return record;
        } catch (ProblemException | CallException e) {
            hasTurn = false;
            if (!hasReportedUnreadTurn) {
                ClientLog.warn("the output of a turn has a gap: {0}", e.getMessage());
                hasReportedUnreadTurn = true;
                hasGap = true;
                pass(JobContent.of(MessageType.TEXT, new byte[0]));
            }
            return Optional.empty();
        }
    }

    private void show(String text) {
        shown.append(text);
        int start = 0;
        while (start < text.length()) {
            int end = Math.min(text.length(), start + PART_CHARACTERS);
            end += end < text.length() && Character.isLowSurrogate(text.charAt(end)) ? 1 : 0;
            pass(JobContent.of(MessageType.TEXT, text.substring(start, end).getBytes(StandardCharsets.UTF_8)));
            start = end;
        }
    }

    private void pass(JobContent content) {
        boolean tellsGap = hasGap && (hasOtherParts || !hasTurn);
        ready.add(new OutputPart(content, attempt, restarts, tellsGap));
        restarts = false;
        hasGap &= !tellsGap;
    }

    @Override
    public void close() {
        isClosed = true;
        live.close();
    }
}

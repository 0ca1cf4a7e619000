package io.unibus.client.internal.queue.conversation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.internal.queue.QueueSizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps all conversations together within half of their queue. This is no rule of the ledger, so it binds no changed client. Thread-safe. */
final class ConversationSpace {
    static final String FULL = "conversations-full";

    private static final double WARNING_FULLNESS = 0.8;
    private static final long WARNING_INTERVAL = Duration.ofMinutes(10).toNanos();

    /** The bytes that a write counts besides its content, for its frames and its weight. */
    private static final int OVERHEAD = 2_048;

    /** The sixteenths of a queue below which conversations need not be counted, since no limit and no warning is near. */
    private static final int EMPTY_SHARE = 5;

    /** The part of a queue that is freed at once, so that one search for the oldest serves many turns. */
    private static final int DROPPED_PART = 64;

    private final QueueLog log;
    private final LiveLedger live;
    private final TurnValues values;
    private final ConversationExpiry expiry;

    /** The bytes of the writes that have passed, and that the ledger may not show yet. */
    @GuardedBy("live")
    private long underWay;

    @GuardedBy("live")
    private long warnAt;

    ConversationSpace(QueueLog log, TurnValues values, ConversationExpiry expiry) {
        this.log = log;
        this.live = log.live();
        this.values = values;
        this.expiry = expiry;
    }

    double fullness(LedgerState state) {
        return fractionOf(state, state.valuesWith(TurnName.ROOT), 0) / ConversationLimit.NEW_TURN.fraction();
    }

    /** Returns the fraction of the queue that values and further bytes take. */
    private double fractionOf(LedgerState state, List<LedgerValue> counted, long added) {
        QueueSizes sizes = QueueSizes.of(log.host().policy());
        long charge = state.space().chargeOfAll(counted.stream().map(LedgerValue::record));
        long weight = counted.stream().mapToLong(LedgerValue::weight).sum();
        return Math.max((double) (charge + added) / sizes.budget(), (double) weight / sizes.stateBytes());
    }

    /**
     * Runs a write that adds bytes to a turn, and returns its result.
     *
     * @throws ProblemException {@code conversations-full} if the conversations would exceed the limit
     */
    boolean writeWithin(ConversationLimit limit, LoadedTurn turn, int bytes, BooleanSupplier write) {
        long size = (long) bytes + bytes / 32 + OVERHEAD;
        boolean dropsEarly =
                limit == ConversationLimit.NEW_TURN && turn.record().opening().dropsOldest();
        if (!(dropsEarly && freeAndClaim(ConversationLimit.DROPPING_TURN, turn, size))
                && !freeAndClaim(limit, turn, size)) {
            throw new ProblemException(
                    409,
                    FULL,
                    "The conversations of queue " + queueName() + " have used up their half of it. " + remedy());
        }
        try {
            return write.getAsBoolean();
        } finally {
            synchronized (live) {
                underWay -= size;
            }
        }
    }

    private boolean freeAndClaim(ConversationLimit limit, LoadedTurn turn, long size) {
        if (claim(limit, turn, size)) {
            return true;
        }
        expiry.sweep();
        Iterator<List<LedgerValue>> oldest = droppable(limit, turn, size).iterator();
        while (!claim(limit, turn, size)) {
            if (!oldest.hasNext()) {
                return false;
            }
            values.sweep(oldest.next());
        }
        return true;
    }

    private boolean claim(ConversationLimit limit, LoadedTurn turn, long size) {
        return values.inLedger(state -> {
            synchronized (live) {
                double used = state.space().staysWithin(EMPTY_SHARE, 0, underWay + size)
                        ? 0
                        : fractionOf(state, state.valuesWith(TurnName.ROOT), underWay + size);
                if (!turn.record().opening().dropsOldest()) {
                    warnIfShort(used / ConversationLimit.NEW_TURN.fraction());
                }
                underWay += used <= limit.fraction() ? size : 0;
                return used <= limit.fraction();
            }
        });
    }

    @GuardedBy("live")
    private void warnIfShort(double fullness) {
        if (fullness >= WARNING_FULLNESS && live.clock().now() >= warnAt) {
            warnAt = live.clock().now() + WARNING_INTERVAL;
            ClientLog.warn(
                    "the conversations of queue {0} take {1} % of their space, and new turns fail at 100 %. {2}",
                    queueName(), Math.round(100 * fullness), remedy());
        }
    }

    /**
     * Returns what a turn may drop, in portions: the idle conversations of its service, and as a last resort its own earlier turns, oldest first.
     * It is empty if dropping all of that would not help.
     */
    private List<List<LedgerValue>> droppable(ConversationLimit limit, LoadedTurn turn, long size) {
        if (!turn.record().opening().dropsOldest()) {
            return List.of();
        }
        Stream<List<StoredTurn>> idle = expiry.idle().stream()
                .filter(conversation ->
                        conversation.last().name().isOf(turn.head().service()))
                .sorted(Comparator.comparingLong(StoredConversation::updated))
                .map(StoredConversation::turns);
        Stream<List<StoredTurn>> own =
                values
                        .inLedger(state ->
                                StoredTurn.allIn(state, turn.stored().name().conversation()))
                        .stream()
                        .filter(earlier -> limit != ConversationLimit.DROPPING_TURN
                                && earlier.name().number()
                                        < turn.stored().name().number())
                        .map(earlier -> List.of(earlier));
        List<List<LedgerValue>> portions = Stream.concat(portionsOf(idle.toList()), portionsOf(own.toList()))
                .toList();
        Set<LedgerValue> all = portions.stream().flatMap(List::stream).collect(Collectors.toSet());
        double rest = values.inLedger(state -> fractionOf(
                state,
                state.valuesWith(TurnName.ROOT).stream()
                        .filter(value -> !all.contains(value))
                        .toList(),
                size));
        return rest <= limit.fraction() ? portions : List.of();
    }

    private Stream<List<LedgerValue>> portionsOf(List<List<StoredTurn>> units) {
        List<List<LedgerValue>> portions = new ArrayList<>();
        long missing = 0;
        for (List<StoredTurn> unit : units) {
            if (missing <= 0) {
                portions.add(new ArrayList<>());
                missing = log.host().policy().maxBytes() / DROPPED_PART;
            }
            portions.get(portions.size() - 1).addAll(StoredTurn.valuesOf(unit));
            missing -= unit.stream().mapToLong(StoredTurn::bytes).sum();
        }
        return portions.stream();
    }

    private String queueName() {
        return log.host().epochs().sealingState().subject().toString();
    }

    private String remedy() {
        return "Delete some, give the agent the option 'drop-oldest', or "
                + log.host().growthAdvice() + ".";
    }
}

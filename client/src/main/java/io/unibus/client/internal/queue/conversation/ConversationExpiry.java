package io.unibus.client.internal.queue.conversation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LeaseClock;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Deletes expired conversations and marks, in each client that works on jobs and may write values. Thread-safe. */
final class ConversationExpiry implements LedgerObserver {
    private static final long INTERVAL = Duration.ofMinutes(1).toNanos();

    private final QueueLog log;
    private final LiveLedger live;
    private final TurnValues values;
    private final BooleanSupplier isWorker;

    @GuardedBy("live")
    private long sweepAt;

    ConversationExpiry(QueueLog log, TurnValues values, BooleanSupplier isWorker) {
        this.log = log;
        this.live = log.live();
        this.values = values;
        this.isWorker = isWorker;
    }

    @Override
    public void review() {
        synchronized (live) {
            if (live.isCurrent()
                    && live.state().hasValueWith(TurnName.ROOT)
                    && isWorker.getAsBoolean()
                    && live.clock().isDue(sweepAt)) {
                sweepAt = LeaseClock.NEVER;
                log.host().runtime().executor(ClientRuntime.Work.CALLS).execute(this::sweepAndRest);
            }
        }
    }

    private void sweepAndRest() {
        try {
            if (log.host().epochs().ownRights().granted().maySend()) {
                sweep();
            }
        } catch (ClientException e) {
            ClientLog.debug("expired conversations are deleted later: {0}", e.getMessage());
        } finally {
            synchronized (live) {
                sweepAt = live.clock().now() + INTERVAL;
            }
            live.wake();
        }
    }

    void sweep() {
        long now = log.host().runtime().millis();
        values.sweep(idle().stream()
                .filter(conversation -> hasExpired(conversation, now))
                .flatMap(conversation -> StoredTurn.valuesOf(conversation.turns()).stream())
                .toList());
        if (log.host().knowsTime()) {
            values.sweep(new MarkWriter(log).expiredAt(steadyNow()));
        }
    }

    /** Returns the conversations without an open job, by the whole log. */
    List<StoredConversation> idle() {
        List<LedgerJob> open = new ArrayList<>();
        List<StoredTurn> turns = log.atEnd(state -> {
            state.jobs().stream()
                    .filter(job -> job.isOpen() && !job.terms().group().isEmpty())
                    .forEach(open::add);
            return StoredTurn.allIn(state, TurnName.ROOT);
        });
        Set<String> busy = open.stream().map(TurnName::conversationOf).collect(Collectors.toSet());
        return StoredConversation.allOf(turns).stream()
                .filter(conversation -> !conversation.last().isOpen() && !busy.contains(conversation.prefix()))
                .toList();
    }

    /** Returns whether a conversation had expired at a time. A clock that is unconfirmed or has just leapt lets none expire. */
    boolean hasExpired(StoredConversation conversation, long time) {
        return !conversation.isKept()
                || (log.host().knowsTime() && conversation.expires() <= Math.min(time, steadyNow()));
    }

    private long steadyNow() {
        return log.host().runtime().millis()
                - log.host().runtime().clock().recentLeap().toMillis();
    }
}

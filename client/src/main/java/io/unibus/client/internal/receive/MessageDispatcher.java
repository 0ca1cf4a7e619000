package io.unibus.client.internal.receive;

import io.unibus.client.MessageLoss;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.state.MessagePosition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Passes the messages of one lane to its handlers, one after another. Thread-safe. */
public final class MessageDispatcher {
    private final LaneReports reports;
    private final List<MessageSubscriber> subscribers = new CopyOnWriteArrayList<>();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicBoolean stopped = new AtomicBoolean();

    public MessageDispatcher(LaneReports reports) {
        this.reports = reports;
    }

    /** Returns the subscribers that get live messages. */
    public List<MessageSubscriber> subscribers() {
        return subscribers;
    }

    /** Calls no further handler; those that are running finish. */
    public void stop() {
        stopped.set(true);
    }

    boolean isStopped() {
        return stopped.get();
    }

    /** Returns whether a handler is running. */
    public boolean isHandling() {
        return running.get() > 0;
    }

    /**
     * Passes the messages of a frame to some subscribers, and moves their positions. A saved reader whose handler throws ends before
     * that message. For others it counts as handled, unless the dispatcher was stopped meanwhile, which may be the reason.
     *
     * @return whether all count as handled
     */
    boolean deliver(List<DecodedMessage> messages, List<MessageSubscriber> receivers) {
        for (DecodedMessage message : messages) {
            MessagePosition position = message.index() == messages.size() - 1
                    ? MessagePosition.endOf(message.position().position())
                    : message.position();
            for (MessageSubscriber subscriber : receivers) {
                if (!handle(subscriber, message, position)) {
                    return false;
                }
                subscriber.advanceTo(position);
            }
        }
        return true;
    }

    private boolean handle(MessageSubscriber subscriber, DecodedMessage message, MessagePosition position) {
        running.incrementAndGet();
        try {
            return !isStopped()
                    && (!subscriber.wants(message)
                            || call(subscriber, () -> subscriber.call(message, position))
                            || !isStopped());
        } finally {
            running.decrementAndGet();
        }
    }

    /** Tells a subscriber of a loss, and moves it to the position at which reading goes on. One that cannot be told stays before it. */
    void deliverLoss(
            MessageSubscriber subscriber, MessageLoss loss, MessagePosition next, Optional<FrameAnchor> anchor) {
        running.incrementAndGet();
        try {
            if (isStopped() || (!call(subscriber, () -> subscriber.lose(loss, next, anchor)) && isStopped())) {
                subscriber.close();
            }
            subscriber.moveTo(next);
        } finally {
            running.decrementAndGet();
        }
    }

    /** Runs a handler that takes no message, and reports what it throws. */
    public void run(Runnable handler) {
        running.incrementAndGet();
        try {
            call(handler);
        } finally {
            running.decrementAndGet();
        }
    }

    /** Runs a handler of a subscriber, and returns whether it has thrown nothing. */
    private boolean call(MessageSubscriber subscriber, Runnable handler) {
        Optional<Throwable> failure = call(handler);
        failure.filter(any -> !isStopped()).ifPresent(subscriber::handlerFailed);
        return failure.isEmpty();
    }

    /** Runs a handler, and reports and returns what it throws. */
    private Optional<Throwable> call(Runnable handler) {
        Optional<Throwable> failure = ClientFailures.thrownBy(handler);
        Thread.interrupted(); // an interrupt of this handler does not concern the next message
        failure.ifPresent(reports::handlerFailed);
        return failure;
    }
}

package io.unibus.client.internal.send;

import io.unibus.client.Receipt;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.TaskQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Sends the frames of all lanes, one of each in turn. Messages that are published while a frame is signed and sent are
 * collected in the next one. Frames of lanes without history are kept until the server has confirmed them.
 *
 * <p>Everything happens in one queue of tasks, which owns the fields and completes the receipts. Thread-safe.
 */
public final class FrameSender implements AutoCloseable {
    /** The time for which a confirmation is put off while the program ignores its receipts. */
    static final Duration CONFIRMATION_DELAY = Duration.ofMillis(5);

    /** The window begins here, so that a slow network does not delay the answers to pings for seconds. */
    private static final long MIN_WINDOW = 256 << 10;

    private static final long MAX_WINDOW = 4 << 20;

    /** The number of unconfirmed frames at which the sender waits too, so that the queue of the NATS library never fills. */
    private static final int MAX_FRAMES = 512;

    /** The time within which the server should confirm a full window. */
    private static final Duration WINDOW_TIME = Duration.ofMillis(500);

    private record SentFrame(FrameSource source, OutgoingFrame frame) {}

    private final ClientRuntime runtime;
    private final TaskQueue tasks;
    private final Set<FrameSource> awake = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final List<SentFrame> unconfirmed = new ArrayList<>();

    /** The link that all unconfirmed frames were sent on. */
    private Optional<BusLink> sentOn = Optional.empty();

    private long unconfirmedBytes;

    /** The number of unconfirmed bytes above which the sender waits for the server. */
    private long window = MIN_WINDOW;

    /** True if the program waited for the last receipts, and so probably waits for the next ones. */
    private boolean receiptsAwaited = true;

    private boolean confirmationScheduled;

    /** @param onFailure receives a fault that must end the client */
    public FrameSender(ClientRuntime runtime, Consumer<Throwable> onFailure) {
        this.runtime = runtime;
        this.tasks = new TaskQueue(runtime, ClientRuntime.Work.SENDING, onFailure);
    }

    /** Schedules the sending of what a lane has. Never blocks. */
    public void wake(FrameSource source) {
        if (!awake.contains(source) && awake.add(source)) {
            tasks.add(() -> sendNext(source));
        }
    }

    /** Runs a short task between two frames, such as the completion of receipts. */
    public void execute(Runnable task) {
        tasks.add(task);
    }

    /** Sends the next frame of a lane, which is then on its way while a task completes the receipts of the previous one. */
    void sendAndThen(FrameSource source, Runnable task) {
        tasks.add(() -> {
            try {
                sendNext(source);
            } finally {
                task.run();
            }
        });
    }

    private void sendNext(FrameSource source) {
        awake.remove(source);
        if (sentOn.filter(link -> !link.isOpen()).isPresent()) {
            giveBack(); // these frames go before newer ones
        }
        source.link().ifPresent(link -> send(source, link));
        if (unconfirmedBytes > window || unconfirmed.size() >= MAX_FRAMES) {
            confirm();
        } else if (awake.isEmpty() && !unconfirmed.isEmpty()) {
            confirmSoon();
        }
    }

    private void send(FrameSource source, BusLink link) {
        if (sentOn.filter(earlier -> !earlier.equals(link)).isPresent()) {
            giveBack();
        }
        source.nextFrame().ifPresent(frame -> {
            if (source.isConfirmedByServer()) {
                sentOn = Optional.of(link);
                unconfirmed.add(new SentFrame(source, frame));
                unconfirmedBytes += frame.length();
                receiptsAwaited |= frame.isOutboxHalfFull(); // a confirmation frees its space
            }
            if (!frame.publishOn(link)) {
                link.close(); // or a later frame could overtake this one
            }
        });
    }

    private void confirmSoon() {
        if (receiptsAwaited) {
            confirm();
        } else if (!confirmationScheduled) {
            confirmationScheduled = true;
            runtime.schedule(
                    CONFIRMATION_DELAY,
                    () -> tasks.add(() -> {
                        confirmationScheduled = false;
                        confirm();
                    }));
        }
    }

    /** Returns when the server has received all frames, or their link has ended. A link whose server is silent ends by itself. */
    private void confirm() {
        BusLink link = sentOn.orElse(null);
        long begin = runtime.nanoTime();
        while (link != null && link.isOpen() && !Thread.currentThread().isInterrupted()) {
            if (link.flush()) {
                if (unconfirmedBytes > window) {
                    boolean isSlow = runtime.nanoTime() - begin > WINDOW_TIME.toNanos();
                    window = isSlow ? Math.max(MIN_WINDOW, window / 2) : Math.min(MAX_WINDOW, window * 2);
                }
                List<SentFrame> confirmed = takeUnconfirmed();
                receiptsAwaited =
                        confirmed.stream().anyMatch(sent -> sent.frame().isAwaited());
                confirmed.forEach(sent -> sent.frame().complete(new Receipt(OptionalLong.empty())));
                return;
            }
        }
        giveBack();
    }

    private void giveBack() {
        Map<FrameSource, List<OutgoingFrame>> bySource = new LinkedHashMap<>();
        for (SentFrame sent : takeUnconfirmed()) {
            bySource.computeIfAbsent(sent.source(), first -> new ArrayList<>()).add(sent.frame());
        }
        bySource.forEach(FrameSource::unconfirmed);
    }

    private List<SentFrame> takeUnconfirmed() {
        List<SentFrame> taken = List.copyOf(unconfirmed);
        unconfirmed.clear();
        unconfirmedBytes = 0;
        sentOn = Optional.empty();
        return taken;
    }

    /** Gives the unconfirmed frames back to their lanes, which fail them. Call it after the lanes were closed. */
    @Override
    public void close() {
        tasks.add(this::giveBack);
        tasks.add(() -> closed.set(true));
    }

    /** Returns whether the work of {@link #close} is done, and all work before it. */
    public boolean isClosed() {
        return closed.get();
    }
}

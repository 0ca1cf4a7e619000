package io.unibus.client.internal.send;

import io.unibus.client.ClientException;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.runtime.ClientRuntime;
import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The sending side of a lane without history. After a lost link, frames that the server has not confirmed are sent again
 * if receivers detect duplicates and the room's key is still the same; otherwise their outcome is unknown. Thread-safe.
 */
public final class LiveSender implements FrameSource {
    private final FrameMaker maker;
    private final SendPermit permit;
    private final FrameSender sender;
    private final ClientRuntime runtime;
    private final Consumer<OutgoingFrame> onSealed;
    private final Deque<OutgoingFrame> again = new ConcurrentLinkedDeque<>();
    private final AtomicReference<@Nullable ClientException> closed = new AtomicReference<>();

    /** @param onSealed receives each new frame before it is sent */
    public LiveSender(
            FrameMaker maker,
            SendPermit permit,
            FrameSender sender,
            ClientRuntime runtime,
            Consumer<OutgoingFrame> onSealed) {
        this.maker = maker;
        this.permit = permit;
        this.sender = sender;
        this.runtime = runtime;
        this.onSealed = onSealed;
    }

    @Override
    public Optional<BusLink> link() {
        return again.isEmpty() && !maker.hasWaiting() ? Optional.empty() : permit.link();
    }

    @Override
    public Optional<OutgoingFrame> nextFrame() {
        failUnrepeatable();
        OutgoingFrame repeated = again.poll();
        if (repeated != null) {
            sender.wake(this);
            return Optional.of(repeated);
        }
        Optional<OutgoingFrame> frame = maker.nextLive();
        frame.ifPresent(onSealed);
        if (maker.hasWaiting()) {
            sender.wake(this);
        }
        return frame;
    }

    @Override
    public boolean isConfirmedByServer() {
        return true;
    }

    @Override
    public void unconfirmed(List<OutgoingFrame> frames) {
        for (int i = frames.size() - 1; i >= 0; i--) {
            again.addFirst(frames.get(i)); // before those of an earlier loss that still wait, which are newer
        }
        failUnrepeatable();
        runtime.schedule(FrameMaker.MAX_AGE, () -> sender.execute(this::failUnrepeatable));
        sender.wake(this);
        Optional.ofNullable(closed.get()).ifPresent(this::close);
    }

    private void failUnrepeatable() {
        for (OutgoingFrame frame : List.copyOf(again)) {
            if (!frame.isRepeatable() && again.remove(frame)) {
                frame.failAsUnknown("the connection to the bus was lost", new IOException("connection lost"));
            }
        }
    }

    @Override
    public void close(ClientException reason) {
        closed.compareAndSet(null, reason);
        for (OutgoingFrame frame = again.poll(); frame != null; frame = again.poll()) {
            frame.failAsUnknown("the room was closed before the bus had confirmed everything", reason);
        }
    }
}

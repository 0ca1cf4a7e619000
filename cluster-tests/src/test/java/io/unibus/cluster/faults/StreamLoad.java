package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceOffer;
import io.unibus.cluster.Await;
import io.unibus.cluster.TierLimit;
import io.unibus.cluster.Workers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Streams of numbered parts, whose readers require each in its place. The test says how far the senders may go. */
final class StreamLoad {
    static final int STREAMS = 100;
    static final int PARTS = 1_000;

    private static final int PARTS_OF_BURST = 50;
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration LIMIT = TierLimit.ofSeconds(90);

    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger received = new AtomicInteger();
    private volatile int allowed;

    StreamLoad(List<BusRoom> senders, List<BusRoom> readers, Workers threads) {
        senders.forEach(sender -> sender.serve(ServiceOffer.named("count").concurrency(STREAMS), this::send));
        for (int stream = 0; stream < STREAMS; stream++) {
            String name = "stream " + stream;
            BusRoom reader = readers.get(stream % readers.size());
            threads.begin(() -> read(reader, name));
        }
    }

    /** Lets each stream send its first so many parts. */
    void allow(int parts) {
        allowed = parts;
    }

    /** Waits until the streams have sent so many parts on average. */
    void awaitSent(int parts) {
        Await.until(parts + " parts of each stream", LIMIT, () -> sent.get() >= parts * STREAMS);
    }

    int received() {
        return received.get();
    }

    private void send(IncomingCall call) {
        String name = call.text();
        int part = 0;
        while (part < PARTS) {
            Await.pause(PAUSE);
            for (int end = Math.min(allowed, part + PARTS_OF_BURST); part < end; part++) {
                call.send(name + " part " + part);
                sent.incrementAndGet();
            }
        }
    }

    private void read(BusRoom reader, String name) {
        int parts = 0;
        try (OutgoingCall call = reader.stream("count", name)) {
            for (CallPart part : call) {
                assertThat(part.text()).isEqualTo(name + " part " + parts++);
                received.incrementAndGet();
            }
        }
        assertThat(parts).isEqualTo(PARTS);
    }
}

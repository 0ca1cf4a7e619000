package io.unibus.client;

import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.bus.BusLogin;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.bus.BusTransport;
import io.unibus.client.internal.bus.NatsLink;
import io.unibus.client.internal.runtime.ThreadRuntime;
import io.unibus.client.internal.state.ClientState;
import io.unibus.client.internal.state.MemoryPins;
import io.unibus.client.internal.state.TransientRoomMemory;
import io.unibus.protocol.BusSubjects;
import java.net.URI;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** A real client of real nodes, which loses and repeats some of the messages that come to its inboxes. Closed by the test. */
public final class LossyClient implements AutoCloseable {
    private final double share;
    private final Random random;
    private final AtomicInteger lost = new AtomicInteger();
    private final AtomicInteger repeated = new AtomicInteger();
    private final AtomicInteger links = new AtomicInteger();
    private final UnibusClient client;

    /** @param share of the messages that are lost, and of those that are repeated */
    public LossyClient(URI node, Identity identity, double share, long seed) {
        this.share = share;
        this.random = new Random(seed);
        BusLink.Connector real = NatsLink.connector(
                new BusLogin(identity, () -> {}),
                BusSubjects.inbox(identity.endpoint()),
                Optional.empty(),
                Set.of(BusTransport.NATS));
        BusLink.Connector lossy = (servers, rooms, events) -> {
            BusLink link = real.connect(servers, rooms, new LossyEvents(events));
            links.incrementAndGet();
            return link;
        };
        this.client = UnibusClient.builder(node)
                .connect(
                        identity,
                        ControlPlaneClient.of(node, identity),
                        lossy,
                        new ClientState(new MemoryPins(), new TransientRoomMemory(), () -> {}),
                        new ThreadRuntime(Optional.empty()));
    }

    public UnibusClient client() {
        return client;
    }

    public int lost() {
        return lost.get();
    }

    public int repeated() {
        return repeated.get();
    }

    /** Returns how often it has connected to the bus. */
    public int links() {
        return links.get();
    }

    @Override
    public void close() {
        client.close();
    }

    private final class LossyEvents implements BusLink.Events {
        private final BusLink.Events events;

        LossyEvents(BusLink.Events events) {
            this.events = events;
        }

        @Override
        public void arrived(BusMessage message) {
            double draw = message.subject().startsWith("_INBOX.") ? random.nextDouble() : 1;
            if (draw < share) {
                lost.incrementAndGet();
                return;
            }
            if (draw < 2 * share) {
                repeated.incrementAndGet();
                events.arrived(new BusMessage(
                        message.subject(),
                        message.id(),
                        0,
                        Optional.empty(),
                        message.bytes().clone()));
            }
            events.arrived(message);
        }

        @Override
        public void denied(String subject) {
            events.denied(subject);
        }

        @Override
        public void lost() {
            events.lost();
        }

        @Override
        public void failed(Throwable failure) {
            events.failed(failure);
        }
    }
}

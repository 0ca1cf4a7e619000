package io.unibus.client.internal.bus;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import java.util.function.Predicate;

/**
 * Passes on the events of one connection of a {@link LinkGroup}, without the denials of histories that another one carries.
 *
 * @param onDenial notes that a room's history was denied, and returns whether this connection carries it
 */
record HistoryDenials(BusLink.Events events, boolean isFurtherLink, Predicate<RoomId> onDenial)
        implements BusLink.Events {
    @Override
    public void arrived(BusMessage message) {
        events.arrived(message);
    }

    @Override
    public void denied(String subject) {
        if (BusSubjects.roomOfHistorySubject(subject).map(onDenial::test).orElse(true)) {
            events.denied(subject);
        }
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

package io.unibus.client.internal.call;

import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.bus.BusSession;
import io.unibus.client.internal.bus.GrantedSubject;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The subscriptions of the calls of a room: its announcements, and the inbox and reply subjects of each instance. Thread-safe. */
final class CallSubjects {
    private final RoomId room;
    private final BusSession session;
    private final Runnable onGranted;
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();

    private final class Subscription implements GrantedSubject {
        final String subject;
        final Consumer<BusMessage> receiver;
        final AtomicReference<@Nullable BusLink> grantedOn = new AtomicReference<>();

        Subscription(String subject, Consumer<BusMessage> receiver) {
            this.subject = subject;
            this.receiver = receiver;
        }

        @Override
        public String subject() {
            return subject;
        }

        @Override
        public Optional<RoomId> room() {
            return Optional.of(room).filter(id -> subject.equals(BusSubjects.announcements(id)));
        }

        @Override
        public void arrived(BusMessage message) {
            receiver.accept(message);
        }

        @Override
        public void granted(BusLink link) {
            grantedOn.set(link);
            onGranted.run();
        }

        @Override
        public void denied() {
            grantedOn.set(null);
        }
    }

    CallSubjects(RoomId room, BusSession session, Runnable onGranted) {
        this.room = room;
        this.session = session;
        this.onGranted = onGranted;
    }

    void add(String subject, Consumer<BusMessage> receiver) {
        Subscription subscription = new Subscription(subject, receiver);
        subscriptions.add(subscription);
        session.subscribe(subscription);
    }

    /** Ends the subscriptions whose subjects begin with a prefix. */
    void remove(String prefix) {
        for (Subscription subscription : List.copyOf(subscriptions)) {
            if (subscription.subject.startsWith(prefix) && subscriptions.remove(subscription)) {
                session.unsubscribe(subscription);
            }
        }
    }

    /** Returns whether the server of a link has accepted all subscriptions, so that answers will arrive. */
    boolean areGrantedOn(BusLink link) {
        for (Subscription subscription : subscriptions) {
            if (!link.equals(subscription.grantedOn.get())) {
                return false;
            }
        }
        return true;
    }
}

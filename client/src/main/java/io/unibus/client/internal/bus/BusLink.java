package io.unibus.client.internal.bus;

import io.nats.client.AuthenticationException;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/**
 * One connection to one server of the bus. It never reconnects: a new connection is another link. Tests replace it.
 * Thread-safe; closed by {@link BusSession}.
 */
public interface BusLink extends AutoCloseable {
    /** Makes links. */
    interface Connector {
        /**
         * Connects to the first of these servers that lets this client in.
         *
         * @param rooms the only rooms that the link wants until {@link #requestRooms}; a login can name the first hundred or so
         * @throws AuthenticationException when the bus refused the login
         * @throws IOException when no server was reached
         */
        BusLink connect(BusServers servers, Collection<RoomId> rooms, Events events)
                throws IOException, InterruptedException;
    }

    /** Receives the events of a link in their order, on the thread that reads from it. Must not block. */
    interface Events {
        /** Handles a message. Those that were published on this link do not come back. */
        void arrived(BusMessage message);

        /** Handles that the server denied a subscription to a subject, or a publication on it. */
        void denied(String subject);

        /** Handles that the link has ended. */
        void lost();

        /** Handles what another of these methods has thrown. */
        void failed(Throwable failure);

        /** Returns whether its session has a link already. A refused login then fails at once, and not after its time limit. */
        default boolean isFurtherLink() {
            return false;
        }
    }

    /** Returns the URL of the server. */
    String server();

    boolean isOpen();

    /** Returns why the link has ended. */
    String reasonOfEnd();

    /** Subscribes to a subject, in place of an earlier subscription to it. Does nothing once the link has ended. */
    void subscribe(String subject);

    void unsubscribe(String subject);

    /** Asks the node to grant further rooms to this link. It answers with a hint when it has granted one. */
    void requestRooms(List<RoomId> rooms);

    /**
     * Queues a message for sending.
     *
     * @param id its {@code Nats-Msg-Id}; empty for none
     * @return false if nothing was sent
     */
    boolean publish(String subject, String id, byte[] bytes);

    /**
     * Queues a message like {@link #publish}. If nobody listens to its subject, the server says so with an empty message on the
     * reply subject, whose {@link BusMessage#id} is that subject.
     */
    boolean request(String subject, String replyTo, byte[] bytes);

    /**
     * Waits until the server has received everything that was queued, and its denials have been reported.
     *
     * @return false when the link has ended, as it does when the server is silent for some seconds
     */
    boolean flush();

    @Override
    void close();
}

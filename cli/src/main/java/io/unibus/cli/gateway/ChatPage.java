package io.unibus.cli.gateway;

import io.unibus.cli.program.Version;
import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceInfo;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.chat.ChatServer;
import io.unibus.gateway.chat.EventJournal;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.protocol.RoomId;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;

/** The server of the room page, with its client of the bus. Closed by whoever started it. */
public final class ChatPage implements AutoCloseable {
    private final Gateway gateway;
    private final LoopbackServer server;
    private final ChatServer chat;
    private final Optional<String> first;

    private ChatPage(Gateway gateway, LoopbackServer server, ChatServer chat, Optional<String> first) {
        this.gateway = gateway;
        this.server = server;
        this.chat = chat;
        this.first = first;
    }

    /**
     * Connects, and serves the page.
     *
     * @param room the subject or id of the room to show first
     */
    public static ChatPage start(
            LoopbackAddress address, Optional<String> room, Function<ClientListener, UnibusClient> connect) {
        EventJournal journal = new EventJournal(InstantSource.system());
        Gateway gateway = Gateway.start(Version.current(), connect, journal::add);
        try {
            ChatServer chat = new ChatServer(gateway, journal);
            gateway.awaitConnection();
            Optional<String> first = room.map(name -> gateway.room(name).id().value());
            // The handler asks for its secrets itself, since the page's files need none.
            LoopbackServer server = LoopbackListener.start(address, ChatServer.LIMITS, exchange -> {}, chat);
            return new ChatPage(gateway, server, chat, first);
        } catch (RuntimeException e) {
            gateway.close();
            throw e;
        }
    }

    /** Returns the link that works once. */
    public String link() {
        return chat.link(server.url(), first);
    }

    /** Returns the same link, with another room to show first. */
    public String linkTo(RoomId room) {
        return chat.link(server.url(), Optional.of(room.value()));
    }

    /** Returns whether the page's client sees a worker in a queue. */
    public boolean seesWorkerIn(RoomId queue) {
        return gateway.room(queue.value()).present().stream()
                .flatMap(instance -> instance.services().stream())
                .anyMatch(ServiceInfo::takesJobs);
    }

    /** Waits until the page is closed, or throws why its client has ended. */
    public void awaitEnd() {
        gateway.awaitEnd();
    }

    /** Closes only the client, which is enough for a process that is exiting. */
    void disconnect() {
        gateway.close();
    }

    @Override
    public void close() {
        try (gateway) {
            server.close();
        }
    }
}

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.Endpoint;

/** Answers what others say in the rooms that one endpoint invites it to. Argument: that endpoint. */
public final class EchoBot {
    private EchoBot() {}

    public static void main(String[] args) {
        try (UnibusClient bus = UnibusClient.connect()) { // with the profile of `unibus join`
            bus.acceptInvitationsFrom(new Endpoint(args[0])); // nobody else can draw this bot into a room
            bus.onRoom(room -> room.subscribe(start(room), message -> {
                if (!message.isMine()) {
                    room.publish("echo: " + message.text());
                }
            }));
            bus.run(); // until close or Ctrl-C
        }
    }

    /** Misses nothing in a room with history: neither what was said before it joined, nor while it was down. */
    private static From start(BusRoom room) {
        return room.info().policy().history().isPresent() ? From.saved("echo") : From.now();
    }
}

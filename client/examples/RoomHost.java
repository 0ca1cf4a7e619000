import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/** Makes a room, invites one endpoint, greets it and awaits its answer. Arguments: a node's URL, the host's seed, that endpoint. */
public final class RoomHost {
    private RoomHost() {}

    public static void main(String[] args) throws InterruptedException {
        try (UnibusClient bus = UnibusClient.connect(URI.create(args[0]), Path.of(args[1]))) {
            CountDownLatch answered = new CountDownLatch(1);
            HistoryPolicy history = new HistoryPolicy(Duration.ofHours(1), 1 << 20);
            BusRoom room = bus.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withHistory(history));
            room.subscribe(message -> {
                if (!message.isMine()) {
                    System.out.println(message.senderName().orElseThrow().value() + ": " + message.text());
                    answered.countDown();
                }
            });
            room.invite(new Endpoint(args[2]), "guest");
            room.publish("hello"); // the history keeps it until the guest has joined
            answered.await();
            System.out.println("room " + room.id());
        }
    }
}

package io.unibus.testing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.BusRoom;
import io.unibus.client.Profile;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The users, clients and rooms of one test, on a real node that admits only its users. All instances in a JVM share that
 * node, a child process that starts at first use and ends with the JVM. Thread-safe.
 *
 * <p>In a field with {@code @RegisterExtension}, JUnit closes it after each test, or after the class if the field is static.
 * Methods throw {@link IllegalStateException} if the node fails or refuses a name.
 */
public final class TestBus implements BeforeAllCallback, AfterAllCallback, AfterEachCallback, AutoCloseable {
    private static final HistoryPolicy LIMITS = new HistoryPolicy(Duration.ofDays(1), 64 << 20);

    @GuardedBy("this")
    private final Map<String, Profile> profiles = new HashMap<>();

    @GuardedBy("this")
    private final List<UnibusClient> clients = new ArrayList<>();

    /** The number of running classes that share this instance; more than one with nested classes. */
    @GuardedBy("this")
    private int classes;

    /** Creates a bus without users. Starts nothing. */
    public TestBus() {}

    /** Returns the profile of a user, and adds the user if the name is new. Only the user {@code admin} is an admin. */
    public synchronized Profile profile(String name) {
        return profiles.computeIfAbsent(
                name, absent -> Profile.load(Path.of(SharedNode.get().ask("user " + name))));
    }

    /** Connects a new client of a user. */
    public UnibusClient connect(String name) {
        return connect(name, builder -> {});
    }

    /** Connects a new client of a user with other options, such as a listener. */
    public UnibusClient connect(String name, Consumer<UnibusClientBuilder> options) {
        UnibusClientBuilder builder = UnibusClient.builder(profile(name));
        options.accept(builder);
        UnibusClient client = builder.connect();
        synchronized (this) {
            clients.add(client);
        }
        return client;
    }

    /** Creates an encrypted room with a history, and returns it as a new client of each user has it, in the order of the names. */
    public List<BusRoom> room(String subject, String owner, String... members) {
        return create(RoomPolicy.DEFAULT.withHistory(LIMITS), subject, owner, members);
    }

    /** Creates a queue for jobs, like {@link #room}. */
    public List<BusRoom> queue(String subject, String owner, String... members) {
        return create(RoomPolicy.DEFAULT.withQueue(LIMITS), subject, owner, members);
    }

    private List<BusRoom> create(RoomPolicy policy, String subject, String owner, String... members) {
        BusRoom room =
                connect(owner).createRoom(Optional.of(new Subject(subject)), policy, Optional.of(MemberName.of(owner)));
        for (String member : members) {
            room.invite(profile(member).identity().endpoint(), member);
        }
        List<BusRoom> rooms = new ArrayList<>(List.of(room));
        for (String member : members) {
            rooms.add(connect(member).room(room.id()));
        }
        return List.copyOf(rooms);
    }

    /** Restarts the shared node with the same ports and data, and waits until it serves. Clients reconnect by themselves. */
    public void restart() {
        SharedNode.get().ask("restart node");
    }

    /** Closes the clients, and deletes the rooms that the users own. After that, each name stands for a new user. */
    @Override
    public void close() {
        List<UnibusClient> connected;
        List<Profile> users;
        synchronized (this) {
            connected = List.copyOf(clients);
            users = List.copyOf(profiles.values());
            clients.clear();
            profiles.clear();
        }
        connected.forEach(UnibusClient::close);
        users.forEach(user -> SharedNode.get().ask("release " + user.file()));
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        classes++;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (!isShared()) {
            close();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        synchronized (this) {
            classes--;
        }
        afterEach(context);
    }

    private synchronized boolean isShared() {
        return classes > 0;
    }
}

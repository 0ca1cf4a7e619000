package io.unibus.node.demo;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Profile;
import io.unibus.node.host.ScratchDirectory;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.UserRole;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/**
 * A temporary node that a testing library controls by lines. Thread-safe; closing it removes all its files.
 *
 * <p>It writes {@code ok URL} when it is ready, and answers each request with {@code ok RESULT} or {@code error TEXT}.
 * {@code user NAME} adds a user and returns its profile, {@code release PROFILE} deletes the rooms that the user owns, and
 * {@code restart node} restarts the node. Released packages for Python and TypeScript depend on these lines.
 */
public final class NodeForTests implements AutoCloseable {
    private final ScratchDirectory scratch = ScratchDirectory.create("unibus-test-");

    @GuardedBy("this")
    private ThrowawayNode node = ThrowawayNode.in(scratch.resolve("node"), "localhost");

    @GuardedBy("this")
    private int users;

    @GuardedBy("this")
    private boolean closed;

    /** Starts the node, and answers requests until they end. */
    public void serve(InputStream requests, PrintWriter answers) {
        answer("start node", answers);
        new BufferedReader(new InputStreamReader(requests, StandardCharsets.UTF_8))
                .lines()
                .forEach(request -> answer(request, answers));
    }

    private void answer(String request, PrintWriter answers) {
        String[] words = request.split(" ", 2);
        try {
            answers.println("ok " + perform(words[0], words[words.length - 1]));
        } catch (RuntimeException e) {
            answers.println(("error " + e.getMessage()).replace('\n', ' '));
        }
        answers.flush();
    }

    private synchronized String perform(String verb, String argument) {
        if (closed) {
            throw new IllegalStateException("a signal has stopped the node");
        }
        switch (verb) {
            case "user" -> {
                return addUser(new Handle(argument).value());
            }
            case "release" -> deleteRooms(Profile.load(Path.of(argument)));
            case "start" -> node.start();
            case "restart" -> {
                node = node.replace();
                node.start();
            }
            default -> throw new IllegalArgumentException("there is no request '" + verb + "': install a newer unibus");
        }
        return node.http().toString();
    }

    private synchronized String addUser(String name) {
        Identity identity = Identity.generate(new SecureRandom());
        String handle = name + "-" + ++users;
        node.addUser(identity, handle, name.equals("admin") ? UserRole.ADMIN : UserRole.MEMBER);
        return Profile.create(scratch.resolve("user-" + users), identity, List.of(node.http()), List.of())
                .file()
                .toString();
    }

    private synchronized void deleteRooms(Profile user) {
        try {
            ControlPlaneClient control = ControlPlaneClient.of(node.http(), user.identity());
            control.roomsOf(control.caller()).stream()
                    .filter(room -> room.role() == MemberRole.OWNER)
                    .forEach(room -> control.deleteRoom(room.roomId()));
        } catch (ProblemException e) {
            if (e.status() != HttpURLConnection.HTTP_FORBIDDEN) { // a test may have revoked the user
                throw e;
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        try (scratch) {
            node.close();
        }
    }
}

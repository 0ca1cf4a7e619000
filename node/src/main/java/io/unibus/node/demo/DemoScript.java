package io.unibus.node.demo;

import static io.unibus.node.demo.StepFailedException.require;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.BusRoom;
import io.unibus.client.ClientException;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.RoomForgedException;
import io.unibus.client.RoomMessage;
import io.unibus.client.UnibusClient;
import io.unibus.client.VerifiedChain;
import io.unibus.node.host.ScratchDirectory;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.store.errors.StoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs the demo on one thread. It prints only what it observed, and checks each step; a step with an unexpected result
 * ends the run with a {@link FatalException}. At the end everything is stopped and all files are deleted.
 */
public final class DemoScript {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Duration PROBE_LIMIT = Duration.ofMillis(150);
    private static final Duration QUIET = Duration.ofMillis(100);
    /**
     * The time in which a removed member must read nothing. A removal takes effect on its connections within a second.
     */
    private static final Duration REMOVED_LIMIT = Duration.ofSeconds(1);

    private static final String NOTHING = "(nothing)";
    private static final int SHOWN_BYTES = 4;

    private final DemoScreen screen;
    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    /** @param colours whether to print colours, for a terminal that supports them */
    public DemoScript(PrintWriter out, boolean colours) {
        this.screen = new DemoScreen(out, colours);
    }

    /**
     * Runs all steps. An interrupt of the thread ends the run early.
     *
     * @throws FatalException when a step has an unexpected result
     */
    public void run() {
        try {
            play();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed(ExitCode.TRY_AGAIN, "it was interrupted", e);
        } catch (FatalException e) {
            throw failed(e.exitCode(), e.getMessage(), e);
        } catch (IOException | ClientException | StoreException | StepFailedException e) {
            throw failed(ExitCode.UNEXPECTED, String.valueOf(e.getMessage()), e);
        } finally {
            closeAll();
        }
        screen.end("All checks passed. The node is stopped, and its files are removed.");
    }

    private FatalException failed(ExitCode code, String what, Exception cause) {
        String where = screen.steps() == 0 ? "" : " in step " + screen.steps();
        return new FatalException(code, "the demo has failed" + where + ": " + what, cause);
    }

    /** Closes everything that was started, also after an interrupt, which is restored afterwards. */
    private void closeAll() {
        boolean interrupted = Thread.interrupted();
        List<Exception> failures = new ArrayList<>();
        while (!started.isEmpty()) {
            try {
                started.pop().close();
            } catch (Exception e) {
                failures.add(e);
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (!failures.isEmpty()) {
            Exception first = failures.get(0);
            throw new FatalException(ExitCode.UNEXPECTED, "the demo could not clean up: " + first.getMessage(), first);
        }
    }

    private <T extends AutoCloseable> T closeLater(T part) {
        started.push(part);
        return part;
    }

    private void play() throws IOException, InterruptedException {
        ScratchDirectory scratch = closeLater(ScratchDirectory.create("unibus-demo-"));
        DemoPeer alice = DemoPeer.of("Alice", scratch.resolve("alice.seed"));
        DemoPeer bob = DemoPeer.of("Bob", scratch.resolve("bob.seed"));
        DemoPeer carol = DemoPeer.of("Carol", scratch.resolve("carol.seed"));
        Endpoint mallory = Identity.generate(new SecureRandom()).endpoint();
        GhostProxy evil = closeLater(GhostProxy.open(mallory));

        ThrowawayNode node = startNode(scratch, evil, List.of(alice, bob, carol));
        BusRoom room = meet(node, alice, bob, carol);
        BusTap tap = closeLater(
                BusTap.connect(node.bus(), bob.identity(), room.subject().value()));
        talk(room, tap, alice, bob, carol);
        new WorkStep(screen, alice, bob, carol).run(node.http(), room);
        remove(room, tap, alice, bob, carol);
        lie(node, evil, mallory, alice, room, tap);
    }

    private ThrowawayNode startNode(ScratchDirectory scratch, GhostProxy evil, List<DemoPeer> users) {
        screen.step("A node starts on this computer. It admits only users on its allowlist.");
        ThrowawayNode node = closeLater(ThrowawayNode.in(scratch.resolve("node"), evil.authority()));
        users.forEach(user -> node.addUser(user.identity(), user.handle(), UserRole.MEMBER));
        node.start();
        screen.say("The node listens at " + node.http() + ", its bus at " + node.bus() + ".");
        users.forEach(user -> screen.row(user.name(), user.endpoint().nkey()));
        return node;
    }

    private BusRoom meet(ThrowawayNode node, DemoPeer alice, DemoPeer bob, DemoPeer carol) throws InterruptedException {
        screen.step("Alice creates an encrypted room, and invites Bob and Carol, who trust her signature.");
        UnibusClient host = closeLater(alice).connect(node.http());
        closeLater(bob).connect(node.http(), alice.endpoint());
        closeLater(carol).connect(node.http(), alice.endpoint());
        BusRoom room = host.createRoom();
        room.invite(bob.endpoint(), bob.name());
        room.invite(carol.endpoint(), carol.name());
        VerifiedChain seen = verified(alice.awaitRoom(LIMIT));
        for (DemoPeer guest : List.of(bob, carol)) {
            VerifiedChain other = verified(guest.awaitRoom(LIMIT));
            require(
                    other.fingerprint().equals(seen.fingerprint()),
                    guest.name() + " has verified another room than Alice");
        }
        screen.say("Room " + room.id() + ", epoch " + seen.state().epoch() + ", "
                + seen.state().members().size() + " members. Each has verified the list of members that"
                + " Alice signed. The fingerprint, to compare by voice, is the same for all:");
        screen.say(seen.fingerprint().toString());
        return room;
    }

    private static VerifiedChain verified(BusRoom room) {
        return room.verify().orElseThrow(() -> new StepFailedException("room " + room.id() + " is not encrypted"));
    }

    private void talk(BusRoom room, BusTap tap, DemoPeer alice, DemoPeer bob, DemoPeer carol)
            throws InterruptedException {
        screen.step("They exchange messages. The last column shows the first and last bytes that the bus carries.");
        awaitAccess(room, tap, List.of(alice, bob, carol));
        screen.heading("says", "Alice reads", "Bob reads", "Carol reads", "the bus sees");
        List<DemoPeer> all = List.of(alice, bob, carol);
        say(alice, "Lunch at noon?", all, List.of(), tap);
        say(bob, "Noon is fine.", all, List.of(), tap);
        FrameHeader header = say(carol, "I bring the soup.", all, List.of(), tap);
        screen.say("Unencrypted, the bus sees only who sent how much and when: the last frame is from "
                + header.sender().nkey() + ", number " + header.number()
                + ", encrypted with the key of epoch " + header.epoch() + ". Only members have that key.");
    }

    private void remove(BusRoom room, BusTap tap, DemoPeer alice, DemoPeer bob, DemoPeer carol)
            throws InterruptedException {
        screen.step("Alice removes Carol. In the same step the room gets a new key, sealed to Alice and Bob only.");
        room.remove(carol.endpoint());
        screen.heading("says", "Alice reads", "Bob reads", "Carol reads", "the bus sees");
        List<DemoPeer> members = List.of(alice, bob);
        say(alice, "A cake for Carol?", members, List.of(carol), tap);
        FrameHeader header = say(bob, "Yes! On Friday.", members, List.of(carol), tap);
        require(header.epoch().number() == 2, "the room has no new key");
        carol.awaitLeft(LIMIT);
        requireNoKey(carol, room);
        screen.say("They now use the key of epoch " + header.epoch()
                + ". Carol asks the node for that key, and is refused.");
    }

    private void requireNoKey(DemoPeer removed, BusRoom room) {
        try {
            removed.client().controlPlane().key(room.id());
        } catch (ProblemException e) {
            require(e.hasCode("room-not-found"), removed.name() + " was refused the key, but with " + e.code());
            return;
        }
        throw new StepFailedException("the node has given " + removed.name() + " a key of the room");
    }

    private void lie(ThrowawayNode node, GhostProxy evil, Endpoint mallory, DemoPeer alice, BusRoom room, BusTap tap)
            throws InterruptedException {
        screen.step("A malicious node adds Mallory to the list of members. Alice connects through it.");
        screen.row("Mallory", mallory.nkey());
        evil.start(node.http());
        alice.close();
        UnibusClient deceived = alice.connect(evil.url());
        try {
            deceived.room(room.id());
        } catch (RoomForgedException e) {
            String message = String.valueOf(e.getMessage());
            require(evil.lies() > 0, "Alice has refused the room before the malicious node has lied");
            require(message.contains(mallory.nkey()), "Alice has refused the room without naming Mallory: " + message);
            require(tap.next(QUIET).isEmpty(), "Alice has sent something all the same");
            screen.say("Alice's client refuses, and sends nothing:");
            screen.say("\"" + message + "\"");
            return;
        }
        throw new StepFailedException("Alice's client accepts a room in which the node lists Mallory");
    }

    /**
     * Publishes messages until all members read one. The bus grants access to a room only a moment after the
     * invitation.
     */
    private static void awaitAccess(BusRoom room, BusTap tap, List<DemoPeer> all) throws InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        List<DemoPeer> waiting = new ArrayList<>(all);
        for (int attempt = 1; !waiting.isEmpty(); attempt++) {
            require(System.nanoTime() - deadline < 0, waiting.get(0).name() + " receives nothing");
            String text = "knock " + attempt;
            publish(room, text);
            waiting = new ArrayList<>(all);
            for (DemoPeer peer : all) {
                if (hears(peer, text)) {
                    waiting.remove(peer);
                }
            }
        }
        while (tap.next(QUIET).isPresent()) {
            // until the bus is quiet
        }
        all.forEach(DemoPeer::clearMessages);
    }

    /** Publishes a message and waits until the bus has accepted it. */
    private static void publish(BusRoom room, String text) throws InterruptedException {
        try {
            room.publish(text).get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new StepFailedException("the bus has not taken a message within " + LIMIT.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new StepFailedException("a message was not sent: " + e.getCause(), e);
        }
    }

    private static boolean hears(DemoPeer peer, String text) throws InterruptedException {
        for (Optional<RoomMessage> read = peer.read(PROBE_LIMIT); read.isPresent(); read = peer.read(PROBE_LIMIT)) {
            if (read.get().text().equals(text)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Publishes a message, checks that members read it and others do not, and prints both. Returns the frame's header,
     * which the bus sees unencrypted.
     */
    private FrameHeader say(DemoPeer speaker, String text, List<DemoPeer> readers, List<DemoPeer> others, BusTap tap)
            throws InterruptedException {
        publish(speaker.awaitRoom(LIMIT), text);
        byte[] frame = tap.next(LIMIT).orElseThrow(() -> new StepFailedException("the bus has carried nothing"));
        require(!contains(frame, text), "the bus can read what " + speaker.name() + " says");
        FrameHeader header = header(frame);
        require(header.sender().equals(speaker.endpoint()), "the bus has carried a message of somebody else");
        List<String> cells = new ArrayList<>(List.of(speaker.name()));
        for (DemoPeer reader : readers) {
            cells.add(readBy(reader, speaker, text));
        }
        for (DemoPeer other : others) {
            require(other.read(REMOVED_LIMIT).isEmpty(), other.name() + " still reads what is said");
            cells.add(NOTHING);
        }
        cells.add(shortened(frame));
        screen.row(cells.toArray(String[]::new));
        return header;
    }

    private static String readBy(DemoPeer reader, DemoPeer speaker, String text) throws InterruptedException {
        RoomMessage message = reader.read(LIMIT)
                .orElseThrow(() ->
                        new StepFailedException(reader.name() + " has not read what " + speaker.name() + " said"));
        require(
                message.text().equals(text) && message.sender().equals(Optional.of(speaker.endpoint())),
                reader.name() + " has read something else than " + speaker.name() + " said");
        return message.text();
    }

    private static FrameHeader header(byte[] frame) {
        try {
            return SealedFrame.parse(frame).header();
        } catch (FrameRefusedException e) {
            throw new StepFailedException("the bus has carried something that is no frame: " + e.getMessage(), e);
        }
    }

    private static boolean contains(byte[] bytes, String text) {
        return new String(bytes, StandardCharsets.ISO_8859_1).contains(text);
    }

    private static String shortened(byte[] bytes) {
        HexFormat hex = HexFormat.of();
        return hex.formatHex(bytes, 0, SHOWN_BYTES) + ".."
                + hex.formatHex(bytes, bytes.length - SHOWN_BYTES, bytes.length) + " " + bytes.length + " B";
    }
}

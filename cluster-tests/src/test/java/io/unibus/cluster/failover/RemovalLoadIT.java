package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Handle;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Removes a member while all others speak as fast as they are heard, and tests that they miss nothing and that it hears
 * nothing that is said under the new key.
 *
 * <p>Long variant: {@code -Dunibus.removals=50} (a member is removed while 16 publish).
 */
@Tag("alone")
final class RemovalLoadIT {
    private static final int MEMBERS = 16;

    /** The number of messages by which a speaker may be ahead of its slowest listener, whose queue is bounded. */
    private static final int WINDOW = 256;

    private static final Duration BEFORE = Duration.ofMillis(500);
    private static final Duration AFTER = Duration.ofMillis(1_500);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Identity admin = Identity.generate(Randoms.secure(random));

    /** Records the frames that the bus delivers to a member of a room, whether or not the member can open them. */
    private static final class Wire implements AutoCloseable {
        private final BusMember member;
        /** The time at which each frame came, and its epoch. */
        private final Queue<long[]> frames = new ConcurrentLinkedQueue<>();

        Wire(String bus, Member of) {
            member = BusMember.of(bus, of.identity);
            Await.until("the login", HangLimit.DURATION, member::isConnected);
            member.listen(of.room.subject().value(), this::note);
        }

        private void note(byte[] bytes) {
            try {
                long epoch = SealedFrame.parse(bytes).header().epoch().number();
                frames.add(new long[] {System.nanoTime(), epoch});
            } catch (FrameRefusedException e) {
                throw new AssertionError(e);
            }
        }

        /** Returns how many milliseconds after a time the last frame came that was of an epoch or of an earlier one. */
        long lastMillisAfter(long time, long epoch) {
            return frames.stream()
                    .filter(frame -> frame[1] <= epoch)
                    .mapToLong(frame -> TimeUnit.NANOSECONDS.toMillis(frame[0] - time))
                    .max()
                    .orElse(Long.MIN_VALUE);
        }

        long countAfter(long time, long epoch) {
            return frames.stream()
                    .filter(frame -> frame[1] <= epoch && frame[0] - time > 0)
                    .count();
        }

        @Override
        public void close() {
            member.close();
        }
    }

    /** A member that remembers what it says and what it hears. */
    private static final class Member implements AutoCloseable {
        private final Identity identity;
        private final UnibusClient client;
        private final BusRoom room;
        private final Set<String> heard = ConcurrentHashMap.newKeySet();
        private final Queue<CompletableFuture<Receipt>> receipts = new ConcurrentLinkedQueue<>();
        private final Set<String> said = ConcurrentHashMap.newKeySet();

        Member(Identity identity, UnibusClient client, BusRoom room) {
            this.identity = identity;
            this.client = client;
            this.room = room;
            room.subscribe(message -> heard.add(message.text()));
        }

        void say(String text) {
            said.add(text);
            receipts.add(room.publish(text));
        }

        long epoch() {
            return room.verify().orElseThrow().state().epoch().number();
        }

        @Override
        public void close() {
            client.close();
        }
    }

    private final List<Member> members = new ArrayList<>();
    private int names;

    @Test
    void membersMissNothingAndTheRemovedHearsNothingNew() throws Exception {
        NodeProcess node =
                scenario.aNode().environment("UNIBUS_BUS_AUTH", "enforce").start();
        URI url = node.awaitReady().http();
        scenario.addAdmin(admin.endpoint());
        try {
            Member owner = join(url, null);
            for (int i = 1; i < MEMBERS; i++) {
                join(url, owner);
            }
            for (int round = 1; round <= Settings.removals(); round++) {
                playRound(url, node.awaitReady().nats(), owner, round);
            }
        } finally {
            members.forEach(Member::close);
        }
    }

    private Member join(URI url, @Nullable Member owner) {
        Member member = connect(url, owner);
        members.add(member);
        return member;
    }

    private Member connect(URI url, @Nullable Member owner) {
        Identity identity = Identity.generate(Randoms.secure(random));
        ControlPlaneClient.of(url, admin)
                .addUser(new AddUserRequest(identity.endpoint(), new Handle("peer-" + names++), UserRole.MEMBER));
        UnibusClient client =
                UnibusClient.builder(url).identity(identity).stateless().connect();
        if (owner == null) {
            return new Member(identity, client, client.createRoom());
        }
        owner.room.invite(identity.endpoint());
        return new Member(identity, client, client.room(owner.room.id()));
    }

    private void playRound(URI url, String bus, Member owner, int round) throws Exception {
        Member leaving = connect(url, owner);
        Wire ofLeaving = new Wire(bus, leaving);
        Wire ofStaying = new Wire(bus, members.get(1));
        AtomicBoolean ended = new AtomicBoolean();
        List<Thread> speakers = new ArrayList<>();
        for (Member member : members) {
            Thread speaker = new Thread(() -> {
                for (int i = 0; !ended.get(); i++) {
                    String prefix = round + " " + members.indexOf(member) + " ";
                    member.say(prefix + i);
                    if (i >= WINDOW) {
                        awaitHeardByAll(prefix + (i - WINDOW));
                    }
                }
            });
            speaker.start();
            speakers.add(speaker);
        }
        Await.pause(BEFORE);
        long epoch = owner.epoch();
        Set<?> behind = owner.room.remove(leaving.client.endpoint());
        long answered = System.nanoTime();
        Await.pause(AFTER);
        owner.say(round + " under the new key");
        ended.set(true);
        for (Thread speaker : speakers) {
            speaker.join();
        }
        int said = members.stream().mapToInt(member -> member.said.size()).sum();
        judge(owner, leaving, epoch, round);
        long delivered = ofLeaving.lastMillisAfter(answered, Long.MAX_VALUE);
        assertThat(ofLeaving.frames).isNotEmpty();
        assertThat(delivered).isLessThan(1_000);
        System.out.println("RemovalLoadIT: round " + round + ": " + said
                + " messages; last frame delivered to the removed " + delivered
                + " ms after the answer; sent under the old key after it: " + ofStaying.countAfter(answered, epoch)
                + " frames, the last after " + ofStaying.lastMillisAfter(answered, epoch)
                + " ms; members that had not shown the new link: " + behind.size());
        ofLeaving.close();
        ofStaying.close();
        leaving.close();
    }

    private void awaitHeardByAll(String text) {
        Await.until(
                "all to hear " + text,
                HangLimit.DURATION,
                () -> members.stream().allMatch(member -> member.heard.contains(text)));
    }

    private void judge(Member owner, Member leaving, long epoch, int round) throws Exception {
        assertThat(owner.epoch()).isEqualTo(epoch + 1);
        for (Member member : members) {
            for (CompletableFuture<Receipt> receipt : member.receipts) {
                receipt.get(HangLimit.SECONDS, TimeUnit.SECONDS);
            }
            member.receipts.clear();
        }
        for (Member speaker : members) {
            for (Member listener : members) {
                Await.until("all to be heard", HangLimit.DURATION, () -> listener.heard.containsAll(speaker.said));
            }
        }
        assertThat(leaving.heard).isNotEmpty().doesNotContain(round + " under the new key");
        members.forEach(member -> {
            member.heard.clear();
            member.said.clear();
        });
    }
}

package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.client.VerifiedChain;
import io.unibus.node.TestNode;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three owners invite, remove and rekey one room at the same time. {@code -Dunibus.changes=N} for more than the 60
 * changes of every run.
 */
final class RoomOwnersIT {
    private static final int CHANGES = Integer.getInteger("unibus.changes", 60);
    private static final int MAX_GUESTS = 8;

    private final SecureRandom random = new SecureRandom();
    private final AtomicInteger begun = new AtomicInteger();

    @Test
    void allSeeOneChain(@TempDir Path dataDir) throws Exception {
        try (TestNode node = TestNode.start(dataDir, Map.of())) {
            List<Identity> owners = List.of(identity(), identity(), identity());
            List<Rooms> clients = owners.stream()
                    .map(owner -> new Rooms(node.client(owner), owner))
                    .toList();
            RoomId room =
                    clients.get(0).create(Optional.empty(), RoomPolicy.DEFAULT).roomId();
            clients.get(0).invite(room, owners.get(1).endpoint(), MemberRole.OWNER);
            clients.get(0).invite(room, owners.get(2).endpoint(), MemberRole.OWNER);

            long begin = System.nanoTime();
            changeAtOnce(clients, room);
            long changed = System.nanoTime();

            Identity newcomer = identity();
            clients.get(0).invite(room, newcomer.endpoint(), MemberRole.MEMBER);
            Rooms late = new Rooms(node.client(newcomer), newcomer);
            long joined = System.nanoTime();
            VerifiedChain chain = late.verify(room).orElseThrow();
            System.out.printf(
                    "RoomOwnersIT: %d changes in %d ms; %d links verified at first in %d ms%n",
                    CHANGES, millis(begin, changed), chain.head().number(), millis(joined, System.nanoTime()));

            assertThat(chain.head().number()).isBetween(4L + CHANGES / 2, 4L + CHANGES); // some remove the same member
            for (Rooms client : clients) {
                assertThat(client.verify(room).orElseThrow().state()).isEqualTo(chain.state());
            }
            assertThat(node.client(newcomer).members(room))
                    .extracting(Member::endpoint)
                    .containsExactlyInAnyOrderElementsOf(chain.state().members().keySet());
        }
    }

    private static long millis(long from, long to) {
        return TimeUnit.NANOSECONDS.toMillis(to - from);
    }

    private Identity identity() {
        return Identity.generate(random);
    }

    private void changeAtOnce(List<Rooms> clients, RoomId room) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(clients.size());
        try {
            Random seeds = new Random(Long.getLong("unibus.seed", 1));
            List<Future<?>> ends = new ArrayList<>();
            for (Rooms client : clients) {
                Random choice = new Random(seeds.nextLong());
                ends.add(threads.submit(() -> {
                    while (begun.getAndIncrement() < CHANGES) {
                        change(client, room, choice);
                    }
                }));
            }
            for (Future<?> end : ends) {
                end.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private void change(Rooms client, RoomId room, Random choice) {
        List<Endpoint> guests = client.verify(room).orElseThrow().state().members().values().stream()
                .filter(member -> member.role() == MemberRole.MEMBER)
                .map(member -> member.endpoint())
                .toList();
        int kind = choice.nextInt(3);
        if (kind == 0 || (kind == 1 && guests.isEmpty())) {
            client.rekey(room);
        } else if (kind == 1 || guests.size() >= MAX_GUESTS) {
            remove(client, room, guests.get(choice.nextInt(guests.size())));
        } else {
            client.invite(room, identity().endpoint(), MemberRole.MEMBER);
        }
    }

    private static void remove(Rooms client, RoomId room, Endpoint guest) {
        try {
            client.remove(room, guest);
        } catch (ProblemException e) {
            assertThat(e.code()).isEqualTo("member-not-found"); // another owner was faster
        }
    }
}

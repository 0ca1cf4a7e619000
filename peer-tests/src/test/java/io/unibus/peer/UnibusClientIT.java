package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientClosedException;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.RevokedException;
import io.unibus.client.RoomMessage;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests peers of a whole node that lets only those in who are on its allowlist. */
final class UnibusClientIT {
    private static final SecureRandom random = new SecureRandom();

    private static TestNode node;

    private final List<UnibusClient> clients = new ArrayList<>();
    private final Identity alice = user("alice");
    private final Identity bob = user("bob");

    @BeforeAll
    static void start(@TempDir Path dataDir) {
        node = TestNode.start(dataDir, Map.of(NodeOption.BUS_AUTH, "enforce"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void close() {
        clients.forEach(UnibusClient::close);
    }

    private static Identity user(String name) {
        Identity identity = Identity.generate(random);
        node.addUser(identity, name + Long.toUnsignedString(random.nextLong(), 36), UserRole.MEMBER);
        return identity;
    }

    private UnibusClient connect(Identity identity) {
        UnibusClient client =
                UnibusClient.builder(node.http()).identity(identity).stateless().connect();
        clients.add(client);
        return client;
    }

    @Test
    void aBotAnswersInARoomThatItWasInvitedTo() throws Exception {
        UnibusClient bot = connect(bob);
        bot.acceptInvitationsFrom(alice.endpoint());
        bot.onRoom(room -> room.subscribe(m -> {
            if (!m.isMine()) {
                var unused = room.publish("echo: " + m.text());
            }
        }));
        BusRoom room = connect(alice).createRoom();
        ReceivedMessages heard = new ReceivedMessages();
        room.subscribe(heard);

        room.invite(bob.endpoint(), "echo bot");
        heard.publishUntilAnswered(room, "hello", "echo: hello");

        RoomMessage answer = heard.last("echo: hello");
        assertThat(answer.sender()).contains(bob.endpoint());
        assertThat(answer.senderName()).contains(new MemberName("echo bot"));
        assertThat(answer.isMine()).isFalse();
        assertThat(answer.type()).isEqualTo(MessageType.TEXT);
    }

    @Test
    void whatAHandlerPublishesBeforeItStopsItsClientIsSent() throws Exception {
        UnibusClient bot = connect(bob);
        BusRoom room = connect(alice).createRoom();
        ReceivedMessages heard = new ReceivedMessages();
        room.subscribe(heard);
        room.invite(bob.endpoint());
        BusRoom botsRoom = bot.room(room.id());
        botsRoom.subscribe(message -> {
            if (!message.isMine()) {
                IntStream.range(0, 100).forEach(i -> {
                    var unused = botsRoom.publish("last words " + i);
                });
                bot.stop();
            }
        });

        var unused = room.publish("end");
        bot.run();
        bot.close();

        heard.await(101, HangLimit.DURATION);
    }

    @Test
    void busyHandlerDelaysNoNewKeyAndLosesNoMessage() throws Exception {
        BusRoom owned = connect(alice).createRoom();
        owned.invite(bob.endpoint());
        ThreadPoolExecutor oneThread = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
        UnibusClient bot = UnibusClient.builder(node.http())
                .identity(bob)
                .stateless()
                .executor(oneThread)
                .connect();
        clients.add(bot);
        BusRoom busy = bot.room(owned.id());
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        ReceivedMessages heard = new ReceivedMessages();
        busy.subscribe(heard.andThen(message -> released.join()));
        ReceivedMessages answers = new ReceivedMessages();
        owned.subscribe(answers);
        try {
            heard.publishUntilAnswered(owned, "work", "work");
            for (int rekeys = 0; rekeys < 4; rekeys++) {
                owned.publish("before " + rekeys).get(HangLimit.SECONDS, TimeUnit.SECONDS);
                owned.rekey();
                // From the second rekey on, the owner refuses frames under the first key.
                answers.publishUntilAnswered(busy, "after " + rekeys, "after " + rekeys);
            }
        } finally {
            released.complete(true);
        }

        ReceivedMessages.awaitTrue(() -> heard.texts().contains("after 3"), HangLimit.DURATION);
        assertThat(heard.texts()).containsSubsequence("before 0", "before 1", "before 2", "before 3");
    }

    @Test
    void messagesComeInOrderAndOnce() throws Exception {
        BusRoom sending = connect(alice).createRoom();
        sending.invite(bob.endpoint());
        BusRoom receiving = connect(bob).room(sending.id());
        ReceivedMessages heard = new ReceivedMessages();
        receiving.subscribe(heard);
        heard.publishUntilAnswered(sending, "first", "first");
        sending.publish("last of these")
                .get(HangLimit.SECONDS, TimeUnit.SECONDS); // "first" may have been said more than once
        ReceivedMessages.awaitTrue(() -> heard.texts().contains("last of these"), HangLimit.DURATION);
        heard.clear();

        List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            receipts.add(sending.publish("message " + i));
        }
        for (CompletableFuture<Receipt> receipt : receipts) {
            assertThat(receipt.get(HangLimit.SECONDS, TimeUnit.SECONDS).isStored())
                    .isFalse();
        }

        heard.await(20_000, HangLimit.DURATION);
        assertThat(heard.texts())
                .containsExactlyElementsOf(
                        IntStream.range(0, 20_000).mapToObj(i -> "message " + i).toList());
    }

    /** The pauses vary, so that a publisher sends some messages itself, and the client's thread the others. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void publishersThatPauseAndAreInterruptedLoseNoMessageAndNoReceipt(boolean encrypted) throws Exception {
        BusRoom sending = connect(alice).createRoom(Optional.empty(), new RoomPolicy(encrypted));
        sending.invite(bob.endpoint());
        ReceivedMessages heard = new ReceivedMessages();
        connect(bob).room(sending.id()).subscribe(heard);
        heard.publishUntilAnswered(sending, "first", "first");
        Queue<CompletableFuture<Receipt>> receipts = new ConcurrentLinkedQueue<>();
        List<String> numbers = IntStream.range(0, 500).mapToObj(String::valueOf).toList();
        List<Thread> publishers = Stream.of("a", "b", "c")
                .map(name -> new Thread(() -> publishWithPauses(sending, name, numbers, receipts), name))
                .toList();

        publishers.forEach(Thread::start);
        while (publishers.stream().anyMatch(Thread::isAlive)) {
            publishers.get(0).interrupt();
            LockSupport.parkNanos(random.nextInt(1_000_000));
        }
        receipts.add(sending.publish("end"));

        ReceivedMessages.awaitTrue(() -> heard.texts().contains("end"), HangLimit.DURATION);
        for (Thread publisher : publishers) {
            assertThat(heard.texts().stream()
                            .filter(text -> text.startsWith(publisher.getName()))
                            .map(text -> text.substring(1)))
                    .containsExactlyElementsOf(numbers);
        }
        ReceivedMessages.awaitTrue(() -> receipts.stream().allMatch(CompletableFuture::isDone), HangLimit.DURATION);
        assertThat(receipts).noneMatch(CompletableFuture::isCompletedExceptionally);
    }

    private static void publishWithPauses(
            BusRoom room, String prefix, List<String> texts, Queue<CompletableFuture<Receipt>> receipts) {
        for (String text : texts) {
            receipts.add(room.publish(prefix + text));
            Thread.interrupted(); // or it would not pause
            LockSupport.parkNanos(random.nextInt(4_000_000));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ownMessagesAreHandledOnceAndBeforeTheReply(boolean encrypted) throws Exception {
        BusRoom asking = connect(alice).createRoom(Optional.empty(), new RoomPolicy(encrypted));
        asking.invite(bob.endpoint());
        BusRoom answering = connect(bob).room(asking.id());
        answering.subscribe(m -> {
            if (m.text().startsWith("question")) {
                var unused = answering.publish("reply to " + m.text());
            }
        });
        ReceivedMessages heard = new ReceivedMessages();
        asking.subscribe(heard);
        heard.publishUntilAnswered(asking, "question", "reply to question");
        asking.publish("question, the last").get(HangLimit.SECONDS, TimeUnit.SECONDS);
        ReceivedMessages.awaitTrue(() -> heard.texts().contains("reply to question, the last"), HangLimit.DURATION);
        heard.clear();

        for (int i = 0; i < 2_000; i++) {
            var unused = asking.publish("question " + i);
        }

        heard.await(4_000, HangLimit.DURATION);
        List<String> texts = heard.texts();
        assertThat(texts).hasSize(4_000).doesNotHaveDuplicates();
        for (int i = 0; i < 2_000; i++) {
            assertThat(texts.indexOf("question " + i)).isBetween(0, texts.indexOf("reply to question " + i));
        }
        assertThat(heard.messages())
                .allMatch(message -> message.isMine() == message.text().startsWith("question"));
    }

    @Test
    void emptyMessagesCannotFillTheHeapOfASlowReceiver() throws Exception {
        int flood = 150_000;
        UnibusClient sender = connect(alice);
        UnibusClient receiver = connect(bob);
        BusRoom flooded = sender.createRoom(Optional.empty(), new RoomPolicy(false));
        BusRoom other = sender.createRoom();
        flooded.invite(bob.endpoint());
        other.invite(bob.endpoint());
        ReceivedMessages heard = new ReceivedMessages();
        ReceivedMessages heardInOther = new ReceivedMessages();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        AtomicInteger empty = new AtomicInteger();
        receiver.room(other.id()).subscribe(heardInOther);
        receiver.room(flooded.id()).subscribe(message -> {
            if (message.text().isEmpty()) {
                released.join();
                empty.incrementAndGet();
            } else {
                heard.accept(message);
            }
        });
        heard.publishUntilAnswered(flooded, "first", "first");

        try {
            for (int i = 1; i < flood; i++) {
                var unused = flooded.publish("");
            }
            flooded.publish("").get(HangLimit.SECONDS, TimeUnit.SECONDS);
            heardInOther.publishUntilAnswered(other, "all have arrived", "all have arrived");
        } finally {
            released.complete(true);
        }

        heard.publishUntilAnswered(flooded, "last", "last");
        assertThat(empty.get()).isBetween(1, flood - 1);
    }

    @Test
    void aRoomWithoutEncryptionCarriesBareBytes() throws Exception {
        BusRoom sending = connect(alice).createRoom(Optional.empty(), new RoomPolicy(false));
        sending.invite(bob.endpoint());
        BusRoom receiving = connect(bob).room(sending.id());
        ReceivedMessages heard = new ReceivedMessages();
        receiving.subscribe(heard);

        heard.publishUntilAnswered(sending, "bare", "bare");

        assertThat(heard.last("bare").sender()).isEmpty();
        assertThat(heard.last("bare").isMine()).isFalse();
    }

    @Test
    void whoIsRemovedHearsNothingMore() throws Exception {
        UnibusClient owner = connect(alice);
        BusRoom room = owner.createRoom();
        room.invite(bob.endpoint());
        UnibusClient removed = connect(bob);
        ReceivedMessages heard = new ReceivedMessages();
        removed.room(room.id()).subscribe(heard);
        heard.publishUntilAnswered(room, "before", "before");

        room.remove(bob.endpoint());
        room.publish("after").get(HangLimit.SECONDS, TimeUnit.SECONDS);

        heard.stays(text -> !text.equals("after"), Duration.ofSeconds(1));
        assertThat(removed.listMyRooms()).isEmpty();
    }

    @Test
    void aDeletedRoomEndsForItsMembersWhoAreToldWhy() throws Exception {
        BusRoom room = connect(alice).createRoom();
        room.invite(bob.endpoint());
        UnibusClient member = connect(bob);
        BusRoom joined = member.room(room.id());
        ReceivedMessages heard = new ReceivedMessages();
        joined.subscribe(heard);
        heard.publishUntilAnswered(room, "before", "before");

        room.delete();

        awaitHint("the end of the room", () -> isOver(joined));
        assertThat(member.listMyRooms()).isEmpty();
    }

    /** Waits for news that the node announces. A client would also find it by itself, since it asks every 30 s. */
    private static void awaitHint(String what, Callable<Boolean> condition) {
        long begin = System.nanoTime();
        Polling.everyMillis(5).await(what, condition);
        FullTier.requireWithin(what, Duration.ofNanos(System.nanoTime() - begin), Duration.ofSeconds(15));
    }

    private static boolean isOver(BusRoom room) {
        try {
            room.publish("after").get(HangLimit.SECONDS, TimeUnit.SECONDS);
            return false;
        } catch (ClientClosedException e) {
            return e.getMessage().contains("was deleted by an owner");
        } catch (ExecutionException e) {
            return e.getCause() instanceof ClientClosedException closed
                    && closed.getMessage().contains("was deleted by an owner");
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void whoIsRevokedIsTold() {
        Identity admin = Identity.generate(random);
        node.addUser(admin, "admin" + Long.toUnsignedString(random.nextLong(), 36), UserRole.ADMIN);
        UnibusClient client = connect(bob);

        node.client(admin).revokeUser(bob.endpoint());

        assertThatExceptionOfType(RevokedException.class).isThrownBy(client::run);
        assertThatExceptionOfType(RevokedException.class)
                .isThrownBy(() -> connect(bob))
                .withMessageStartingWith(bob.endpoint() + " was revoked by an admin, or its time as a guest has ended");
    }

    @Test
    void anInvitationOfSomebodyElseWaits() throws Exception {
        UnibusClient invited = connect(bob);
        ReceivedMessages heard = new ReceivedMessages();
        invited.onRoom(room -> room.subscribe(heard));
        BusRoom room = connect(alice).createRoom();
        room.invite(bob.endpoint());

        awaitHint("the invitation", () -> !invited.invitations().isEmpty());

        assertThat(invited.invitations().get(0).author()).contains(alice.endpoint());
        assertThat(invited.invitations().get(0).members()).hasSize(2);
        room.publish("not yet").get(HangLimit.SECONDS, TimeUnit.SECONDS);
        invited.room(room.id());
        assertThat(invited.invitations()).isEmpty();
        heard.publishUntilAnswered(room, "now", "now");
        assertThat(heard.texts()).doesNotContain("not yet");
    }
}

package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.node.TestNode;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a client requests and stores for an invitation that it has not accepted. */
final class InvitationCostIT {
    private static TestNode node;

    private final Identity stranger = Identity.generate(new SecureRandom());

    @TempDir
    private Path state;

    private Rooms ofStranger;
    private EvilNode proxy;
    private WatchedPeer bot;
    private RoomId offered;

    @BeforeAll
    static void start(@TempDir Path dataDir) {
        node = TestNode.start(dataDir, Map.of());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void invite() throws IOException {
        ofStranger = new Rooms(node.client(stranger), stranger);
        proxy = EvilNode.before(node);
        bot = new WatchedPeer(state);
        offered = invitationOf(ofStranger);
    }

    @AfterEach
    void close() throws IOException {
        bot.close();
        proxy.close();
    }

    private RoomId invitationOf(Rooms inviter) {
        RoomId id = inviter.create(Optional.empty(), RoomPolicy.DEFAULT).roomId();
        inviter.invite(id, bot.endpoint(), MemberRole.MEMBER);
        return id;
    }

    private List<String> requestsAbout(RoomId room) {
        return proxy.requests().stream()
                .filter(request -> request.contains(room.value()))
                .toList();
    }

    private List<Path> filesOf(RoomId room) throws IOException {
        try (Stream<Path> files = Files.walk(state)) {
            return files.filter(file -> file.toString().contains(room.value())).toList();
        }
    }

    @Test
    void invitationCostsNothingUntilTheProgramLooksAndNoFileUntilItJoins() throws Exception {
        UnibusClient client = bot.connect(proxy.http());
        assertThat(requestsAbout(offered)).isEmpty();

        assertThat(client.invitations())
                .singleElement()
                .satisfies(invitation -> assertThat(invitation.author()).contains(stranger.endpoint()));
        assertThat(requestsAbout(offered)).hasSize(1);
        assertThat(filesOf(offered)).isEmpty();

        client.room(offered);
        assertThat(filesOf(offered)).isNotEmpty();
    }

    @Test
    void clientThatAcceptsAnotherInviterReadsTheSignerOnceWhateverTheStrangerChanges() throws Exception {
        Identity friend = Identity.generate(new SecureRandom());
        UnibusClient client = bot.connect(proxy.http());
        CompletableFuture<BusRoom> joined = new CompletableFuture<>();
        client.onRoom(joined::complete);
        client.acceptInvitationsFrom(friend.endpoint());
        WatchedPeer.await(() -> !requestsAbout(offered).isEmpty(), "the signer is not read");

        ofStranger.rekey(offered);
        RoomId wanted = invitationOf(new Rooms(node.client(friend), friend));

        assertThat(joined.get(HangLimit.SECONDS, TimeUnit.SECONDS).id()).isEqualTo(wanted);
        assertThat(requestsAbout(offered)).hasSize(1);
        assertThat(filesOf(offered)).isEmpty();
    }

    @Test
    void roomThatIsJoinedMustContinueTheChainOfTheInvitation() {
        List<EncodedLink> beforeRekey = node.client(stranger).links(offered, 1).links();
        ofStranger.rekey(offered);
        UnibusClient client = bot.connect(proxy.http());
        assertThat(client.invitations()).hasSize(1);

        proxy.showChain(beforeRekey);

        assertThatExceptionOfType(RoomForgedException.class)
                .isThrownBy(() -> client.room(offered))
                .withMessageContaining("came with the invitation");
    }
}

package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.ChainDigests;
import io.unibus.protocol.chain.ChainRules;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.chain.TestPeer;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameReceiver;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.KnownChain;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.frame.ReplayGuard;
import io.unibus.protocol.frame.SealedFrame;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that links, sealed keys and frames can be exchanged in both directions with an implementation in Node.js that
 * follows {@code docs/internals/crypto.md}. Skipped without Node.js.
 */
final class NodeJsInteropIT {
    private static final Path PROTOCOL_VECTORS =
            Path.of("..", "protocol", "src", "test", "resources", "io", "unibus", "protocol");

    private static final List<TestPeer> PEERS =
            List.of(new TestPeer("alice"), new TestPeer("bob"), new TestPeer("carol"));
    private static final List<byte[]> ROOM_KEYS =
            List.of(TestPeer.bytes("first room key"), TestPeer.bytes("second"), TestPeer.bytes("third"));
    private static final byte[] RANDOM = HexFormat.of().parseHex("000102030405060708090a0b0c0d0e0f");
    private static final Instant BEGIN = Instant.parse("2026-11-28T12:00:00Z");

    @TempDir
    Path directory;

    @BeforeAll
    static void install() throws IOException, InterruptedException {
        NodeJsProgram.install();
    }

    @Test
    void nodeJsReadsWhatThisCodeWrites() throws IOException, InterruptedException {
        String printed = NodeJsProgram.run(
                "vectors.mjs",
                "read",
                PROTOCOL_VECTORS.resolve(Path.of("chain", "chain-vectors.json")),
                SealedKeyVectorsTest.FILE,
                PROTOCOL_VECTORS.resolve(Path.of("frame", "frame-vectors.json")));

        assertThat(printed.lines())
                .hasSize(3)
                .allSatisfy(line ->
                        assertThat(line).matches("[a-z-]+vectors\\.json: [1-9].* [1-9]\\d+ flipped bits refused"));
    }

    @Test
    void nodeJsReadsAnnouncementsAndDirectFrames() throws IOException, InterruptedException {
        String printed = NodeJsProgram.run(
                "calls/vectors.mjs", "read", PROTOCOL_VECTORS.resolve(Path.of("frame", "call-vectors.json")));

        assertThat(printed.strip()).matches("([1-9]\\d* [a-z ]+, ){4}[1-9]\\d+ flipped bits refused");
    }

    @Test
    void thisCodeReadsWhatNodeJsWrites() throws IOException, InterruptedException, FrameRefusedException {
        Path scenario = directory.resolve("scenario.json");
        Path result = directory.resolve("result.json");
        Files.write(scenario, JsonWriter.object(NodeJsInteropIT::writeScenario));

        NodeJsProgram.run("vectors.mjs", "write", scenario, result);

        JsonObject written = JsonObject.parse(Files.readAllBytes(result));
        List<ChainState> states = readLinks(written.objects("links"));
        assertThat(states).hasSize(6);
        assertThat(states.get(0).room().value()).isEqualTo(written.requiredString("room_id"));
        assertThat(states.get(5).members().keySet()).containsExactly(PEERS.get(0).endpoint);
        assertThat(readLinks(written.objects("links_with_history")))
                .hasSize(2)
                .allSatisfy(state -> assertThat(state.policy())
                        .isEqualTo(RoomPolicy.DEFAULT.withHistory(
                                new HistoryPolicy(Duration.ofMinutes(90), (1L << 30) + 1))));
        assertThat(written.objects("frames")).hasSize(5);
        for (JsonObject frame : written.objects("frames")) {
            assertThat(receive(frame, states)).isEqualTo(messages(frame));
        }
        readAdopted(written.object("adopted").orElseThrow());
    }

    private static void writeScenario(JsonWriter json) {
        json.object("seeds", seeds -> PEERS.forEach(peer -> seeds.field(peer.name, hex(peer.seed()))));
        json.field("random", hex(RANDOM));
        json.strings("room_keys", ROOM_KEYS.stream().map(NodeJsInteropIT::hex).toList());
        json.field("subject", "team.chat");
        json.field("begin", BEGIN);
    }

    /** Returns the states after all links, after verifying each link and its sealed keys. */
    private static List<ChainState> readLinks(List<JsonObject> links) {
        List<ChainState> states = new ArrayList<>();
        for (JsonObject each : links) {
            RoomLink link = link(each);
            LinkOutcome outcome =
                    states.isEmpty() ? ChainRules.create(link) : ChainRules.next(states.get(states.size() - 1), link);
            states.add(accepted(outcome, each));
        }
        return states;
    }

    private static void readAdopted(JsonObject adopted) {
        ChainState state = accepted(ChainRules.adopt(link(adopted)), adopted);

        assertThat(state.room().value()).isEqualTo("older-room");
        assertThat(state.members()).hasSize(2);
        assertThat(state.epoch()).isEqualTo(new Epoch(2));
    }

    private static RoomLink link(JsonObject written) {
        return RoomLink.parse(EncodedLink.parse(written.requiredString("link")));
    }

    private static ChainState accepted(LinkOutcome outcome, JsonObject written) {
        assertThat(outcome).isInstanceOf(LinkOutcome.Accepted.class);
        LinkOutcome.Accepted accepted = (LinkOutcome.Accepted) outcome;
        Map<Endpoint, SealedKey> keys = new TreeMap<>();
        written.stringMap("sealed_keys")
                .forEach((endpoint, key) -> keys.put(new Endpoint(endpoint), SealedKey.parse(key)));
        ChainState state = accepted.state();
        assertThat(keys.keySet()).isEqualTo(accepted.keyRecipients());
        assertThat(ChainDigests.sealedKeys(state.epoch(), keys))
                .isEqualTo(state.link().content().keysDigest());
        keys.forEach((endpoint, key) -> assertOpens(key, state, identity(endpoint)));
        return state;
    }

    private static void assertOpens(SealedKey key, ChainState state, Identity recipient) {
        RoomSecret opened = RoomSecret.open(key, state.room(), state.epoch(), recipient);

        assertThat(opened.bytes()).isEqualTo(roomKey(state.epoch()));
        assertThat(ChainDigests.roomKeyCommitment(state.room(), state.epoch(), opened.bytes()))
                .isEqualTo(state.keyCommitment());
        assertThat(KeyEnvelope.parse(key).author())
                .isEqualTo(state.link().content().author());
    }

    private static Identity identity(Endpoint endpoint) {
        return PEERS.stream()
                .filter(peer -> peer.endpoint.equals(endpoint))
                .map(VectorPeers::identity)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the messages of a frame, received by somebody who knows the links that its sender knew. */
    private static List<FrameMessage> receive(JsonObject written, List<ChainState> states)
            throws FrameRefusedException {
        SealedFrame frame = SealedFrame.parse(base64(written.requiredString("frame")));
        List<ChainState> known = states.subList(0, (int) written.requiredLong("head_number"));
        KnownChain chain = KnownChain.startingAt(known.get(0), 0);
        known.subList(1, known.size()).forEach(state -> chain.append(state, 0));
        Epoch epoch = frame.header().epoch();
        RoomLink epochLink = known.stream()
                .filter(state -> state.epoch().equals(epoch))
                .findFirst()
                .orElseThrow()
                .link();
        try (EpochFrameKey key = EpochFrameKey.derive(epochLink, roomKey(epoch));
                FrameReceiver receiver = new FrameReceiver(
                        chain, asked -> Optional.of(key).filter(any -> asked.equals(epoch)), new ReplayGuard())) {
            return receiver.receive(frame, BEGIN.plusSeconds(1), 0).messages();
        }
    }

    private static List<FrameMessage> messages(JsonObject frame) {
        return frame.objects("messages").stream()
                .map(message -> FrameMessage.wrap(
                        new MessageType(message.requiredString("type")), base64(message.requiredString("content"))))
                .toList();
    }

    private static byte[] roomKey(Epoch epoch) {
        return ROOM_KEYS.get((int) epoch.number() - 1);
    }

    private static byte[] base64(String text) {
        return Base64.getUrlDecoder().decode(text);
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}

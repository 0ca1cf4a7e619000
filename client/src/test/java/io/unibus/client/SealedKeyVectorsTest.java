package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.PrettyJson;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.chain.TestPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.hpke.HPKEContextWithEncapsulation;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.junit.jupiter.api.Test;

/**
 * Tests the vectors for other implementations, which this code generates from fixed seeds, room keys and ephemeral
 * keys. With {@code -Dunibus.vectors.write=true} they are written instead of compared.
 */
final class SealedKeyVectorsTest {
    static final Path FILE = Path.of("src", "test", "resources", "io", "unibus", "client", "sealed-key-vectors.json");

    private static final TestPeer ALICE = new TestPeer("alice");
    private static final TestPeer BOB = new TestPeer("bob");
    private static final TestPeer CAROL = new TestPeer("carol");
    private static final List<TestPeer> PEERS = List.of(ALICE, BOB, CAROL);

    private static final KeyBinding TO_BOB =
            new KeyBinding(new RoomId("gmnpyjgxz7y034ynec3e2pakhp1"), Epoch.FIRST, ALICE.endpoint, BOB.endpoint);
    private static final KeyBinding TO_ONESELF =
            new KeyBinding(new RoomId("R"), new Epoch(258), ALICE.endpoint, ALICE.endpoint);
    private static final KeyBinding LARGEST = new KeyBinding(
            new RoomId("older_room-".repeat(5)), new Epoch((1L << 53) - 1), BOB.endpoint, CAROL.endpoint);

    /** Points that are not the public key of any private key. */
    private static final String NEUTRAL = "0100000000000000000000000000000000000000000000000000000000000000";

    private static final String OF_ORDER_8 = "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05";
    private static final String NOT_CANONICAL = "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f";
    private static final String NOT_ON_THE_CURVE = "0200000000000000000000000000000000000000000000000000000000000000";

    /** The base point plus the point of order two. */
    private static final String OF_MIXED_ORDER = "9599999999999999999999999999999999999999999999999999999999999999";

    private record Sealed(String what, KeyBinding binding, SealedKey key) {
        byte[] roomKey() {
            return TestPeer.bytes("room key " + what);
        }

        byte[] ephemeral() {
            return ephemeralKey(what);
        }
    }

    private record Refused(String why, RoomId room, Epoch epoch, TestPeer recipient, SealedKey key) {}

    private record NoRecipient(String why, Endpoint endpoint) {}

    @Test
    void vectorsMatchThisCode() throws IOException {
        String json = PrettyJson.of(JsonWriter.object(SealedKeyVectorsTest::write));
        if (Boolean.getBoolean("unibus.vectors.write")) {
            Files.createDirectories(FILE.getParent());
            Files.writeString(FILE, json);
        }
        assertThat(json).isEqualTo(Files.readString(FILE));
    }

    private static void write(JsonWriter json) {
        json.array("identities", PEERS, SealedKeyVectorsTest::writeIdentity);
        json.array("sealed_keys", sealed(), SealedKeyVectorsTest::writeSealed);
        json.array("refused", refused(), SealedKeyVectorsTest::writeRefused);
        json.array("malformed", malformed(), SealedKeyVectorsTest::writeRefused);
        json.array("no_recipients", noRecipients(), (none, item) -> {
            item.field("why", none.why);
            item.field("endpoint", none.endpoint.nkey());
        });
    }

    private static void writeIdentity(TestPeer peer, JsonWriter json) {
        json.field("name", peer.name);
        json.field("seed", hex(peer.seed()));
        json.field("public_key", hex(peer.endpoint.publicKey()));
        json.field("endpoint", peer.endpoint.nkey());
        json.field("x25519_private_key", hex(VectorPeers.identity(peer).x25519PrivateKey()));
        json.field("x25519_public_key", hex(RoomSecret.x25519PublicKey(peer.endpoint)));
    }

    private static void writeSealed(Sealed sealed, JsonWriter json) {
        json.field("what", sealed.what);
        json.field("room_id", sealed.binding.room().value());
        json.field("epoch", sealed.binding.epoch().number());
        json.field("author", sealed.binding.author().nkey());
        json.field("recipient", sealed.binding.recipient().nkey());
        json.field("room_key", hex(sealed.roomKey()));
        json.field("info", hex(sealed.binding.info()));
        json.field("ephemeral_private_key", hex(sealed.ephemeral()));
        json.field("sealed_key", sealed.key.base64url());
    }

    private static void writeRefused(Refused refused, JsonWriter json) {
        json.field("why", refused.why);
        json.field("room_id", refused.room.value());
        json.field("epoch", refused.epoch.number());
        json.field("recipient", refused.recipient.endpoint.nkey());
        json.field("sealed_key", refused.key.base64url());
    }

    private static List<Sealed> sealed() {
        List<Sealed> sealed = List.of(
                seal("alice invites bob", TO_BOB),
                seal("alice rekeys, for herself", TO_ONESELF),
                seal("bob rekeys, in the last epoch there is", LARGEST));
        for (Sealed each : sealed) {
            TestPeer recipient = peer(each.binding.recipient());
            RoomSecret opened = RoomSecret.open(
                    each.key, each.binding.room(), each.binding.epoch(), VectorPeers.identity(recipient));
            assertThat(opened.bytes()).isEqualTo(each.roomKey());
        }
        return sealed;
    }

    private static List<Refused> refused() {
        SealedKey key = seal("alice invites bob", TO_BOB).key;
        RoomId room = TO_BOB.room();
        Epoch epoch = TO_BOB.epoch();
        List<Refused> refused = List.of(
                new Refused("it is of another room", TO_ONESELF.room(), epoch, BOB, key),
                new Refused("it is of another epoch", room, epoch.next(), BOB, key),
                new Refused("it is sealed to another", room, epoch, CAROL, key),
                new Refused("it names another author", room, epoch, BOB, edited(key, 1, CAROL.endpoint.publicKey())),
                new Refused(
                        "its encapsulated key is a point of low order",
                        room,
                        epoch,
                        BOB,
                        edited(key, 33, new byte[32])),
                new Refused("its last byte was changed", room, epoch, BOB, edited(key, 112, (byte) 0)));
        assertDoNotOpen(refused);
        return refused;
    }

    private static List<Refused> malformed() {
        SealedKey key = seal("alice invites bob", TO_BOB).key;
        int length = key.bytes().length;
        List<Refused> malformed = new ArrayList<>();
        malformed.add(malformed("it is of another version", edited(key, 0, (byte) 2)));
        malformed.add(malformed("its last byte is missing", SealedKey.of(Arrays.copyOf(key.bytes(), length - 1))));
        malformed.add(malformed("a byte follows after its end", SealedKey.of(Arrays.copyOf(key.bytes(), length + 1))));
        assertDoNotOpen(malformed);
        return malformed;
    }

    private static Refused malformed(String why, SealedKey key) {
        return new Refused(why, TO_BOB.room(), TO_BOB.epoch(), BOB, key);
    }

    private static List<NoRecipient> noRecipients() {
        List<NoRecipient> none = List.of(
                noRecipient("the neutral point", NEUTRAL),
                noRecipient("a point of order 8", OF_ORDER_8),
                noRecipient("a point of mixed order", OF_MIXED_ORDER),
                noRecipient("y is not below 2^255 - 19", NOT_CANONICAL),
                noRecipient("not on the curve", NOT_ON_THE_CURVE));
        none.forEach(each -> assertThatExceptionOfType(SealingException.class)
                .as(each.why)
                .isThrownBy(() -> RoomSecret.x25519PublicKey(each.endpoint)));
        return none;
    }

    private static NoRecipient noRecipient(String why, String publicKey) {
        return new NoRecipient(why, Endpoint.ofPublicKey(HexFormat.of().parseHex(publicKey)));
    }

    private static void assertDoNotOpen(List<Refused> refused) {
        refused.forEach(each -> assertThatExceptionOfType(SealingException.class)
                .as(each.why)
                .isThrownBy(
                        () -> RoomSecret.open(each.key, each.room, each.epoch, VectorPeers.identity(each.recipient))));
    }

    /** Seals with a given ephemeral key, as {@link RoomSecret#seal} does with a random one. */
    private static Sealed seal(String what, KeyBinding binding) {
        HPKE hpke = HpkeTest.reference();
        byte[] ephemeral = ephemeralKey(what);
        byte[] encapsulated = new byte[X25519.POINT_SIZE];
        X25519.scalarMultBase(ephemeral, 0, encapsulated, 0);
        HPKEContextWithEncapsulation context = hpke.setupBaseS(
                hpke.deserializePublicKey(RoomSecret.x25519PublicKey(binding.recipient())),
                binding.info(),
                hpke.deserializePrivateKey(ephemeral, encapsulated));
        try {
            byte[] ciphertext = context.seal(new byte[0], TestPeer.bytes("room key " + what));
            KeyEnvelope envelope = new KeyEnvelope(binding.author(), new Hpke.Sealed(encapsulated, ciphertext));
            return new Sealed(what, binding, envelope.toSealedKey());
        } catch (InvalidCipherTextException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] ephemeralKey(String what) {
        byte[] key = TestPeer.bytes("ephemeral key " + what);
        X25519.clampPrivateKey(key);
        return key;
    }

    private static SealedKey edited(SealedKey key, int at, byte... replacement) {
        byte[] bytes = key.bytes();
        System.arraycopy(replacement, 0, bytes, at, replacement.length);
        return SealedKey.of(bytes);
    }

    private static TestPeer peer(Endpoint endpoint) {
        return PEERS.stream()
                .filter(peer -> peer.endpoint.equals(endpoint))
                .findFirst()
                .orElseThrow();
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}

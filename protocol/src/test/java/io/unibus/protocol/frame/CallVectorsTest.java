package io.unibus.protocol.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.PrettyJson;
import io.unibus.protocol.chain.TestPeer;
import io.unibus.protocol.message.Announcement;
import io.unibus.protocol.message.AnnouncementCodec;
import io.unibus.protocol.message.CallMessage;
import io.unibus.protocol.message.CallMessageCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * Tests the vectors of announcements and direct frames, which this code generates from fixed keys and random bytes. With
 * {@code -Dunibus.vectors.write=true} they are written instead of compared.
 */
final class CallVectorsTest {
    private static final Path FILE =
            Path.of("src", "test", "resources", "io", "unibus", "protocol", "frame", "call-vectors.json");
    private static final HexFormat HEX = HexFormat.of();
    private static final TestPeer ALICE = new TestPeer("alice");
    private static final TestPeer BOB = new TestPeer("bob");

    /** The points of order 2, 4 and 8, and the first two of them with the prime added. */
    private static final List<String> LOW_ORDER = List.of(
            "00".repeat(32),
            "01" + "00".repeat(31),
            "ec" + "ff".repeat(30) + "7f",
            "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800",
            "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157",
            "ed" + "ff".repeat(30) + "7f",
            "ee" + "ff".repeat(30) + "7f");

    /** A message of type 99 with a body, and an {@code again} with a further field. */
    private static final String NEWER =
            "0003 000163 00000002 abcd" + "0011 000107 0009000000000000000101 0001ff 00000000";

    private static final List<Malformed> MALFORMED = List.of(
            new Malformed("it ends within its body", "000e 000107 0009000000000000000101 00000001"),
            new Malformed("its call has the number 0", "000e 000107 0009000000000000000001 00000000"),
            new Malformed("its side is 2", "000e 000107 0009000000000000000102 00000000"),
            new Malformed("a probe lacks its number", "000e 000106 0009000000000000000101 00000000"),
            new Malformed("a code has a space", "0013 000105 0009000000000000000101 0003612062 00000000"),
            new Malformed(
                    "it opens a call of its receiver",
                    "001e 000101 0009000000000000000100 000161 00080000000000000000 000100 00000000"));

    private final FrameRoom room = FrameRoom.create(ALICE, "vectors").invite(ALICE, BOB, MemberRole.MEMBER);
    private final SecureRandom random = new CountingRandom();
    private final InstanceKey alice = instance(ALICE);
    private final InstanceKey bob = instance(BOB);

    private record Malformed(String why, String content) {}

    private record Announced(Announcement announcement, SealedFrame frame) {}

    private record Direct(DirectHeader header, List<CallMessage> messages, String frame) {}

    private InstanceKey instance(TestPeer peer) {
        return new InstanceKey(room.room(), peer.endpoint, privateKey(peer));
    }

    private static byte[] privateKey(TestPeer peer) {
        return TestPeer.bytes("instance of " + peer.name);
    }

    @Test
    void vectorsMatchThisCode() throws IOException, FrameRefusedException {
        List<Announced> announced = announced();
        List<Direct> direct = direct();
        String json = PrettyJson.of(JsonWriter.object(object -> write(object, announced, direct)));

        if (Boolean.getBoolean("unibus.vectors.write")) {
            Files.writeString(FILE, json);
        }
        assertThat(json).isEqualTo(Files.readString(FILE));
    }

    @Test
    void keysOfLowOrderAreRefused() {
        for (String key : LOW_ORDER) {
            InstanceAddress other = new InstanceAddress(room.room(), BOB.endpoint, HEX.parseHex(key));
            FrameAssertions.assertRefused(
                    FrameRefusal.MALFORMED, () -> alice.agreeWith(other, random).close());
        }
    }

    @Test
    void unknownTypesAndTrailingFieldsAreIgnored() {
        assertThat(decode(NEWER)).containsExactly(CallSamples.REPAIR.get(1));
    }

    @Test
    void malformedContentIsRefused() {
        MALFORMED.forEach(each -> assertThatExceptionOfType(MalformedException.class)
                .as(each.why)
                .isThrownBy(() -> decode(each.content)));
    }

    private static List<CallMessage> decode(String hex) {
        return CallMessageCodec.decode(HEX.parseHex(hex.replace(" ", "")));
    }

    private List<Announced> announced() throws FrameRefusedException {
        List<Announced> all = new ArrayList<>();
        try (EpochFrameKey key = room.key();
                FrameSealer sealer = key.newSealer(BOB.endpoint, BOB, random);
                FrameOpener opener = key.opener(BOB.endpoint, sealer.session())) {
            for (Announcement each :
                    CallSamples.announcements(bob.address(), alice.address().id())) {
                List<FrameMessage> messages = List.of(AnnouncementCodec.encode(each));
                SealedFrame frame = sealer.seal(FrameKind.ANNOUNCEMENTS, messages, FrameRoom.BEGIN, room.state());
                FrameMessage opened = opener.open(SealedFrame.parse(frame.array(), FrameKind.ANNOUNCEMENTS))
                        .messages()
                        .get(0);
                assertThat(AnnouncementCodec.decode(opened).orElseThrow())
                        .usingRecursiveComparison()
                        .isEqualTo(each);
                all.add(new Announced(each, frame));
            }
        }
        return all;
    }

    private List<Direct> direct() throws FrameRefusedException {
        try (DirectCipher caller = alice.agreeWith(bob.address(), random);
                DirectCipher worker = bob.agreeWith(alice.address(), random)) {
            return List.of(
                    pass(caller, CallSamples.REQUEST, worker),
                    pass(worker, CallSamples.ANSWER, caller),
                    pass(caller, CallSamples.REPAIR, worker));
        }
    }

    private Direct pass(DirectCipher sender, List<CallMessage> messages, DirectCipher receiver)
            throws FrameRefusedException {
        byte[] content = CallSamples.encode(messages);
        byte[] frame = sender.seal(
                        content,
                        content.length,
                        FrameRoom.BEGIN,
                        FrameHead.of(room.state().head()))
                .orElseThrow();
        DirectHeader header = DirectHeader.parse(frame);
        assertThat(CallMessageCodec.decode(receiver.open(header, frame, FrameRoom.BEGIN)))
                .isEqualTo(messages);
        FrameAssertions.assertRefused(FrameRefusal.REPLAYED, () -> receiver.open(header, frame, FrameRoom.BEGIN));
        return new Direct(header, messages, base64(frame));
    }

    private void write(JsonWriter json, List<Announced> announced, List<Direct> direct) {
        json.field("room_id", room.room().value());
        json.field("epoch_link", room.epochLink(Epoch.FIRST).encoded().base64url());
        json.field("room_key", HEX.formatHex(FrameRoom.roomKey(room.room(), Epoch.FIRST)));
        json.array("instances", List.of(ALICE, BOB), (peer, item) -> {
            InstanceAddress address = instance(peer).address();
            item.field("endpoint", peer.endpoint.nkey());
            item.field("private_key", HEX.formatHex(privateKey(peer)));
            item.field("key", HEX.formatHex(address.key()));
            item.field("id", address.id().toString());
            item.field("inbox", address.inbox());
        });
        json.array("announcements", announced, (each, item) -> {
            item.field("sender", BOB.endpoint.nkey());
            item.object("announcement", fields -> writeAnnouncement(each.announcement, fields));
            item.field("frame", base64(each.frame.array()));
        });
        json.array("direct_frames", direct, CallVectorsTest::writeDirect);
        json.strings("keys_of_low_order", LOW_ORDER);
        json.object("newer", item -> {
            item.field("content", NEWER.replace(" ", ""));
            item.array("messages", decode(NEWER), CallVectorsTest::writeMessage);
        });
        json.array("malformed", MALFORMED, (each, item) -> {
            item.field("why", each.why);
            item.field("content", each.content.replace(" ", ""));
        });
    }

    private static void writeAnnouncement(Announcement announcement, JsonWriter json) {
        if (announcement instanceof Announcement.Here here) {
            json.field("type", "here");
            json.field("key", HEX.formatHex(here.key()));
            json.field("interval", here.intervalMillis());
            json.field("leaves", here.leaves());
            json.array("services", here.services(), (service, item) -> {
                item.field("name", service.name());
                item.field("description", service.description());
                item.field("capacity", service.capacity());
                item.field("takes_jobs", service.takesJobs());
            });
        } else if (announcement instanceof Announcement.Who who) {
            json.field("type", "who");
            json.field("asker", who.asker().toString());
            json.field("service", who.service().orElse(""));
            json.field("instance", who.instance().map(InstanceId::toString).orElse(""));
        }
    }

    private static void writeDirect(Direct direct, JsonWriter json) {
        DirectHeader header = direct.header;
        json.object("header", fields -> {
            fields.field("sender", header.sender().toString());
            fields.field("receiver", header.receiver().toString());
            fields.field("session", header.session().toString());
            fields.field("number", header.number());
            fields.field("random", HEX.toHexDigits(header.random()));
            fields.field("time", header.time().toEpochMilli());
            fields.field("head_number", header.head().number());
            fields.field(
                    "head_hash",
                    HEX.toHexDigits(header.head().hashHigh())
                            + HEX.toHexDigits(header.head().hashLow()));
        });
        json.array("messages", direct.messages, CallVectorsTest::writeMessage);
        json.field("content", HEX.formatHex(CallSamples.encode(direct.messages)));
        json.field("frame", direct.frame);
    }

    private static void writeMessage(CallMessage message, JsonWriter json) {
        json.field("type", message.getClass().getSimpleName().toLowerCase(Locale.ROOT));
        json.field("call", message.call().number());
        json.field("of_sender", message.call().isOfSender());
        if (message instanceof CallMessage.Open open) {
            json.field("service", open.service());
            json.field("millis_left", open.millisLeft());
            json.object("headers", headers -> open.headers().forEach(headers::field));
        } else if (message instanceof CallMessage.Part part) {
            json.field("number", part.number());
            json.field("media_type", part.type().value());
            json.field("continued", part.isContinued());
            json.field("body", hex(part.bytes()));
        } else if (message instanceof CallMessage.End end) {
            json.field("number", end.number());
            json.field("code", end.code());
            json.field("text", end.text());
        } else if (message instanceof CallMessage.Ack ack) {
            json.field("received", ack.received());
            json.field("taken_parts", ack.takenParts());
            json.field("taken_bytes", ack.takenBytes());
        } else if (message instanceof CallMessage.Cancel cancel) {
            json.field("code", cancel.code());
        } else if (message instanceof CallMessage.Probe probe) {
            json.field("sent", probe.sent());
        }
    }

    private static String hex(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return HEX.formatHex(bytes);
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}

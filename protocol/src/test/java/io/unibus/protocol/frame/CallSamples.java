package io.unibus.protocol.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.protocol.message.Announcement;
import io.unibus.protocol.message.CallId;
import io.unibus.protocol.message.CallMessage;
import io.unibus.protocol.message.CallMessageCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Messages of calls and announcements of each type, for vectors and fuzzing. */
final class CallSamples {
    private static final CallId OWN = new CallId(1, true);
    private static final CallId OTHERS = new CallId(1, false);

    static final List<CallMessage> REQUEST = List.of(
            new CallMessage.Open(OWN, "ask", 30_000, new TreeMap<>(Map.of("traceparent", "00-1", "user", "Jörg"))),
            new CallMessage.Part(OWN, 1, MessageType.TEXT, true, ByteBuffer.wrap("Grü".getBytes(UTF_8))),
            new CallMessage.Part(OWN, 2, MessageType.TEXT, false, ByteBuffer.wrap("ße".getBytes(UTF_8))),
            new CallMessage.End(OWN, 3, "", ""));

    static final List<CallMessage> ANSWER = List.of(
            new CallMessage.Ack(OTHERS, 3, 2, 7),
            new CallMessage.Part(OTHERS, 1, new MessageType("a/b"), false, ByteBuffer.allocate(0)),
            new CallMessage.End(OTHERS, 2, "not-found", "no such build"));

    static final List<CallMessage> REPAIR = List.of(
            new CallMessage.Probe(OWN, 3),
            new CallMessage.Again(OWN),
            new CallMessage.Cancel(new CallId(FrameHeader.MAX_NUMBER, true), "deadline"));

    private CallSamples() {}

    static List<Announcement> announcements(InstanceAddress own, InstanceId other) {
        List<Announcement.Service> services = List.of(
                new Announcement.Service("ask", "Weiß alles", 4, false),
                new Announcement.Service("build", "", 1, true));
        return List.of(
                new Announcement.Here(own.key(), 15_000, false, services),
                new Announcement.Here(own.key(), 0, true, List.of()),
                new Announcement.Who(own.id(), Optional.of("ask"), Optional.empty()),
                new Announcement.Who(own.id(), Optional.empty(), Optional.of(other)));
    }

    /** Returns the content of a direct frame. */
    static byte[] encode(List<CallMessage> messages) {
        ByteBuffer content = ByteBuffer.allocate(
                messages.stream().mapToInt(CallMessageCodec::lengthBound).sum());
        messages.forEach(message -> CallMessageCodec.encode(message, content));
        return Arrays.copyOf(content.array(), content.position());
    }
}

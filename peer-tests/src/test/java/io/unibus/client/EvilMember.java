package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.unibus.node.TestNode;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.DirectCipher;
import io.unibus.protocol.frame.DirectHeader;
import io.unibus.protocol.frame.EpochFrameKey;
import io.unibus.protocol.frame.FrameHead;
import io.unibus.protocol.frame.FrameKind;
import io.unibus.protocol.frame.FrameOpener;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.frame.InstanceAddress;
import io.unibus.protocol.frame.InstanceId;
import io.unibus.protocol.frame.InstanceKey;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.protocol.message.Announcement;
import io.unibus.protocol.message.AnnouncementCodec;
import io.unibus.protocol.message.CallMessage;
import io.unibus.protocol.message.CallMessageCodec;
import io.unibus.testsupport.HangLimit;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * A member who makes announcements and direct frames by hand, and keeps to no rule. It stays with the link and the room key
 * that it began with. Not thread-safe; closed by the test.
 */
final class EvilMember {
    private static final SecureRandom random = new SecureRandom();

    private final Identity identity;
    private final ChainState state;
    private final EpochFrameKey key;
    private final Connection connection;

    /** The calls between an instance of this member and another instance. */
    final class Channel {
        private final InstanceAddress other;
        private final DirectCipher cipher;
        private final Subscription inbox;
        private final Queue<CallMessage> received = new ArrayDeque<>();

        private Channel(InstanceKey self, InstanceAddress other) throws FrameRefusedException {
            this.other = other;
            this.cipher = self.agreeWith(other, random);
            this.inbox = connection.subscribe(self.address().inbox());
        }

        /** Returns the next frame, without sending it. */
        byte[] seal(List<CallMessage> messages) {
            ByteBuffer content = ByteBuffer.allocate(
                    messages.stream().mapToInt(CallMessageCodec::lengthBound).sum());
            messages.forEach(message -> CallMessageCodec.encode(message, content));
            return cipher.seal(content.array(), content.position(), Instant.now(), FrameHead.of(state.head()))
                    .orElseThrow();
        }

        void send(CallMessage... messages) {
            connection.publish(other.inbox(), seal(List.of(messages)));
        }

        /** Returns the next message of a type, and skips those before it. */
        <T extends CallMessage> T next(Class<T> type) throws InterruptedException, FrameRefusedException {
            while (true) {
                if (received.isEmpty()) {
                    received.addAll(open(nextOn(inbox)));
                } else if (type.isInstance(received.peek())) {
                    return type.cast(received.remove());
                } else {
                    received.remove();
                }
            }
        }

        List<CallMessage> open(byte[] frame) throws FrameRefusedException {
            return CallMessageCodec.decode(cipher.open(DirectHeader.parse(frame), frame, Instant.now()));
        }
    }

    EvilMember(TestNode node, EvilScene scene, Identity identity) throws Exception {
        this.identity = identity;
        this.state = scene.state();
        this.key = scene.key(identity, state.epoch());
        this.connection = Nats.connect(node.bus());
    }

    InstanceKey newInstance() {
        return InstanceKey.generate(state.room(), identity.endpoint(), random);
    }

    /** Returns the announcement of an instance key that is present and offers these services. */
    static Announcement here(byte[] key, String... services) {
        return new Announcement.Here(
                key,
                60_000,
                false,
                Stream.of(services)
                        .map(name -> new Announcement.Service(name, "", 1, false))
                        .toList());
    }

    /** Returns one frame with announcements in the name of a sender, which this member has signed. */
    byte[] seal(Endpoint sender, List<Announcement> announcements) {
        try (FrameSealer sealer = key.newSealer(sender, identity::sign, random)) {
            return sealer.seal(
                            FrameKind.ANNOUNCEMENTS,
                            announcements.stream()
                                    .map(AnnouncementCodec::encode)
                                    .toList(),
                            Instant.now(),
                            state)
                    .array();
        }
    }

    void announce(String subject, Announcement announcement) {
        connection.publish(subject, seal(identity.endpoint(), List.of(announcement)));
    }

    /** Returns the instance that a frame announces. */
    InstanceAddress announcedIn(byte[] bytes) throws FrameRefusedException {
        SealedFrame frame = SealedFrame.parse(bytes, FrameKind.ANNOUNCEMENTS);
        Endpoint sender = frame.header().sender();
        try (FrameOpener opener = key.opener(sender, frame.header().session())) {
            Announcement announcement = AnnouncementCodec.decode(
                            opener.open(frame).messages().get(0))
                    .orElseThrow();
            return new InstanceAddress(state.room(), sender, ((Announcement.Here) announcement).key());
        }
    }

    /** Returns a question for a service, whose answer goes to an inbox of this member. */
    static Announcement who(InstanceId asker, String service) {
        return new Announcement.Who(asker, Optional.of(service), Optional.empty());
    }

    /** Returns the first instance that answers to a service. */
    InstanceAddress find(String service) throws InterruptedException, FrameRefusedException {
        InstanceAddress asker = newInstance().address();
        Subscription inbox = listen(asker.inbox());
        announce(BusSubjects.announcements(state.room()), who(asker.id(), service));
        return announcedIn(nextOn(inbox));
    }

    /** Begins an instance, and makes it known to another. */
    Channel meet(InstanceAddress other) throws FrameRefusedException {
        InstanceKey self = newInstance();
        announce(other.inbox(), here(self.address().key()));
        return new Channel(self, other);
    }

    /** Returns what an instance of this member shares with another, which it tells nothing. */
    Channel channel(InstanceKey self, InstanceAddress other) throws FrameRefusedException {
        return new Channel(self, other);
    }

    Subscription listen(String subject) {
        return connection.subscribe(subject);
    }

    static byte[] nextOn(Subscription subscription) throws InterruptedException {
        Message message = subscription.nextMessage(HangLimit.DURATION);
        assertThat(message).as("a message on " + subscription.getSubject()).isNotNull();
        return message.getData();
    }

    /** Publishes frames, and waits until the server has passed them on, and all before them. */
    void publish(String subject, byte[]... frames) throws InterruptedException, TimeoutException {
        for (byte[] frame : frames) {
            connection.publish(subject, frame);
        }
        connection.flush(HangLimit.DURATION);
    }

    /** Returns a direct frame that names other instances. */
    static byte[] readdressed(byte[] frame, InstanceId sender, InstanceId receiver) {
        return ByteBuffer.wrap(frame.clone())
                .position(2)
                .put(sender.bytes())
                .put(receiver.bytes())
                .array();
    }

    void close() throws InterruptedException {
        key.close();
        connection.close();
    }
}

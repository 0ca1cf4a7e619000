package io.unibus.client;

import io.unibus.client.file.FileNotice;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.codec.FramePlace;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A received message of a room. In an encrypted room its sender has signed it; in a room without encryption its sender
 * is unknown. Immutable and thread-safe.
 */
public final class RoomMessage {
    private final FrameMessage content;
    private final DecodedMessage.Origin origin;
    private final FramePlace place;
    private final int index;

    RoomMessage(DecodedMessage message) {
        this.content = message.content();
        this.origin = message.origin();
        this.place = message.place();
        this.index = message.index();
    }

    public RoomId room() {
        return origin.room();
    }

    /**
     * Returns the permanent id of this message, which is the same when it is delivered again. At most 128 ASCII
     * characters. A dishonest member can choose the ids of another, so compare them together with {@link #sender}.
     */
    public String id() {
        // Without encryption a frame holds one message.
        return sender().isEmpty() ? origin.frameId() : origin.frameId() + "-" + index;
    }

    /** Returns the verified sender; empty in a room without encryption. */
    public Optional<Endpoint> sender() {
        return origin.sender();
    }

    /** Returns the name that the sender's inviter chose and signed. */
    public Optional<MemberName> senderName() {
        return origin.senderName();
    }

    /** Returns whether this client has sent it or, in an encrypted room, another client of the same identity. */
    public boolean isMine() {
        return origin.isMine();
    }

    /**
     * Returns the time of sending, by the sender's clock; in a room without encryption the time when it was received or
     * stored.
     */
    public Instant sentAt() {
        return origin.sentAt();
    }

    /**
     * Returns its position in the room's history; empty in a room without one. In an encrypted room, messages that were
     * sent together have the same position; see {@link #index}.
     */
    public OptionalLong position() {
        return place.position();
    }

    /** Returns whether it was read from the history rather than received live. */
    public boolean isReplay() {
        return place.replay();
    }

    /** Returns the index among the messages that were sent together and have the same position, from 0. */
    public int index() {
        return index;
    }

    public MessageType type() {
        return content.type();
    }

    /** Returns its bytes decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    public String text() {
        return content.text();
    }

    /** Returns a copy of its bytes. */
    public byte[] bytes() {
        return content.bytes();
    }

    /** Returns the file that it announces, if it does. */
    public Optional<FileNotice> file() {
        return FileNotice.of(content);
    }

    /** Returns sender and length, and never the content, which only members may read. */
    @Override
    public String toString() {
        return "RoomMessage[" + room() + ", " + sender().map(Endpoint::nkey).orElse("nobody has signed it") + ", "
                + content.length() + " bytes]";
    }
}

package io.unibus.client.internal.file;

import io.unibus.client.UnreachableException;
import io.unibus.client.file.StoredFile;
import io.unibus.client.internal.codec.EncryptedRoomCodec;
import io.unibus.client.internal.queue.log.QueueFrameOpener;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.frame.KnownChain;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FileStatus;
import io.unibus.protocol.internal.file.SealedDescriptor;
import java.util.List;

/** Seals descriptors as frames of their room, and verifies them. Each method may wait for a node. Thread-safe; closed with its room. */
final class FileSeals implements AutoCloseable {

    static final String JOB_NAME = "job";

    private static final MessageType TYPE = new MessageType("unibus/file-key");

    /**
     * A file whose descriptor is verified.
     *
     * @param rights those of its sender at that time
     */
    record Opened(FileId id, FileDescriptor descriptor, StoredFile file, MemberRights rights) {}

    private final FileContext room;
    private final QueueFrameOpener frames;

    FileSeals(FileContext room) {
        this.room = room;
        this.frames = new QueueFrameOpener(room.epochs(), room.signer().signatures());
    }

    SealedDescriptor seal(FileDescriptor descriptor) {
        if (!room.maySeal().getAsBoolean()) {
            throw new UnreachableException("the key of the room cannot be checked: "
                    + room.runtime().retries().describeOr("no node has confirmed it yet"));
        }
        ChainState chain = room.epochs().sealingState();
        EncryptedRoomCodec.FrameSigner signer = room.signer();
        try (FrameSealer sealer =
                room.epochs().sealingKey(chain).newSealer(signer.endpoint(), signer.signatures(), signer.random())) {
            return SealedDescriptor.of(sealer.seal(
                            List.of(FrameMessage.wrap(TYPE, descriptor.encode())),
                            room.runtime().instant(),
                            chain)
                    .array());
        }
    }

    /** Opens the descriptor of a status, if it is the one of this id. */
    Opened open(FileId id, FileStatus status) {
        byte[] sealed = status.descriptor().orElseThrow(FileProblems::notFound).bytes();
        long now = room.runtime().nanoTime();
        try {
            FrameHeader header = SealedFrame.parse(sealed).header();
            if (room.epochs().fetchLink(header.head().number(), now)
                    && !room.epochs().fetchKey(header.epoch())) {
                throw FileProblems.unreadable(id);
            }
            FrameMessage message = frames.open(sealed, now).messages().get(0);
            FileDescriptor descriptor = FileDescriptor.decode(message.bytes());
            if (!message.type().equals(TYPE)
                    || !descriptor.idIn(room.epochs().room(), header.sender()).equals(id)) {
                throw FileProblems.damaged(id, "it has the descriptor of another file");
            }
            KnownChain chain = room.epochs().chain();
            MemberRights rights = chain.rightsAt(header.sender(), header.head().number());
            if (chain.state().policy().isQueue() ? rights.equals(MemberRights.READ) : !rights.maySend()) {
                throw FileProblems.forbidden(id);
            }
            return new Opened(
                    id,
                    descriptor,
                    new StoredFile(
                            id.hex(),
                            descriptor.name(),
                            descriptor.type(),
                            descriptor.size(),
                            header.sender(),
                            frames.members().nameOf(header.sender()),
                            header.time(),
                            status.expiresAt()),
                    rights);
        } catch (FrameRefusedException | MalformedException e) {
            throw FileProblems.damaged(id, "its descriptor does not verify");
        }
    }

    /** Returns what the node states of a file whose descriptor is missing or does not open. */
    StoredFile outline(FileStatus status) {
        frames.members()
                .learn(
                        room.epochs().sealingState().head().number(),
                        room.runtime().nanoTime());
        return new StoredFile(
                status.id().hex(),
                status.isComplete() && status.reservation().isHeld() ? JOB_NAME : "",
                MessageType.BYTES,
                status.reservation().size(),
                status.sender(),
                frames.members().nameOf(status.sender()),
                status.storedAt(),
                status.expiresAt());
    }

    @Override
    public void close() {
        frames.close();
    }
}

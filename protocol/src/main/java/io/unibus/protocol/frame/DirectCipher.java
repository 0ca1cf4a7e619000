package io.unibus.protocol.frame;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Seals the direct frames from one instance to another, and opens those that come back. Each direction and session has its own
 * key. A frame is accepted only if it is newer than all before it, since the bus keeps their order and what is missed is sent
 * again. Created by {@link InstanceKey#agreeWith}. Thread-safe; the creator closes it, which wipes its keys.
 */
public final class DirectCipher implements AutoCloseable {
    private static final int RANDOM_BYTES = 256;

    private final InstanceAddress self;
    private final InstanceAddress other;
    private final FrameKey extracted;
    private final SecureRandom random;
    private final Direction out = new Direction();
    private final Direction in = new Direction();
    /** Random bytes for nonces, drawn together since each call of the source takes a global lock. Guarded by {@code out}. */
    private final ByteBuffer randomBytes = ByteBuffer.allocate(RANDOM_BYTES).position(RANDOM_BYTES);

    private record Session(FrameSession name, FrameKey key) {}

    /** The state of one direction, guarded by itself. */
    private static final class Direction {
        @Nullable
        Session session;

        @Nullable
        FrameCipher cipher;

        long number;
        Instant time = Instant.MIN;
        boolean isClosed;

        FrameCipher cipher() {
            cipher = cipher == null ? new FrameCipher(DirectHeader.BYTES) : cipher;
            return cipher;
        }

        synchronized void rest() {
            cipher = null;
        }

        synchronized void close() {
            isClosed = true;
            cipher = null;
            replace(null);
        }

        void replace(@Nullable Session next) {
            if (session != null) {
                session.key().destroy();
            }
            session = next;
        }
    }

    DirectCipher(InstanceAddress self, InstanceAddress other, FrameKey extracted, SecureRandom random) {
        this.self = self;
        this.other = other;
        this.extracted = extracted;
        this.random = random;
    }

    private Session session(InstanceAddress sender, InstanceAddress receiver, FrameSession name) {
        return new Session(name, extracted.expand(FrameTexts.directKeyInfo(sender, receiver, name)));
    }

    /**
     * Seals the first bytes of an array with the next number.
     *
     * @param length at most {@link DirectHeader#MAX_CONTENT_BYTES}
     * @return empty when this cipher was closed
     */
    public Optional<byte[]> seal(byte[] content, int length, Instant time, FrameHead head) {
        synchronized (out) {
            if (out.isClosed) {
                return Optional.empty();
            }
            Session session = out.session == null ? session(self, other, FrameSession.random(random)) : out.session;
            out.session = session;
            if (!randomBytes.hasRemaining()) {
                random.nextBytes(randomBytes.clear().array());
            }
            DirectHeader header = new DirectHeader(
                    self.id(), other.id(), session.name(), ++out.number, randomBytes.getInt(), time, head);
            byte[] frame = new byte[DirectHeader.BYTES + length + FrameCipher.TAG_BYTES];
            header.write(frame);
            out.cipher().sealInto(session.key(), header.nonce(), content, frame);
            return Optional.of(frame);
        }
    }

    /**
     * Returns the content of a frame, and refuses that frame and all earlier ones from now on.
     *
     * @param header of that frame
     * @param now by this receiver's clock
     * @throws FrameRefusedException when it is too old, came before, or is not from the other instance to this one
     */
    public byte[] open(DirectHeader header, byte[] frame, Instant now) throws FrameRefusedException {
        synchronized (in) {
            if (in.isClosed
                    || !header.sender().equals(other.id())
                    || !header.receiver().equals(self.id())) {
                throw new FrameRefusedException(FrameRefusal.DOES_NOT_OPEN, "The frame is for other instances.");
            }
            FrameRules.requireTime(header.time(), other.endpoint(), now);
            Session known = in.session != null && in.session.name().equals(header.session()) ? in.session : null;
            if (known == null ? !header.time().isAfter(in.time) : header.number() <= in.number) {
                throw new FrameRefusedException(
                        FrameRefusal.REPLAYED, "A frame of " + other + " came before, or after a later one.");
            }
            Session session = known == null ? session(other, self, header.session()) : known;
            byte[] content = in.cipher().open(session.key(), header.nonce(), FrameCipher.NO_ROOM, frame);
            if (known == null) {
                in.replace(session);
            }
            in.number = header.number();
            in.time = header.time().isAfter(in.time) ? header.time() : in.time;
            return content;
        }
    }

    /** Frees the memory that makes the next frame fast, some kilobytes. */
    public void rest() {
        out.rest();
        in.rest();
    }

    @Override
    public void close() {
        out.close();
        in.close();
        extracted.destroy();
    }

    @Override
    public String toString() {
        return "DirectCipher[" + other + ", <redacted>]";
    }
}

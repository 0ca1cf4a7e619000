package io.unibus.client.internal.token;

import io.unibus.client.ProblemException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationProof;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * The content of an invitation string, with its secret: the seed of an Ed25519 key. Immutable. Only {@link #text} reveals it.
 *
 * <p>Its bytes are: flags; the seed; the expiry in seconds, 4 bytes; the URLs without their common scheme; then, as the flags
 * say, the authority's SHA-256 or certificate; room id and subject; inviter, number (4 bytes) and hash of the head. Texts and
 * the certificate follow their length in 2 bytes.
 */
public final class InvitationToken {
    private static final int KEY_BYTES = 32;
    private static final int TLS = 1;
    private static final int DIGEST = 2;
    private static final int CERTIFICATE = 4;
    private static final int ROOM = 8;
    private static final int CHAIN = 16;

    private final Ed25519PrivateKeyParameters key;
    private final BusAddress address;
    private final Optional<Destination> destination;
    private final Instant expiresAt;

    /**
     * The room that an invitation leads to.
     *
     * @param origin empty for a room without encryption
     */
    public record Destination(RoomId room, Subject subject, Optional<Origin> origin) {}

    /** The owner who invites to an encrypted room, and the head of its chain at that time. */
    public record Origin(Endpoint inviter, ChainHead head) {}

    private InvitationToken(
            Ed25519PrivateKeyParameters key, BusAddress address, Optional<Destination> destination, Instant expiresAt) {
        this.key = key;
        this.address = address;
        this.destination = destination;
        this.expiresAt = expiresAt;
    }

    /** Returns a token with a new key. Its expiry is cut to whole seconds. */
    public static InvitationToken generate(BusAddress address, Optional<Destination> destination, Instant expiresAt) {
        return new InvitationToken(
                new Ed25519PrivateKeyParameters(new SecureRandom()),
                address,
                destination,
                expiresAt.truncatedTo(ChronoUnit.SECONDS));
    }

    /** @throws MalformedException when the text holds no whole string of this version */
    public static InvitationToken parse(String text) {
        byte[] bytes = TokenText.read(text);
        try {
            return read(new DataInputStream(new ByteArrayInputStream(bytes)));
        } catch (IOException | CertificateException | IllegalArgumentException e) { // which may quote the content
            throw new MalformedException("invitation", "no unibus has written it: ask for a new one");
        }
    }

    private static InvitationToken read(DataInputStream in) throws IOException, CertificateException {
        int flags = in.readUnsignedByte();
        Ed25519PrivateKeyParameters key = new Ed25519PrivateKeyParameters(bytes(in, KEY_BYTES));
        Instant expiresAt = Instant.ofEpochSecond(Integer.toUnsignedLong(in.readInt()));
        String scheme = (flags & TLS) != 0 ? "https://" : "http://";
        List<URI> urls = Arrays.stream(in.readUTF().split(" ", -1))
                .map(rest -> URI.create(scheme + rest))
                .toList();
        Optional<AuthorityPin> pin = Optional.empty();
        if ((flags & DIGEST) != 0) {
            pin = Optional.of(new AuthorityPin(HexFormat.of().formatHex(bytes(in, KEY_BYTES)), Optional.empty()));
        } else if ((flags & CERTIFICATE) != 0) {
            pin = Optional.of(AuthorityPin.whole((X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(bytes(in, in.readUnsignedShort())))));
        }
        Optional<Destination> destination =
                (flags & ROOM) == 0 ? Optional.empty() : Optional.of(readDestination(in, flags));
        if (flags >= 2 * CHAIN || in.available() > 0) {
            throw new IOException("unknown fields");
        }
        return new InvitationToken(key, new BusAddress(urls, pin), destination, expiresAt);
    }

    private static Destination readDestination(DataInputStream in, int flags) throws IOException {
        RoomId room = new RoomId(in.readUTF());
        String subject = in.readUTF();
        Optional<Origin> origin = Optional.empty();
        if ((flags & CHAIN) != 0) {
            Endpoint inviter = Endpoint.ofPublicKey(bytes(in, KEY_BYTES));
            long number = Integer.toUnsignedLong(in.readInt());
            origin = Optional.of(new Origin(
                    inviter, new ChainHead(number, ChainDigest.of(bytes(in, ChainDigest.BYTES)))));
        }
        return new Destination(room, subject.isEmpty() ? Subject.defaultFor(room) : new Subject(subject), origin);
    }

    private static byte[] bytes(DataInputStream in, int count) throws IOException {
        byte[] bytes = new byte[count];
        in.readFully(bytes);
        return bytes;
    }

    /** Returns the string, with the secret. */
    public String text() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte((address.isTls() ? TLS : 0)
                    | address.pin()
                            .map(pin -> pin.certificate().isPresent() ? CERTIFICATE : DIGEST)
                            .orElse(0)
                    | destination
                            .map(to -> to.origin().isPresent() ? ROOM | CHAIN : ROOM)
                            .orElse(0));
            out.write(key.getEncoded());
            out.writeInt((int) expiresAt.getEpochSecond());
            out.writeUTF(address.urls().stream()
                    .map(url -> url.getRawSchemeSpecificPart().substring("//".length()))
                    .collect(Collectors.joining(" ")));
            if (address.pin().isPresent()) {
                write(out, address.pin().get());
            }
            if (destination.isPresent()) {
                write(out, destination.get());
            }
        } catch (IOException e) {
            throw new MalformedException("invitation", "its URLs are too long");
        }
        return TokenText.write(bytes.toByteArray());
    }

    private static void write(DataOutputStream out, AuthorityPin pin) throws IOException {
        if (pin.certificate().isEmpty()) {
            out.write(HexFormat.of().parseHex(pin.sha256()));
            return;
        }
        byte[] encoded = AuthorityPin.encoded(pin.certificate().get());
        out.writeShort(encoded.length);
        out.write(encoded);
    }

    private static void write(DataOutputStream out, Destination to) throws IOException {
        out.writeUTF(to.room().value());
        out.writeUTF(
                to.subject().equals(Subject.defaultFor(to.room()))
                        ? ""
                        : to.subject().value());
        if (to.origin().isPresent()) {
            Origin origin = to.origin().get();
            out.write(origin.inviter().publicKey());
            out.writeInt(Math.toIntExact(origin.head().number()));
            out.write(origin.head().hash().bytes());
        }
    }

    public InvitationId id() {
        return InvitationId.ofPublicKey(key.generatePublicKey().getEncoded());
    }

    /** Returns the proof that the holder of this token wants an endpoint to be let in. */
    public InvitationProof proofFor(Endpoint joiner) {
        return InvitationProof.sign(this::sign, destination.map(Destination::room), joiner);
    }

    private byte[] sign(byte[] message) {
        byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        key.sign(Ed25519.Algorithm.Ed25519, null, message, 0, message.length, signature, 0);
        return signature;
    }

    public BusAddress address() {
        return address;
    }

    public Optional<Destination> destination() {
        return destination;
    }

    public Instant expiresAt() {
        return expiresAt;
    }

    public boolean isExpired(Instant now) {
        return !now.isBefore(expiresAt);
    }

    /** Returns the refusal of this token after its expiry, as a node would make it. */
    public ProblemException expired() {
        return new ProblemException(
                410, "invitation-expired", "The invitation expired at " + expiresAt + ": ask for a new one.");
    }

    @Override
    public String toString() {
        return "InvitationToken[" + id() + ", seed <redacted>]";
    }
}

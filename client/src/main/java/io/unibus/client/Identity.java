package io.unibus.client;

import io.unibus.client.internal.codec.Curve25519Map;
import io.unibus.client.internal.profile.ProfileLine;
import io.unibus.client.internal.runtime.RequiredLibrary;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JavaCrypto;
import io.unibus.protocol.NKeyText;
import io.unibus.protocol.digest.Sha256Digest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint's Ed25519 key pair. Stored in a file of mode 0600 with one line, the seed in NKey form ({@code SU…}).
 * Immutable and thread-safe. {@link #toString} shows only the public key.
 */
public final class Identity {
    private static final int SEED_BYTES = 32;

    static {
        JavaCrypto.prefer();
    }

    private final Ed25519PrivateKeyParameters privateKey;
    private final Endpoint endpoint;
    private final AtomicReference<byte @Nullable []> x25519PublicKey = new AtomicReference<>();

    private Identity(byte[] seed) {
        try {
            this.privateKey = new Ed25519PrivateKeyParameters(seed);
            this.endpoint = Endpoint.ofPublicKey(privateKey.generatePublicKey().getEncoded());
        } catch (LinkageError | SecurityException e) { // an identity is made before a client connects
            RequiredLibrary.BOUNCY_CASTLE.require();
            throw e;
        }
    }

    /** Generates a new identity in memory only. */
    public static Identity generate(SecureRandom random) {
        byte[] seed = new byte[SEED_BYTES];
        random.nextBytes(seed);
        try {
            return new Identity(seed);
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    /**
     * Generates a new identity and stores it in a new file of mode 0600.
     *
     * @throws IdentityException when the file exists, its directory does not, or it cannot be written
     */
    public static Identity create(Path file) {
        Identity identity = generate(new SecureRandom());
        IdentityFile.write(file, identity.seedText());
        return identity;
    }

    /**
     * Reads an identity from a file.
     *
     * @throws IdentityException when the file is missing, accessible to others than its owner, or holds anything but a
     *     user seed
     */
    public static Identity load(Path file) {
        if (ProfileLine.isIn(file.toString())) { // which other messages would show
            throw new IdentityException(
                    "a whole profile was given in place of a seed file: it belongs in UNIBUS_PROFILE_SECRET");
        }
        byte[] seed = IdentityFile.readSeed(file);
        try {
            return new Identity(seed);
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    /** @throws IllegalArgumentException when the text is not a user seed */
    static Identity ofSeedText(String text) {
        byte[] seed;
        try {
            seed = NKeyText.decodeSeed(NKeyText.Kind.USER, text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("its seed is damaged (" + e.getMessage() + ")", e);
        }
        try {
            return new Identity(seed);
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    /** Returns the public key. */
    public Endpoint endpoint() {
        return endpoint;
    }

    /** Returns the 64 bytes of the Ed25519 signature (RFC 8032, pure) of {@code message}. */
    public byte[] sign(byte[] message) {
        byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        privateKey.sign(Ed25519.Algorithm.Ed25519, null, message, 0, message.length, signature, 0);
        return signature;
    }

    /**
     * Returns the X25519 private key of the same scalar: the clamped first half of SHA-512 of the seed (RFC 8032,
     * section 5.1.5). Its public key is {@link Curve25519Map#toX25519} of the endpoint's.
     */
    byte[] x25519PrivateKey() {
        byte[] seed = privateKey.getEncoded();
        byte[] hash = sha512(seed);
        byte[] scalar = Arrays.copyOf(hash, X25519.SCALAR_SIZE);
        scalar[0] &= (byte) 0xf8;
        scalar[scalar.length - 1] &= 0x7f;
        scalar[scalar.length - 1] |= 0x40;
        Arrays.fill(seed, (byte) 0);
        Arrays.fill(hash, (byte) 0);
        return scalar;
    }

    /** Returns the X25519 public key, not copied. It is kept, since it costs as much as to open a sealed key with it. */
    byte[] x25519PublicKey() {
        return Objects.requireNonNull(x25519PublicKey.updateAndGet(
                known -> known == null ? Curve25519Map.toX25519(endpoint.publicKey()) : known));
    }

    /** Returns the SHA-256 of the seed's text in hex. By it, a program without Ed25519 can tell whether it has the same seed. */
    public String seedDigest() {
        return HexFormat.of().formatHex(Sha256Digest.of(new String(seedText()).getBytes(StandardCharsets.US_ASCII)));
    }

    char[] seedText() {
        byte[] seed = privateKey.getEncoded();
        try {
            return NKeyText.encodeSeed(NKeyText.Kind.USER, seed);
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    private static byte[] sha512(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-512").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no SHA-512", e);
        }
    }

    @Override
    public String toString() {
        return "Identity[" + endpoint + ", seed <redacted>]";
    }
}

package io.unibus.node.bus.keys;

import io.nats.client.NKey;
import io.unibus.protocol.NKeyText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * A key pair for one purpose, which all nodes of a cluster derive from their shared key. Its {@code toString} shows the
 * public key only.
 */
public final class BusKeys {
    private static final Pattern NONCE = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private final Ed25519PrivateKeyParameters privateKey;
    private final String publicKey;

    private BusKeys(Ed25519PrivateKeyParameters privateKey, String publicKey) {
        this.privateKey = privateKey;
        this.publicKey = publicKey;
    }

    /** Derives the key with which nodes log in to {@code account}. */
    public static BusKeys user(ClusterKey key, String account) {
        return of(NKeyText.Kind.USER, key, "nkey user " + account);
    }

    /** Derives the account key that signs the answers to the authorization callout. */
    public static BusKeys admissionIssuer(ClusterKey key) {
        return of(NKeyText.Kind.ACCOUNT, key, "nkey admission issuer");
    }

    private static BusKeys of(NKeyText.Kind kind, ClusterKey key, String label) {
        byte[] seed = key.deriveBytes(label, Ed25519.SECRET_KEY_SIZE);
        Ed25519PrivateKeyParameters privateKey = new Ed25519PrivateKeyParameters(seed);
        Arrays.fill(seed, (byte) 0);
        byte[] publicKey = privateKey.generatePublicKey().getEncoded();
        return new BusKeys(privateKey, NKeyText.encodePublicKey(kind, publicKey));
    }

    public String publicKey() {
        return publicKey;
    }

    /**
     * Signs the nonce that a server sends at login. Refuses anything else: a malicious server could otherwise send the
     * content of, say, an HTTP request as its nonce, and use the signature there.
     *
     * @return 64 bytes of Ed25519
     * @throws IllegalArgumentException when it does not have the form of a nats-server nonce
     */
    public byte[] signNonce(byte[] nonce) {
        if (!NONCE.matcher(new String(nonce, StandardCharsets.ISO_8859_1)).matches()) {
            throw new IllegalArgumentException("the server requests a signature of " + nonce.length
                    + " bytes that are not a nonce of nats-server; nothing was signed");
        }
        byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        privateKey.sign(Ed25519.Algorithm.Ed25519, null, nonce, 0, nonce.length, signature, 0);
        return signature;
    }

    /** Returns the key of an account as jnats takes it to sign JWTs. */
    public NKey asAccountKey() {
        return NKey.fromSeed(NKeyText.encodeSeed(NKeyText.Kind.ACCOUNT, privateKey.getEncoded()));
    }

    @Override
    public String toString() {
        return publicKey;
    }
}

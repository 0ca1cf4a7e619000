package io.unibus.benchmarks;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import com.google.crypto.tink.subtle.Ed25519Verify;
import io.unibus.client.Identity;
import io.unibus.protocol.EndpointSignatures;
import java.security.KeyFactory;
import java.security.Provider;
import java.security.Security;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.conscrypt.Conscrypt;

/** Measures the verification of a signed request with other implementations of Ed25519, in turn with that of a node. */
final class SignatureBenchmark {
    /** The length of the signature base of a request. */
    private static final int MESSAGE_BYTES = 320;

    /** The SubjectPublicKeyInfo of an Ed25519 key, up to the key (RFC 8410, section 4). */
    private static final String KEY_PREFIX = "302a300506032b6570032100";

    private final BenchmarkRun run;
    private final Identity signer = SampleRooms.identity(0);
    private final byte[] key = signer.endpoint().publicKey();
    private final byte[] message = new byte[MESSAGE_BYTES];
    private final byte[] signature = signer.sign(message);

    SignatureBenchmark(BenchmarkRun run) {
        this.run = run;
    }

    void run() throws Exception {
        Load.Operation own = () -> requireValid(EndpointSignatures.isValid(signer.endpoint(), message, signature));
        Map<String, Load.Operation> others = others();
        var unused = micros(own);
        run.eachRound("Ed25519", round -> {
            for (Map.Entry<String, Load.Operation> other : others.entrySet()) {
                run.report()
                        .compare(
                                "verification, BouncyCastle",
                                MeasureUnit.MICROS,
                                micros(own),
                                other.getKey(),
                                micros(other.getValue()));
            }
        });
    }

    /** Returns the verifications by the name of their library. Each begins with the bytes of the key, as for a request. */
    private Map<String, Load.Operation> others() {
        Map<String, Load.Operation> others = new LinkedHashMap<>();
        others.put("JDK", verification(Security.getProvider("SunEC")));
        others.put("Tink", () -> new Ed25519Verify(key).verify(signature, message));
        if (Conscrypt.isAvailable()) {
            others.put("Conscrypt (BoringSSL)", verification(Conscrypt.newProvider()));
        }
        System.setProperty("com.amazon.corretto.crypto.provider.registerEdKeyFactory", "true");
        if (AmazonCorrettoCryptoProvider.INSTANCE.getLoadingError() == null) {
            others.put("Corretto provider (AWS-LC)", verification(AmazonCorrettoCryptoProvider.INSTANCE));
        }
        return others;
    }

    private Load.Operation verification(Provider provider) {
        HexFormat hex = HexFormat.of();
        X509EncodedKeySpec encoded = new X509EncodedKeySpec(hex.parseHex(KEY_PREFIX + hex.formatHex(key)));
        return () -> {
            Signature verifier = Signature.getInstance("Ed25519", provider);
            verifier.initVerify(KeyFactory.getInstance("Ed25519", provider).generatePublic(encoded));
            verifier.update(message);
            requireValid(verifier.verify(signature));
        };
    }

    private double micros(Load.Operation verification) throws Exception {
        return 1e6 / Load.perSecond(1, Duration.ofSeconds(run.options().seconds()), number -> verification);
    }

    private static void requireValid(boolean isValid) {
        if (!isValid) {
            throw new IllegalStateException("a valid signature was refused");
        }
    }
}

package io.unibus.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;

final class EndpointSignaturesTest {
    private static final byte[] MESSAGE = {1, 2, 3};

    @Test
    void signatureIsValidOnlyWholeAndForItsMessage() {
        byte[] seed = new byte[32];
        byte[] key = new byte[32];
        byte[] signature = new byte[64];
        Ed25519.generatePublicKey(seed, 0, key, 0);
        Ed25519.sign(seed, 0, MESSAGE, 0, MESSAGE.length, signature, 0);
        Endpoint signer = Endpoint.ofPublicKey(key);

        assertThat(EndpointSignatures.isValid(signer, MESSAGE, signature)).isTrue();
        assertThat(EndpointSignatures.isValid(signer, new byte[] {1, 2}, signature))
                .isFalse();
        assertThat(EndpointSignatures.isValid(signer, MESSAGE, Arrays.copyOf(signature, 63)))
                .isFalse();
        assertThat(EndpointSignatures.isValid(signer, MESSAGE, Arrays.copyOf(signature, 65)))
                .isFalse();
    }

    /** With the neutral element as key and as R, and S = 0, the equation of Ed25519 holds for every message. */
    @Test
    void nobodySignsForAKeyOfSmallOrder() {
        byte[] neutral = Arrays.copyOf(new byte[] {1}, 32);

        assertThat(EndpointSignatures.isValid(Endpoint.ofPublicKey(neutral), MESSAGE, Arrays.copyOf(neutral, 64)))
                .isFalse();
    }
}

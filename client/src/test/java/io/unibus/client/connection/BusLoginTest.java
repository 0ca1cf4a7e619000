package io.unibus.client.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.SeededRandom;
import io.unibus.client.internal.bus.BusLogin;
import java.util.concurrent.atomic.AtomicInteger;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BusLoginTest {
    private final Identity identity = Identity.generate(SeededRandom.fresh());
    private final AtomicInteger foreign = new AtomicInteger();
    private final BusLogin login = new BusLogin(identity, foreign::incrementAndGet);

    @Test
    void aNonceIsSigned() {
        byte[] nonce = "wNMbG8Zr_-SgS4k0tNuU".getBytes(UTF_8);

        byte[] signature = login.sign(nonce);

        assertThat(Ed25519.verify(signature, 0, identity.endpoint().publicKey(), 0, nonce, 0, nonce.length))
                .isTrue();
        assertThat(new String(login.getID())).isEqualTo(identity.endpoint().nkey());
        assertThat(foreign).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "\"@method\": POST\n\"@authority\": node:8420",
                "unibus room link v1",
                "with=padding",
                "with.dot",
                "line\n",
                "12345678901234567890123456789012345678901234567890123456789012345",
                "\u00e9"
            })
    void nothingElseIsSigned(String text) {
        assertThat(login.sign(text.getBytes(ISO_8859_1))).isEmpty();
        assertThat(foreign).hasValue(1);
    }

    /** Every other text that an identity signs begins with a label, which must never have the form of a nonce. */
    @ParameterizedTest
    @ValueSource(strings = {"unibus room link v1", "unibus frame v1"})
    void noLabelIsANonce(String label) {
        assertThat(login.sign(label.getBytes(UTF_8))).isEmpty();
    }
}

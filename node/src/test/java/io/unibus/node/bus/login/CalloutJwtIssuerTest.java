package io.unibus.node.bus.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.NKey;
import io.nats.client.support.JwtUtils;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.bus.keys.DerivedBytes;
import io.unibus.protocol.NKeyText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CalloutJwtIssuerTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_796_000_000);

    @Test
    void jwtEqualsThatOfJnats(@TempDir Path directory) throws GeneralSecurityException, IOException {
        ClusterKey key = ClusterKey.loadOrCreate(directory.resolve("cluster.key"), new SecureRandom());
        NKey pair = NKey.fromSeed(
                NKeyText.encodeSeed(NKeyText.Kind.ACCOUNT, DerivedBytes.of(key, "nkey admission issuer", 32)));
        String claims = BusPermissions.everything().toJson();

        String jwt = new CalloutJwtIssuer(BusKeys.admissionIssuer(key), () -> NOW)
                .issue("UONE", "a \"name\"", "BUS", claims);

        assertThat(jwt)
                .isEqualTo(JwtUtils.issueJWT(
                        pair,
                        "UONE",
                        "a \"name\"",
                        null,
                        NOW.getEpochSecond(),
                        new String(pair.getPublicKey()),
                        "BUS",
                        () -> claims));
    }
}

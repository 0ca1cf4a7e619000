package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.DamagedBytes;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.FuzzCases;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.SealedKey;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/**
 * Tests damaged sealed keys. {@code -Dunibus.fuzz.keys=N} for more than the usual 10,000 cases, which take about 150 µs
 * each.
 */
final class SealedKeyFuzzTest {
    private static final RoomId ROOM = new RoomId("fuzz");

    @Test
    void damagedKeyDoesNotOpen() throws Exception {
        SeededRandom seeded = SeededRandom.fresh();
        Identity alice = Identity.generate(seeded);
        Identity bob = Identity.generate(seeded);
        byte[] sealed = RoomSecret.generate(seeded)
                .seal(ROOM, Epoch.FIRST, alice.endpoint(), bob.endpoint())
                .bytes();

        FuzzCases.run("unibus.fuzz.keys", 10_000, random -> {
            byte[] damaged = DamagedBytes.of(sealed, random);
            if (Arrays.equals(sealed, damaged)) {
                return;
            }
            try {
                RoomSecret.open(SealedKey.of(damaged), ROOM, Epoch.FIRST, bob);
                throw new AssertionError("a damaged key has opened");
            } catch (SealingException | MalformedException e) {
                assertThat(e.getMessage()).hasSizeLessThan(400);
            }
        });
    }
}

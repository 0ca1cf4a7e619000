package io.unibus.protocol.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.DamagedBytes;
import io.unibus.protocol.FuzzCases;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.MemberRole;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests damaged links. {@code -Dunibus.fuzz.links=N} for more than the usual 200,000 cases. */
final class RoomLinkFuzzTest {
    @Test
    void damagedLinkIsMalformedOrCanonical() throws Exception {
        List<RoomLink> links = links();
        AtomicInteger read = new AtomicInteger();

        int cases = FuzzCases.run("unibus.fuzz.links", 200_000, random -> {
            byte[] damaged =
                    DamagedBytes.of(links.get(random.nextInt(links.size())).bytes(), random);
            try {
                RoomLink link = RoomLink.parse(damaged);
                byte[] signature =
                        Arrays.copyOfRange(damaged, damaged.length - RoomLink.SIGNATURE_BYTES, damaged.length);
                assertThat(RoomLink.sign(link.content(), text -> signature).bytes())
                        .isEqualTo(damaged);
                read.incrementAndGet();
            } catch (MalformedException e) {
                assertThat(e.getMessage()).hasSizeLessThan(300);
            }
        });

        System.out.println("of these in the form of links: " + read);
        assertThat(read.get()).isPositive().isLessThan(cases);
    }

    private static List<RoomLink> links() {
        TestPeer alice = new TestPeer("alice");
        TestPeer bob = new TestPeer("bob");
        TestPeer carol = new TestPeer("carol");
        return TestChain.create(alice, "fuzz")
                .invite(alice, bob, MemberRole.OWNER)
                .invite(bob, carol, MemberRole.MEMBER)
                .rekey(bob, alice, carol)
                .invite(bob, alice, "call:a*,send")
                .invite(bob, carol, "read")
                .links();
    }
}

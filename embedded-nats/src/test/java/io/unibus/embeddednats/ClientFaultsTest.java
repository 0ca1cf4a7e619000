package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

final class ClientFaultsTest {
    private static final String USER = "\"v1:py:x\" - \"BUS/user:UABC\" - ";
    private static final String FORBIDDEN =
            "127.0.0.1:60966 - cid:12 - " + USER + "Publish Violation - Subject \"$SYS.x\"";

    private final AtomicLong now = new AtomicLong(1);
    private final ClientFaults faults = new ClientFaults(now::get);

    @Test
    void oneLineAMinuteOfEachHostAndKindIsTold() {
        assertThat(accept(FORBIDDEN)).isEqualTo(FORBIDDEN);
        for (int i = 0; i < 100_000; i++) {
            assertThat(accept(FORBIDDEN.replace("cid:12", "cid:" + i))).isEmpty();
        }
        assertThat(accept("127.0.0.1:60970 - cid:13 - authentication error")).isNotEmpty();
        assertThat(accept(FORBIDDEN.replace("127.0.0.1", "10.0.0.2"))).isNotEmpty();
        now.addAndGet(ClientFaults.PERIOD.toNanos());
        assertThat(accept(FORBIDDEN))
                .isEqualTo(FORBIDDEN + " (100000 more of the kind from 127.0.0.1 in the 60 s before)");
        now.addAndGet(ClientFaults.PERIOD.toNanos());
        assertThat(accept(FORBIDDEN)).as("nothing was left out since").isEqualTo(FORBIDDEN);
    }

    @Test
    void refusedRequestForWebSocketIsTheClientsFault() {
        String refused = "127.0.0.1:35716 - websocket handshake error: origin not allowed: not in the allowed list";

        assertThat(ClientFaults.isClientFault(new LogLine(Level.ERROR, refused)))
                .isTrue();
        assertThat(accept(refused)).isEqualTo(refused);
        assertThat(accept(refused.replace("35716", "35717"))).isEmpty();
    }

    @Test
    void longComplaintIsCut() {
        assertThat(accept(FORBIDDEN + "x".repeat(4_000)))
                .startsWith(FORBIDDEN)
                .endsWith("x...")
                .hasSize(ClientFaults.MAX_LENGTH + 3);
    }

    @Test
    void manyHostsAreCountedTogetherUntilTheirMinuteIsOver() {
        int told = 0;
        for (int i = 0; i < 10 * ClientFaults.MAX_SOURCES; i++) {
            told += accept(ofHost(i)).isEmpty() ? 0 : 1;
        }
        assertThat(told).isEqualTo(ClientFaults.MAX_SOURCES + 1);
        now.addAndGet(ClientFaults.PERIOD.toNanos());
        assertThat(accept(ofHost(5 * ClientFaults.MAX_SOURCES))).isEqualTo(ofHost(5 * ClientFaults.MAX_SOURCES));
    }

    @Test
    void clientCannotChooseItsKindByItsName() {
        assertThat(accept("10.0.0.1:1 - cid:1 - \"v1:a\\\" - abc\" - \"BUS/user:U\" - authentication error"))
                .isNotEmpty();
        assertThat(accept("10.0.0.1:1 - cid:2 - \"v1:a\\\" - xyz\" - \"BUS/user:U\" - authentication error"))
                .isEmpty();
        assertThat(accept("10.0.0.1:1 - cid:3 - \"v1:a\" - \"BUS/user:U\" - Client parser ERROR, proto='\"abc\" - x'"))
                .isNotEmpty();
        assertThat(accept("10.0.0.1:1 - cid:4 - \"v1:a\" - \"BUS/user:U\" - Client parser ERROR, proto='\"\" - yz'"))
                .isEmpty();
    }

    @Test
    void clientCannotChooseItsKindByALoginThatIsNoJson() {
        assertThat(accept("10.0.0.1:1 - cid:1 - invalid character 'a' after object key"))
                .isNotEmpty();
        assertThat(accept("10.0.0.1:1 - cid:2 - invalid character 'b' after top-level value"))
                .isEmpty();
    }

    @Test
    void loginsForWhichThereIsNoRoomAreOneKind() {
        String full = "Could not register auth callout user: maximum account active connections exceeded";
        assertThat(ClientFaults.isClientFault(new LogLine(Level.WARN, full))).isTrue();
        assertThat(accept(full)).isEqualTo(full);
        assertThat(accept(full)).isEmpty();
    }

    @Test
    void loginsThatTheCalloutRefusesAreOneKind() {
        String unknown = "Auth callout service returned an error: user-unknown";
        assertThat(ClientFaults.isClientFault(new LogLine(Level.WARN, unknown))).isTrue();
        assertThat(accept(unknown)).isEqualTo(unknown);
        assertThat(accept("Auth callout service returned an error: user-revoked"))
                .isEmpty();
    }

    private static String ofHost(int number) {
        return "10." + number / 256 + ".0." + number % 256 + ":1 - cid:1 - authentication error";
    }

    @Test
    void whatConcernsMoreThanOneClientIsNoComplaint() {
        assertThat(ClientFaults.isClientFault(new LogLine(Level.ERROR, FORBIDDEN)))
                .isTrue();
        assertThat(ClientFaults.isClientFault(new LogLine(Level.INFO, FORBIDDEN)))
                .isFalse();
        assertThat(ClientFaults.isClientFault(
                        new LogLine(Level.ERROR, "127.0.0.2:6222 - rid:7 - authentication error")))
                .isFalse();
        assertThat(ClientFaults.isClientFault(new LogLine(Level.ERROR, "JetStream out of resources, will be DISABLED")))
                .isFalse();
    }

    private String accept(String message) {
        return faults.accept(new LogLine(Level.ERROR, message)).orElse("");
    }
}

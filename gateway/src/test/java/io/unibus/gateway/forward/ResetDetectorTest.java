package io.unibus.gateway.forward;

import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.net.SocketException;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests with errors that are not in English. {@code HttpForwarderIT} has both cases with real sockets. */
final class ResetDetectorTest {
    private static final String RESET = "Verbindung abgebrochen";
    private static final String BROKEN_PIPE = "Leitung unterbrochen";

    private final ResetDetector detector = new ResetDetector();

    @Test
    void resetIsRememberedThroughLaterWrites() {
        failWrite(RESET);
        failWrite(BROKEN_PIPE);

        assertThatIOException().isThrownBy(detector::requireNoReset);
    }

    @Test
    void brokenPipeAfterAnOrderlyEndIsNoReset() {
        failWrite(BROKEN_PIPE);

        assertThatNoException().isThrownBy(detector::requireNoReset);
    }

    private void failWrite(String error) {
        Iterator<String> errors = List.of(error, BROKEN_PIPE).iterator();
        assertThatIOException()
                .isThrownBy(() -> detector.write(() -> {
                    throw new SocketException(errors.next());
                }))
                .withMessage(error);
    }
}

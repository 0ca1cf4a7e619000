package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.cluster.Await;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.TierLimit;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Random;
import java.util.Scanner;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that is asked to stop does so in order, at whatever moment. */
final class StopIT {
    private static final int TERMINATED_BEFORE_MAIN = 128 + 15;
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1.1 \\d{3}");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @Test
    void requestsUnderWayAreAnsweredAndNothingIsLeft() throws IOException {
        NodeProcess node = scenario.aNode().start();
        URI url = node.awaitReady().http();
        String caller = Identity.generate(Randoms.secure(random)).endpoint().nkey();
        byte[] body = "{\"subject\":\"slow.room\",\"policy\":{\"encrypted\":false}}".getBytes(StandardCharsets.UTF_8);
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            socket.setSoTimeout(HangLimit.MILLIS);
            OutputStream out = socket.getOutputStream();
            Scanner answers = new Scanner(socket.getInputStream(), StandardCharsets.US_ASCII);
            out.write(head(url, caller, body.length).getBytes(StandardCharsets.US_ASCII));
            assertThat(answers.findWithinHorizon(STATUS_LINE, 0)).isEqualTo("HTTP/1.1 100"); // the request is under way
            out.write(body, 0, 10);

            node.terminate();
            Await.until(
                    "the node to be stopping",
                    HangLimit.DURATION,
                    () -> !node.announcementFile().toFile().exists());
            out.write(body, 10, body.length - 10);
            assertThat(answers.findWithinHorizon(STATUS_LINE, 0)).isEqualTo("HTTP/1.1 201");
        }
        assertThat(node.awaitExit(NodeProcess.STOP_LIMIT)).isZero();
        assertThat(Proc.touching(node.dataDirectory())).isEmpty();
        assertThat(node.announcementFile()).doesNotExist();
    }

    private static String head(URI url, String caller, int length) {
        return String.join(
                "\r\n",
                "POST /rooms HTTP/1.1",
                "Host: " + url.getAuthority(),
                "Unibus-Endpoint: " + caller,
                "Content-Type: application/json",
                "Content-Length: " + length,
                "Expect: 100-continue",
                "",
                "");
    }

    @Test
    void anIdleNodeStopsSoonAndLeavesNothing() {
        NodeProcess node = scenario.aNode().start();
        node.awaitReady();
        Duration time = node.stop();
        FullTier.requireWithin("the stop of an idle node", time, Duration.ofSeconds(3));
        assertThat(Proc.touching(node.dataDirectory())).isEmpty();
        assertThat(node.announcementFile()).doesNotExist();
    }

    /** A service manager that signals a whole control group does this. */
    @Test
    void aChildThatIsTerminatedTogetherWithTheNodeIsNotStartedAgain() {
        NodeProcess node = scenario.aNode().start();
        node.awaitReady();
        Proc child = node.child();
        child.terminateWith(node.pid());
        assertThat(node.awaitExit(NodeProcess.STOP_LIMIT)).isZero();
        assertThat(node.log()).containsOnlyOnce("is ready on");
        assertThat(Proc.touching(node.dataDirectory())).isEmpty();
    }

    @Test
    void aNodeStopsAlsoWhileItStarts() {
        for (int i = 0; i < Settings.killRounds(); i++) {
            NodeProcess node = scenario.aNode().start();
            Await.pause(Duration.ofMillis(random.nextInt(900)));
            node.terminate();
            int exitCode = node.awaitExit(NodeProcess.STOP_LIMIT);
            assertThat(exitCode).as(node.log()).isIn(0, TERMINATED_BEFORE_MAIN);
            Await.until(
                    "all of it to have ended",
                    TierLimit.ofSeconds(1),
                    () -> Proc.touching(node.dataDirectory()).isEmpty());
            assertThat(node.announcementFile()).doesNotExist();
        }
    }
}

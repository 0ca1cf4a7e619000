package io.unibus.cluster.failover;

import static io.nats.client.support.JsonValueUtils.readArray;
import static io.nats.client.support.JsonValueUtils.readLong;
import static io.nats.client.support.JsonValueUtils.readObject;
import static io.nats.client.support.JsonValueUtils.readString;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.support.JsonParser;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.Http;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Holds the verdict of {@code unibus cluster safe-to-stop} against what the nats-server of a returning node says of itself. */
@Tag("alone")
final class SafeToStopIT {
    /** The time within which a replica that has everything must count again. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 16L << 20));
    /** Makes a history that takes over ten seconds to fetch through a congested link. */
    private static final int MESSAGES = 200;

    private static final String TEXT = "x".repeat(8_000);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void noOtherNodeMayStopUntilAReturningOneHasTheWholeHistory() {
        Cluster cluster = scenario.aCluster().withPartitions().start().awaitReady();
        Identity admin = Identity.generate(Randoms.secure(Settings.random()));
        cluster.addAdmin(admin.endpoint());
        cluster.awaitReplicas(3);
        ClusterNode asked = cluster.node(1);
        ClusterNode next = cluster.node(2);
        ClusterNode late = cluster.node(3);
        Connection toAsked = ControlLogin.toSystem(asked.nats(), cluster.key());
        Connection toLate = ControlLogin.toSystem(late.nats(), cluster.key()); // comes back with its server
        scenario.closeAfterwards(toAsked);
        scenario.closeAfterwards(toLate);
        try (UnibusClient client =
                UnibusClient.builder(asked.url()).identity(admin).stateless().connect()) {
            BusRoom room = client.createRoom(Optional.empty(), KEPT, Optional.empty());
            String stream = BusSubjects.historyStream(room.id());
            awaitSafe(asked, late, HangLimit.DURATION);
            late.stop();
            awaitSafe(asked, late, HangLimit.DURATION);
            fill(room);
            long whole = sequence(toAsked, asked, stream).orElseThrow();
            assertThat(reasons(asked, next)).anyMatch(reason -> reason.contains("node3 is missing"));

            cluster.congest(late.number());
            late.start();
            List<String> whileBehind = new ArrayList<>();
            Await.until("the returning replica to have everything", HangLimit.DURATION, () -> {
                List<String> reasons = reasons(asked, next);
                // Read after the verdict: a replica that lacks something now lacked it then.
                Optional<Long> own = sequence(toLate, late, stream);
                if (own.filter(has -> has < whole).isPresent()) {
                    System.out.printf("SafeToStopIT: node3 has %d of %d: %s%n", own.get(), whole, reasons);
                    assertThat(reasons).as("with %d of %d", own.get(), whole).isNotEmpty();
                    whileBehind.addAll(reasons);
                }
                return own.filter(has -> has >= whole).isPresent();
            });
            cluster.heal();
            assertThat(whileBehind).anyMatch(reason -> reason.matches("The history of room .*node3 is behind.*"));
            System.out.printf(
                    "SafeToStopIT: safe %d ms after it had everything%n",
                    awaitSafe(asked, next, SETTLING).toMillis());

            next.killHost();
            assertThat(room.publish("without node2"))
                    .succeedsWithin(HangLimit.DURATION)
                    .matches(Receipt::isStored);
        }
    }

    private static void fill(BusRoom room) {
        for (int sent = 0; sent < MESSAGES; sent++) { // one at a time, so that each has a sequence of its own
            assertThat(room.publish(TEXT)).succeedsWithin(HangLimit.DURATION);
        }
    }

    private static Duration awaitSafe(ClusterNode asked, ClusterNode stopped, Duration limit) {
        return Await.until(
                "it to be safe to stop " + stopped,
                limit,
                () -> reasons(asked, stopped).isEmpty());
    }

    private static List<String> reasons(ClusterNode asked, ClusterNode stopped) {
        Http.Answer answer = asked.getAsOperator("/nodes/" + stopped.name() + "/safe-to-stop");
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer.json().strings("reasons");
    }

    /** Returns the last sequence of a server's own replica; empty if it does not answer, or has none. */
    private static Optional<Long> sequence(Connection system, ClusterNode node, String stream) {
        String question = "{\"server_name\":\"" + node.name() + "\",\"account\":\"HISTORY\",\"streams\":true}";
        try {
            Message answer =
                    system.request("$SYS.REQ.SERVER.PING.JSZ", question.getBytes(UTF_8), Duration.ofMillis(500));
            return Stream.ofNullable(answer)
                    .map(report -> readObject(JsonParser.parseUnchecked(report.getData()), "data"))
                    .flatMap(data -> readArray(data, "account_details").stream())
                    .flatMap(account -> readArray(account, "stream_detail").stream())
                    .filter(detail -> stream.equals(readString(detail, "name")))
                    .map(detail -> readLong(readObject(detail, "state"), "last_seq", 0))
                    .findFirst();
        } catch (IllegalStateException notConnected) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}

package io.unibus.cluster.hosts;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValueUtils;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.ControlLogin;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks one server how many messages its own replicas of the histories have. */
final class ReplicaCounts {
    private ReplicaCounts() {}

    static Map<String, Long> on(Cluster cluster, ClusterNode node) {
        return readAndClose(ControlLogin.toSystem(node.nats(), cluster.key()));
    }

    /** Returns the numbers by stream; none if the server does not answer. Takes a login to the system account. */
    static Map<String, Long> readAndClose(Connection system) {
        try (system) {
            Message answer = system.request(
                    "$SYS.REQ.SERVER." + system.getServerInfo().getServerId() + ".JSZ",
                    "{\"account\":\"HISTORY\",\"streams\":true}".getBytes(StandardCharsets.UTF_8),
                    Duration.ofSeconds(2));
            return Stream.ofNullable(answer)
                    .map(report -> JsonValueUtils.readObject(JsonParser.parseUnchecked(report.getData()), "data"))
                    .flatMap(data -> JsonValueUtils.readArray(data, "account_details").stream())
                    .flatMap(account -> JsonValueUtils.readArray(account, "stream_detail").stream())
                    .collect(Collectors.toMap(
                            stream -> JsonValueUtils.readString(stream, "name", ""),
                            stream -> JsonValueUtils.readLong(
                                    JsonValueUtils.readObject(stream, "state"), "messages", 0)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}

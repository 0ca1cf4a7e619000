package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.unibus.client.internal.http.AuthorityFile;
import io.unibus.cluster.Await;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.Drill;
import io.unibus.cluster.DrillMachine;
import io.unibus.cluster.DrillSite;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SetbackException;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows "Change the limits" of the manual as a {@link Drill}, while one node is stopped for longer than the old age. */
@Tag("alone")
final class ResizeDrillIT {
    private static final Duration OLD_AGE = Duration.ofSeconds(75);
    private static final long MESSAGES = 3;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void nodeThatMissedARaisedAgeKeepsEachMessage() {
        try (DrillSite site = new DrillSite(scenario)) {
            site.start(3);
            site.hostsInService().forEach(host -> host.type("unibus ca > ca.pem"));
            DrillMachine absent = site.host(3);
            for (String room : List.of("team.chat", "team.unchanged")) {
                site.admin.type("unibus room create " + room + " --history " + OLD_AGE.toSeconds() + "s");
            }
            site.awaitHealthy();
            site.admin.type("unibus send team.unchanged old; for n in 1 2 3; do unibus send team.chat $n; done");
            long sent = System.nanoTime();
            awaitMessages(absent, 1, MESSAGES);
            absent.type("systemctl stop unibus");

            new Drill(site, "storage.md", "Change the limits")
                    .twice("Set the new limits")
                    .once("Check them")
                    .run();
            Await.until(
                    "the old age",
                    OLD_AGE.plus(HangLimit.DURATION),
                    () -> System.nanoTime() - sent > OLD_AGE.toNanos());
            awaitMessages(site.host(1), 0, MESSAGES);
            absent.type("systemctl start unibus; await_node");

            site.awaitHealthy();
            for (DrillMachine host : site.hostsInService()) {
                awaitMessages(host, 0, MESSAGES);
            }
            absent.type("unibus verify");
            assertThat(site.admin
                            .type("unibus listen team.chat --until-end --raw")
                            .lines())
                    .containsExactly("1", "2", "3");
            assertThat(absent.logged()).doesNotContainIgnoringCase("damage").doesNotContain("lacks records");
        }
    }

    /** Waits until the replicas of the histories on a host have these numbers of messages, the lowest first. */
    private static void awaitMessages(DrillMachine host, long fewer, long more) {
        Retries.value("the messages on " + host.address(), () -> {
            Connection system = ControlLogin.overTls(
                    host.address() + ":4222",
                    host.path("/etc/unibus/cluster.key"),
                    AuthorityFile.trust(host.path("/root/ca.pem")),
                    "SYS");
            List<Long> found = ReplicaCounts.readAndClose(system).entrySet().stream()
                    .filter(stream -> stream.getKey().startsWith("ROOM_"))
                    .map(Map.Entry::getValue)
                    .sorted()
                    .toList();
            if (!found.equals(List.of(fewer, more))) {
                throw new SetbackException("its replicas have " + found);
            }
            return found;
        });
    }
}

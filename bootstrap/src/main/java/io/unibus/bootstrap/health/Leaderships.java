package io.unibus.bootstrap.health;

import io.nats.client.Message;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValueUtils;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.SystemAccountMonitor;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.ConnectionSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Raft groups that this node's server leads. Thread-safe. */
public final class Leaderships {

    private static final Logger log = LoggerFactory.getLogger(Leaderships.class);
    private static final Duration LIMIT = Duration.ofMillis(500);

    private final ConnectionSource system;
    private final List<Account> accounts;

    /** An account with streams, and this node's connection to it. */
    public record Account(String name, ConnectionSource connection) {}

    /** @param accounts in the order in which their groups are given up */
    public Leaderships(ConnectionSource system, List<Account> accounts) {
        this.system = system;
        this.accounts = List.copyOf(accounts);
    }

    /** Hands each replicated group to another server, and returns for how many that succeeded. */
    int giveUp() throws InterruptedException {
        int count = 0;
        boolean leadsMeta = false;
        try {
            for (Account account : accounts) {
                Optional<ServerReport> report = new SystemAccountMonitor(system, account.name()).ownReport();
                leadsMeta = report.map(ServerReport::leadsMeta).orElse(leadsMeta);
                for (String stream : report.map(Leaderships::ledStreams).orElse(List.of())) {
                    count += stepDown(account.connection(), "$JS.API.STREAM.LEADER.STEPDOWN." + stream) ? 1 : 0;
                }
            }
            // The meta group goes last, since a server refuses the requests above while that group has no leader.
            count += leadsMeta && stepDown(system, "$JS.API.META.LEADER.STEPDOWN") ? 1 : 0;
        } catch (StoreException | IllegalStateException | JsonParseException e) {
            log.debug("the server cannot be asked to step down", e);
        }
        return count;
    }

    boolean hasAny() {
        return accounts.stream()
                .flatMap(account -> new SystemAccountMonitor(system, account.name()).ownReport().stream())
                .anyMatch(report -> report.leadsMeta() || !ledStreams(report).isEmpty());
    }

    private static List<String> ledStreams(ServerReport report) {
        return report.streams().entrySet().stream()
                .filter(stream -> stream.getValue().leader().equals(report.name())
                        && stream.getValue().followers().size() > 1)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean stepDown(ConnectionSource source, String subject)
            throws InterruptedException, JsonParseException {
        Message answer = source.connection().request(subject, new byte[0], LIMIT);
        return answer != null && JsonValueUtils.readBoolean(JsonParser.parse(answer.getData()), "success");
    }
}

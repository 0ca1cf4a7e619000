package io.unibus.node.cli.operator;

import io.nats.client.Connection;
import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.cli.snapshot.InterruptibleWork;
import io.unibus.node.cli.snapshot.StoreChoice;
import io.unibus.node.damage.CheckProgress;
import io.unibus.node.damage.DamagedReplica;
import io.unibus.node.damage.DamagedReplica.State;
import io.unibus.node.damage.DiskReport;
import io.unibus.node.damage.DiskRequest;
import io.unibus.node.damage.DiskRequest.Action;
import io.unibus.node.damage.ServerSurveys;
import io.unibus.node.damage.StoppedNodeCheck;
import io.unibus.node.disk.StreamFolder;
import io.unibus.node.host.DataDirectory;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.Deadline;
import io.unibus.store.snapshot.ProgressListener;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code unibus verify}: checks the disk of the node on this host now. */
@Command(
        name = "verify",
        description = {
            "Read all data of the node on this host, and compare it with its checksums and with the other replicas. The"
                    + " node may run or be stopped.",
            "",
            "A running node also reports the damage that the other nodes have found on their disks, and each"
                    + " stream that has no leader."
        },
        footer = {
            "",
            "Examples:",
            "  unibus verify --data-dir /var/lib/unibus",
            "  unibus verify --repair",
            "",
            "Exit codes: 0 all is whole, 1 damage or a stream without a leader, 75 not all could be checked."
        })
public final class VerifyCommand extends BaseCommand implements Callable<Integer> {
    private static final long POLL_MILLIS = 500;

    /** Outlasts a restart of the server, which the node makes by itself when it has found damage. */
    private static final Duration RESTART_LIMIT = Duration.ofSeconds(30);

    private static final int MAX_LEADERLESS_SHOWN = 10;

    @Option(
            names = "--data-dir",
            converter = ArgumentConverters.ToDirectory.class,
            paramLabel = "DIR",
            defaultValue = "${env:UNIBUS_DATA_DIR:-./unibus-data}",
            description = "Data directory of the node. Default: UNIBUS_DATA_DIR, or ./unibus-data.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path dataDir;

    @Option(
            names = "--repair",
            description = "Make the running node copy its damaged replicas again from whole ones, and wait for that.")
    private boolean repairs;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToTimeout.class,
            description = "The longest wait with --repair or --accept-loss. The node goes on afterwards. Default: 10m.")
    private Duration timeout = Duration.ofMinutes(10);

    @Option(
            names = "--accept-loss",
            description = "Go on without the data of which no whole copy is left, and wait until its stream has a"
                    + " leader. Backups are then complete again, and in time displace those that still have that data.")
    private boolean acceptsLoss;

    @Option(
            names = "--folders",
            paramLabel = "STREAM",
            description = "Only list the folders of this stream on a stopped node: whether each is sound, and where it"
                    + " ends. Exits with 0 also if one is damaged.")
    private Optional<String> listed = Optional.empty();

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    public Integer call() {
        if (listed.isPresent()) {
            if (repairs || acceptsLoss) {
                throw new ParameterException(
                        spec.commandLine(), "--folders only lists: leave out --repair and --accept-loss");
            }
            List<StreamFolder> folders = FolderListing.read(dataDir, listed.get());
            json.print(out(), folders, StreamFolder::writeFields, () -> FolderListing.print(folders, out()));
            return ExitCode.OK.code();
        }
        return InterruptibleWork.run(spec.commandLine().getErr(), "The check is not complete", listener -> {
            DiskReport report = verify(listener);
            json.print(out(), report::writeFields, () -> print(report, out()));
            if (report.isWhole()) {
                return ExitCode.OK.code();
            }
            boolean isDamaged = report.hasOpenDamage() || !report.leaderless().isEmpty();
            return (isDamaged ? ExitCode.UNEXPECTED : ExitCode.TRY_AGAIN).code();
        });
    }

    private DiskReport verify(ProgressListener listener) {
        CheckProgress progress = (done, total) -> listener.at(ProgressListener.Step.CHECK_DISK, done, total);
        try {
            Optional<DataDirectory.RunningNode> node = DataDirectory.findRunning(dataDir);
            DiskReport report = node.isPresent()
                    ? awaitLeaders(node.get(), verifyRunning(node.get(), progress))
                    : verifyStopped(progress);
            progress.at(report.bytes() + 1, report.bytes() + 1); // removes the bar
            return report;
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.TRY_AGAIN, dataDir + " cannot be checked (" + e.getMessage() + "): try again", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
    }

    private DiskReport verifyStopped(CheckProgress progress) throws IOException {
        if (Stream.of("unibus.db", "jetstream").map(dataDir::resolve).allMatch(Files::notExists)) {
            throw new FatalException(
                    ExitCode.CONFIGURATION, dataDir + " holds no data of a node: name its directory with --data-dir");
        }
        if (repairs || acceptsLoss) {
            throw new FatalException(
                    ExitCode.UNAVAILABLE,
                    "no node runs in " + dataDir + ", and --repair and --accept-loss need one: start it first");
        }
        DiskReport[] report = new DiskReport[1];
        DataDirectory.readWhileUnused(dataDir, () -> {
            try {
                report[0] = StoppedNodeCheck.run(dataDir, progress);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CancellationException("interrupted");
            }
        });
        return report[0];
    }

    private DiskReport verifyRunning(DataDirectory.RunningNode node, CheckProgress progress)
            throws IOException, InterruptedException {
        Deadline end = Deadline.in(RESTART_LIMIT, System::nanoTime);
        while (true) {
            try {
                DiskReport checked = checkAndOrder(node, progress);
                if (end.hasPassed() || checked.unchecked().isEmpty()) {
                    return repairs ? awaitRepair(node, checked) : checked;
                }
            } catch (IOException e) {
                if (end.hasPassed()) {
                    throw e;
                }
            } catch (FatalException e) {
                if (end.hasPassed() || !(e.getCause() instanceof IOException)) {
                    throw e;
                }
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private DiskReport checkAndOrder(DataDirectory.RunningNode node, CheckProgress progress)
            throws IOException, InterruptedException {
        try (ControlAccount account = StoreChoice.logIn(node)) {
            DiskReport checked = ask(account.connection(), Action.CHECK, progress);
            if (repairs && isRepairable(checked)) {
                ask(account.connection(), Action.REPAIR, CheckProgress.NONE);
            }
            return acceptsLoss ? checked.knowing(acceptLosses(account.connection(), checked)) : checked;
        }
    }

    /** Has each node accept the losses that this command has seen, and no others. */
    private static DiskReport acceptLosses(Connection control, DiskReport seen)
            throws IOException, InterruptedException {
        List<DamagedReplica> lost =
                seen.replicas().stream().filter(DamagedReplica::mayBeGivenUp).toList();
        DiskRequest request = new DiskRequest(
                Action.ACCEPT_LOSS, lost.stream().map(DamagedReplica::stream).toList());
        for (String node : lost.stream().map(DamagedReplica::node).distinct().toList()) {
            request.ask(control, node, CheckProgress.NONE);
        }
        return ask(control, Action.REPORT, CheckProgress.NONE);
    }

    private static boolean isRepairable(DiskReport report) {
        return report.replicas().stream()
                .anyMatch(replica ->
                        replica.node().equals(report.node()) && replica.isOpen() && replica.state() != State.LOST);
    }

    /** Logs in anew for each question, since a repair restarts the node's server. */
    private DiskReport awaitRepair(DataDirectory.RunningNode node, DiskReport checked) throws InterruptedException {
        DiskReport latest = checked;
        String told = "";
        for (Deadline end = Deadline.in(timeout, System::nanoTime); isRepairable(latest) && !end.hasPassed(); ) {
            Thread.sleep(POLL_MILLIS);
            try (ControlAccount account = StoreChoice.logIn(node)) {
                latest = checked.knowing(ask(account.connection(), Action.REPORT, CheckProgress.NONE));
            } catch (IOException | FatalException restarting) {
                continue;
            }
            String obstacle = latest.replicas().stream()
                    .filter(replica -> replica.node().equals(checked.node()))
                    .map(DamagedReplica::obstacle)
                    .filter(clause -> !clause.isEmpty())
                    .findFirst()
                    .orElse(told);
            if (!obstacle.equals(told)) {
                told = obstacle;
                spec.commandLine().getErr().println(PrintableText.of("waiting: " + obstacle));
            }
        }
        return latest;
    }

    /** Waits for an election, or for a replica with an accepted loss to come back. Open damage decides the exit code without that. */
    private DiskReport awaitLeaders(DataDirectory.RunningNode node, DiskReport checked)
            throws IOException, InterruptedException {
        boolean mayComeBack = acceptsLoss && !checked.replicas().isEmpty();
        Duration limit = mayComeBack || timeout.compareTo(RESTART_LIMIT) < 0 ? timeout : RESTART_LIMIT;
        Deadline end = Deadline.in(checked.hasOpenDamage() ? Duration.ZERO : limit, System::nanoTime);
        Optional<List<String>> latest = leaderless(node);
        if (latest.filter(streams -> !streams.isEmpty()).isPresent() && !end.hasPassed()) {
            spec.commandLine()
                    .getErr()
                    .println(PrintableText.of("waiting: " + latest.get().get(0) + " has no leader"));
        }
        while (latest.filter(List::isEmpty).isEmpty() && !end.hasPassed()) {
            Thread.sleep(POLL_MILLIS);
            Optional<List<String>> next = leaderless(node);
            latest = next.isPresent() ? next : latest;
        }
        if (latest.isEmpty() && checked.isWhole()) {
            throw new IOException("nats-server does not say which streams have a leader");
        }
        return checked.withLeaderless(latest.orElse(List.of()));
    }

    /** Returns the streams without a leader; empty while the node's server restarts. */
    private static Optional<List<String>> leaderless(DataDirectory.RunningNode node) {
        try (ControlAccount control = StoreChoice.logIn(node);
                ControlAccount system = control.logInToSystem()) {
            return Optional.of(new ServerSurveys(system::connection).leaderless());
        } catch (IOException | FatalException | StoreException | IllegalStateException restarting) {
            return Optional.empty();
        }
    }

    private static DiskReport ask(Connection control, Action action, CheckProgress progress)
            throws IOException, InterruptedException {
        return DiskRequest.of(action)
                .ask(control, progress)
                .orElseThrow(() -> new FatalException(
                        ExitCode.UNAVAILABLE,
                        "the running node takes no request to check its disk: try again, or stop it"));
    }

    private static void printLeaderless(List<String> streams, PrintWriter out) {
        if (!streams.isEmpty()) {
            int shown = Math.min(streams.size(), MAX_LEADERLESS_SHOWN);
            out.println(PrintableText.of("NO LEADER: " + String.join(", ", streams.subList(0, shown))
                    + (shown < streams.size() ? " and " + (streams.size() - shown) + " more streams." : ".")));
            out.println("To do: Start every node that is away. If a stream still has no leader after two minutes, "
                    + DamagedReplica.COPY_BY_HAND);
        }
    }

    private static void print(DiskReport report, PrintWriter out) {
        for (DamagedReplica replica : report.replicas()) {
            out.println(PrintableText.of((replica.isOpen() ? "DAMAGED" : "Accepted loss") + " on " + replica.node()
                    + ": " + replica.subject() + ", where " + replica.fault().text() + "."));
        }
        report.replicas().stream()
                .filter(DamagedReplica::isOpen)
                .map(DamagedReplica::advice)
                .distinct()
                .forEach(advice -> out.println(PrintableText.of("To do: " + advice)));
        printLeaderless(report.leaderless(), out);
        report.unchecked().forEach(clause -> out.println(PrintableText.of("NOT CHECKED: " + clause + ".")));
        if (report.isWhole()) {
            out.printf(
                    Locale.ROOT,
                    "%s on %s is whole: %,.1f MiB of streams were read.%n",
                    report.replicas().isEmpty() ? "All data" : "All other data",
                    PrintableText.of(report.node()),
                    report.bytes() / (double) (1 << 20));
        }
    }
}

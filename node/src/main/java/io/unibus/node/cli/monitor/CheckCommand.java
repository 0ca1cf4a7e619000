package io.unibus.node.cli.monitor;

import io.unibus.cli.options.AdminOptions;
import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.Peer;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import io.unibus.client.internal.token.TokenText;
import io.unibus.node.cli.monitor.CheckResult.State;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import io.unibus.store.thread.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code unibus check}: reports the health of a node and its cluster as a monitoring plugin does. */
@Command(
        name = "check",
        description = {
            "Print the health of a node and its cluster in one line, for Nagios, Icinga and the like.",
            "",
            "It covers quorum, replicas, versions, clocks, certificate, disk space, damage, backup, and modes that differ."
                    + " `unibus status` says what to do."
        },
        footer = {
            "",
            "Examples:",
            "  unibus check --data-dir /var/lib/unibus",
            "  unibus check --profile default --timeout 5s",
            "",
            "Exit codes: 0 healthy, 1 degraded, 2 critical (also no quorum, or no answer),",
            "3 unknown (wrong usage, or not permitted)."
        })
public final class CheckCommand extends BaseCommand implements Callable<Integer> {
    @Mixin
    private final AdminOptions options = new AdminOptions();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToTimeout.class,
            description = "How long to wait for the response. Default: 8s.")
    private Duration timeout = Duration.ofSeconds(8); // below the 10 s after which NRPE gives up

    @Override
    public Integer call() {
        return print(checkInTime());
    }

    /** Reports wrong usage, and returns its exit code: that of other commands would mean CRITICAL here. */
    public int reportUsage(String problem) {
        return print(new CheckResult(State.UNKNOWN, problem + " (try `unibus check --help`)"));
    }

    private int print(CheckResult result) {
        out().println(result.line());
        return result.state().exitCode;
    }

    private CheckResult checkInTime() {
        FutureTask<CheckResult> check = new FutureTask<>(() -> resultOf(status()));
        Thread thread = DaemonThreads.create("check", check);
        thread.start();
        try {
            return check.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return new CheckResult(State.CRITICAL, "no answer from the node within " + timeout.toSeconds() + " s");
        } catch (ExecutionException e) {
            return failed(Optional.ofNullable(e.getCause()).orElse(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new CheckResult(State.UNKNOWN, "interrupted");
        } finally {
            check.cancel(true);
        }
    }

    private byte[] status() {
        Optional<Peer> admin = options.named();
        if (admin.isPresent()) {
            return admin.get().controlOfGivenNodes().request("GET", "/status", new byte[0]);
        }
        return options.node().address().statusClient().status();
    }

    private static CheckResult resultOf(byte[] answer) {
        try {
            return CheckResult.of(JsonObject.parseAnswer(answer));
        } catch (MalformedException e) {
            return new CheckResult(State.UNKNOWN, "the answer is not that of a unibus node: is the address right?");
        }
    }

    /** Tells a node that fails its users, which is critical, from a check that is set up wrongly. */
    private static CheckResult failed(Throwable failure) {
        boolean isOfNode = failure instanceof UnreachableException
                || failure instanceof UntrustedNodeException // as when its certificate has expired
                || (failure instanceof ProblemException problem && problem.status() >= 500)
                || (failure instanceof FatalException fatal
                        && (fatal.exitCode() == ExitCode.UNAVAILABLE || fatal.exitCode() == ExitCode.TRY_AGAIN));
        String message = Optional.ofNullable(failure.getMessage()).orElseGet(failure::toString);
        return new CheckResult(isOfNode ? State.CRITICAL : State.UNKNOWN, TokenText.redact(message));
    }
}

package io.unibus.cli.gateway;

import io.unibus.cli.options.TimeConverters;
import io.unibus.cli.terminal.ProcessSignals;
import io.unibus.gateway.Gateway;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** The option {@code --grace} of a gateway, and the drain that it limits. */
final class GraceOption {
    @Option(
            names = "--grace",
            paramLabel = "TIME",
            converter = TimeConverters.ToDuration.class,
            description =
                    "After SIGTERM, Ctrl-C or the end of COMMAND, let running work finish for this long. Default: 30s.")
    private Duration grace = Duration.ofSeconds(30);

    /** Drains the gateway until a further signal. One within a second is a copy of the first, as wrappers like npm send it. */
    void drainUntilSignal(Gateway gateway) {
        drain(gateway, () -> {
            List.of("TERM", "INT").forEach(signal -> ProcessSignals.handle(signal, gateway::endDrain));
            System.err.println(notice() + "; Ctrl-C cuts that short");
        });
    }

    /** Drains the gateway, and says so if that takes a while. */
    void drain(Gateway gateway) {
        drain(gateway, () -> System.err.println(notice()));
    }

    private void drain(Gateway gateway, Runnable afterASecond) {
        CompletableFuture<Void> later =
                CompletableFuture.runAsync(afterASecond, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
        gateway.drain(grace);
        later.cancel(false);
    }

    private String notice() {
        long seconds = grace.plusMillis(999).toSeconds();
        return "unibus: the gateway is finishing what runs, for at most " + seconds + " s";
    }
}

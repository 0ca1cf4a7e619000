package io.unibus.cli.work;

import io.unibus.cli.gateway.WorkerProcess;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.program.Installation;
import io.unibus.cli.program.OperatingSystem;
import io.unibus.cli.terminal.ProcessSignals;
import io.unibus.client.Profile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus work}: runs the worker of the Python or the npm package, which also judges the values of the options. */
@Command(
        name = "work",
        description = {
            "Run the tasks of a Python or TypeScript app, until Ctrl-C.",
            "",
            "The worker waits for its node, and stores the schedules of its tasks. After SIGTERM or Ctrl-C it takes no"
                    + " further job, and lets the running ones finish. The exit code is that of the worker.",
            "",
            "The app's own project must have the package unibus. For jobs that a command or an HTTP server does, see"
                    + " `unibus serve --jobs`."
        },
        footer = {
            "",
            "Examples:",
            "  unibus work shop.tasks",
            "  unibus work tasks.ts --concurrency 20 --metrics 127.0.0.1:9464",
            "  unibus dev -- unibus work shop.tasks"
        })
public final class WorkCommand extends BaseCommand implements Callable<Integer> {
    private static final List<String> SIGNALS = List.of("HUP", "INT", "TERM");

    @Parameters(
            paramLabel = "TARGET",
            description =
                    "A Python module or file, like shop.tasks or tasks.py, or a file that ends in .js, .mjs, .cjs,"
                            + " .ts or .mts. If it has several apps, add the name of one, like shop.tasks:app.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String target;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "Run at most this many jobs at once, over all tasks. Default: 16.")
    private @Nullable String concurrency;

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            description = "Serve metrics for Prometheus at this address, like 127.0.0.1:9464.")
    private @Nullable String metrics;

    @Option(
            names = "--drain",
            paramLabel = "TIME",
            description = "After SIGTERM or Ctrl-C, let running jobs finish for this long. Default: 60s.")
    private @Nullable String drain;

    @Option(names = "--only", paramLabel = "TASK", split = ",", description = "Run only these tasks. Default: all.")
    private List<String> only = List.of();

    @Option(
            names = "--profile",
            paramLabel = "NAME|FILE",
            description = "The profile, as `unibus join` saves it. Default: that of the app, or else UNIBUS_PROFILE.")
    private @Nullable String profile;

    @Override
    public Integer call() {
        OperatingSystem.requireUnix("`unibus work` outside the Python and npm packages");
        Optional<Installation> installation = Installation.ofProcess();
        List<String> command = new ArrayList<>(WorkerLanguage.commandFor(target, installation));
        command.add(target);
        addOption(command, "--concurrency", concurrency);
        addOption(command, "--metrics", metrics);
        addOption(command, "--drain", drain);
        addOption(command, "--only", only.isEmpty() ? null : String.join(",", only));
        addOption(command, "--profile", profile);
        try (WorkerProcess worker = WorkerProcess.start(command, variables -> complete(variables, installation))) {
            SIGNALS.forEach(name -> ProcessSignals.handle(name, () -> worker.signal(name)));
            CompletableFuture<Integer> exitCode = new CompletableFuture<>();
            worker.onExit(exitCode::complete);
            return exitCode.join();
        }
    }

    private static void addOption(List<String> command, String name, @Nullable String value) {
        if (value != null) {
            command.add(name + "=" + value);
        }
    }

    /** Gives the worker the profile in the environment, which other children never get, and the library of a source tree. */
    private static void complete(Map<String, String> variables, Optional<Installation> installation) {
        Optional.ofNullable(System.getenv(Profile.SECRET_VARIABLE))
                .ifPresent(secret -> variables.put(Profile.SECRET_VARIABLE, secret));
        installation.ifPresent(own -> own.pythonSources().ifPresent(library -> {
            prepend(variables, "PYTHONPATH", library.toString());
            prepend(variables, "PATH", String.valueOf(own.launcher().getParent()));
        }));
    }

    private static void prepend(Map<String, String> variables, String name, String directory) {
        variables.merge(name, directory, (rest, first) -> rest.isEmpty() ? first : first + ":" + rest);
    }
}

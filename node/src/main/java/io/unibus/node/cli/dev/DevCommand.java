package io.unibus.node.cli.dev;

import io.unibus.cli.gateway.ChatPage;
import io.unibus.cli.gateway.LoopbackListener;
import io.unibus.cli.gateway.PageCommand;
import io.unibus.cli.gateway.WorkerProcess;
import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.Profile;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.protocol.RoomId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code unibus dev}: starts a node, a queue, its page and a worker, and stops them in reverse order. */
@Command(
        name = "dev",
        description = {
            "Run a node, the queue team.jobs and your worker on this machine, with a page that submits and shows jobs.",
            "",
            "The node listens on free ports of 127.0.0.1, and admits only its own users. Its data and your profile for it"
                    + " stay in one directory, which git ignores. Delete that to start anew. The command prints the line"
                    + " that other terminals need, and leaves your saved profiles alone. It sets UNIBUS_DEV=1, so that an"
                    + " app creates its own queue.",
            "",
            "After Ctrl-C, COMMAND gets SIGTERM and a minute to finish its jobs. If COMMAND exits by itself, unibus dev"
                    + " exits with the same code."
        },
        footer = {
            "",
            "Examples:",
            "  unibus dev -- unibus work shop.tasks",
            "  unibus dev -- python3 worker.py",
            "  unibus dev --no-browser"
        })
public final class DevCommand extends PageCommand implements Callable<Integer> {
    /** The minute for which a worker drains by default, and the time to hand back the jobs that still run. */
    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(70);

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            converter = ArgumentConverters.ToDirectory.class,
            description = "Directory for the node's data and the profile. Default: ./.unibus-dev.")
    private Path dataDir = Path.of(".unibus-dev");

    @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "After --, your worker with its arguments.")
    private List<String> command = List.of();

    /** Leaves the options after a command's name to that command, also without {@code --}. */
    @Spec
    void stopAtCommand(CommandSpec dev) {
        dev.parser().stopAtPositional(true);
    }

    @Override
    public Integer call() {
        LoopbackAddress address = LoopbackListener.address(http);
        command.stream().findFirst().filter(name -> !name.equals("unibus")).ifPresent(WorkerProcess::requireProgram);
        DevFolder folder = DevFolder.open(dataDir);
        EndWatch end = EndWatch.ofSignals();
        try (DevNode node = DevNode.start(folder, this::tell)) {
            end.watch("dev-node", node::awaitEnd);
            Profile profile = DevSetup.ensureUser(folder, node.url());
            RoomId queue = DevSetup.ensureQueue(profile);
            try (ChatPage page = ChatPage.start(
                    address,
                    Optional.of(queue.value()),
                    listener -> UnibusClient.builder(node.url())
                            .identity(profile.identity())
                            .state(profile.stateDirectory())
                            .listener(listener)
                            .connect())) {
                end.watch("dev-page", page::awaitEnd);
                return end.isSignalled() ? ExitCode.OK.code() : serve(folder, new PageQueue(profile, page), end);
            }
        }
    }

    private int serve(DevFolder folder, PageQueue page, EndWatch end) {
        DevEnvironment environment = DevEnvironment.ofProcess(folder.profile());
        tell((runsApp() ? "the node" : "the queue " + DevSetup.QUEUE) + " is ready, with its data in " + dataDir
                + ". To use it in another terminal, run:");
        out().println(environment.shellLine());
        out().flush();
        if (!runsApp()) {
            announce(page.link(), "unibus dev");
        }
        return command.isEmpty() ? end.await() : runWorker(environment, page, end);
    }

    /** Returns whether the command is {@code unibus work}, also behind a program such as {@code npx} or {@code python -m}. */
    private boolean runsApp() {
        int work = command.indexOf("work");
        return work > 0 && command.get(work - 1).endsWith("unibus");
    }

    private int runWorker(DevEnvironment environment, PageQueue page, EndWatch end) {
        String name = runsApp() ? "the worker" : command.get(0);
        try (WorkerProcess worker = WorkerProcess.start(environment.resolve(command), environment::applyTo)) {
            worker.onExit(end::exit);
            if (runsApp()) {
                page.awaitLinkToWorker(end::isOver).ifPresent(link -> announce(link, "unibus dev"));
            }
            int exitCode = end.await();
            if (end.isSignalled()) {
                tell("waiting for " + name + " to finish its jobs; Ctrl-C cuts that short");
                if (!worker.drain(DRAIN_LIMIT, end::isUrgent)) {
                    tell("killing " + name + "; its jobs go on after the next start");
                }
            } else {
                tell(name + " has exited with code " + exitCode + ", so the node stops too; the queue keeps its jobs");
            }
            return exitCode;
        }
    }

    private void tell(String message) {
        spec.commandLine().getErr().println("unibus: " + PrintableText.of(message));
    }
}

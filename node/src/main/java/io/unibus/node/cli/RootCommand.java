package io.unibus.node.cli;

import io.unibus.cli.call.CallCommand;
import io.unibus.cli.call.ServeCommand;
import io.unibus.cli.call.WhoCommand;
import io.unibus.cli.file.FileCommand;
import io.unibus.cli.gateway.ChatCommand;
import io.unibus.cli.gateway.GatewayCommand;
import io.unibus.cli.invite.InviteCommand;
import io.unibus.cli.invite.JoinCommand;
import io.unibus.cli.invite.LocalInvitations;
import io.unibus.cli.job.JobCommand;
import io.unibus.cli.mcp.McpCommand;
import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.LocalNode;
import io.unibus.cli.options.NodeChoice;
import io.unibus.cli.options.TextOrInput;
import io.unibus.cli.peer.IdentityCommand;
import io.unibus.cli.peer.ListenCommand;
import io.unibus.cli.peer.ProfileCommand;
import io.unibus.cli.peer.RequestCommand;
import io.unibus.cli.peer.SendCommand;
import io.unibus.cli.port.PortCommand;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.program.OperatingSystem;
import io.unibus.cli.room.RoomCommand;
import io.unibus.cli.sharedvalue.ValueCommand;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.work.WorkCommand;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.IdentityException;
import io.unibus.client.OutboxFullException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.RoomForgedException;
import io.unibus.client.RoomForkedException;
import io.unibus.client.RoomRolledBackException;
import io.unibus.client.StateDirectoryException;
import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import io.unibus.client.internal.token.TokenText;
import io.unibus.node.cli.dev.DevCommand;
import io.unibus.node.cli.monitor.CheckCommand;
import io.unibus.node.cli.monitor.ConsoleCommand;
import io.unibus.node.cli.operator.CaCommand;
import io.unibus.node.cli.operator.ClusterCommand;
import io.unibus.node.cli.operator.ClusterKeyCommand;
import io.unibus.node.cli.operator.FlagsCommand;
import io.unibus.node.cli.operator.HostInvitations;
import io.unibus.node.cli.operator.HostNode;
import io.unibus.node.cli.operator.InitCommand;
import io.unibus.node.cli.operator.PeersCommand;
import io.unibus.node.cli.operator.StatusCommand;
import io.unibus.node.cli.operator.UserCommand;
import io.unibus.node.cli.operator.VerifyCommand;
import io.unibus.node.cli.snapshot.MigrateCommand;
import io.unibus.node.cli.snapshot.SnapshotCommand;
import io.unibus.node.config.ConfigurationException;
import io.unibus.protocol.MalformedException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreMigratedException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.snapshot.SnapshotException;
import java.io.PrintWriter;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The command {@code unibus}. Turns the failures of all commands into messages and exit codes. */
@Command(
        name = "unibus",
        description = "A message bus and job queue in one jar, with end-to-end encrypted rooms.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = VersionCommand.Line.class,
        footer = {
            "",
            "Examples:",
            "  unibus dev -- unibus work shop.tasks",
            "  unibus demo",
            "  unibus node",
            "  unibus invite --name alice --admin",
            "  unibus join",
            "  unibus room create team.chat",
            "  unibus invite team.chat --name bob",
            "  unibus send team.chat Hello",
            "",
            "Exit codes: 0 done, 1 refused or unexpected, 2 usage, 69 unavailable,",
            "70 broken, 75 try again, 78 configuration."
        })
final class RootCommand extends BaseCommand implements LocalNode.Provider, LocalInvitations.Provider {
    private static final List<Class<?>> COMMANDS = List.of(
            ProfileCommand.class,
            InviteCommand.class,
            JoinCommand.class,
            IdentityCommand.class,
            UserCommand.class,
            RoomCommand.class,
            SendCommand.class,
            ListenCommand.class,
            FileCommand.class,
            ChatCommand.class,
            WorkCommand.class,
            ServeCommand.class,
            CallCommand.class,
            WhoCommand.class,
            JobCommand.class,
            ValueCommand.class,
            GatewayCommand.class,
            McpCommand.class,
            PortCommand.class,
            SnapshotCommand.class,
            MigrateCommand.class,
            RequestCommand.class,
            StatusCommand.class,
            PeersCommand.class,
            CheckCommand.class,
            VerifyCommand.class,
            ConsoleCommand.class,
            ClusterCommand.class,
            InitCommand.class,
            ClusterKeyCommand.class,
            CaCommand.class,
            FlagsCommand.class,
            DevCommand.class,
            DemoCommand.class,
            CompletionCommand.class,
            VersionCommand.class,
            HelpCommand.class,
            NodeCommand.class);

    /** The commands that run a node, or work on its files. */
    private static final Set<String> NODE_COMMANDS =
            Set.of("node", "dev", "demo", "test-node", "init", "cluster-key", "snapshot", "migrate", "verify");

    private static final String TO_SEARCH =
            "`unibus job list ROOM` searches with --key, --tag, --tenant, --error, --since or --until";

    /** The commands that people guess, and whose spelling does not lead to the right ones. */
    private static final Map<String, String> GUESSES = Map.of(
            "unibus job run",
            "`unibus job submit` adds a job, `unibus job retry` runs a delayed or failed one now, and `unibus work`"
                    + " runs the tasks of an app",
            "unibus job search",
            TO_SEARCH,
            "unibus job find",
            TO_SEARCH);

    @SuppressWarnings("UnusedVariable") // picocli sets it, and prints the version itself
    @Option(
            names = "--version",
            versionHelp = true,
            description = "Print the version and exit; see also unibus version.")
    private boolean version;

    @Override
    public LocalNode localNode() {
        return new HostNode();
    }

    @Override
    public LocalInvitations localInvitations(NodeChoice choice, PrintWriter err) {
        return new HostInvitations(choice, err);
    }

    /** Returns the command line with all commands. */
    static CommandLine commandLine() {
        CommandLine unibus = commandLine(COMMANDS);
        CommandOverview.addTo(unibus);
        return unibus;
    }

    /**
     * Returns a command line for these arguments. It has only the command that they name, if they name one: picocli reads the
     * annotations of every command that it is given, which takes a tenth of a second for all. Help and completion
     * describe the others, and get all.
     */
    static CommandLine commandLineFor(String... args) {
        // Picocli would look for Groovy, and load converters for types that no option has.
        System.setProperty("picocli.disable.closures", "true");
        System.setProperty("picocli.converters.excludes", "java.sql.*");
        List<Class<?>> named = Stream.concat(COMMANDS.stream(), Stream.of(TestNodeCommand.class))
                .filter(command -> args.length > 0 && nameOf(command).equals(args[0]))
                .limit(1)
                .filter(command -> command != HelpCommand.class && command != CompletionCommand.class)
                .toList();
        return named.isEmpty() ? commandLine() : commandLine(named);
    }

    private static String nameOf(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    private static CommandLine commandLine(List<Class<?>> commands) {
        CommandLine unibus = new CommandLine(new RootCommand());
        commands.forEach(
                command -> unibus.addSubcommand(command == NodeCommand.class ? NodeCommand.commandLine() : command));
        unibus.registerConverter(Path.class, new ArgumentConverters.ToPath());
        TextPreprocessor.addTo(unibus);
        unibus.setParameterExceptionHandler(RootCommand::reportUsage);
        unibus.setExecutionExceptionHandler((e, command, parsed) -> report(e, command));
        unibus.setExecutionStrategy(parsed -> {
            requirePlatform(parsed);
            TextOrInput.check(parsed);
            return new CommandLine.RunLast().execute(parsed);
        });
        unibus.setUsageHelpAutoWidth(true);
        unibus.setExpandAtFiles(false); // or a message with @word would send the contents of that file
        return unibus;
    }

    private static void requirePlatform(CommandLine.ParseResult parsed) {
        List<CommandLine> named = parsed.asCommandLineList();
        String name = named.size() > 1 ? named.get(1).getCommandName() : "";
        if (NODE_COMMANDS.contains(name) && named.stream().noneMatch(CommandLine::isUsageHelpRequested)) {
            try {
                OperatingSystem.requireUnix("`unibus " + name + "`");
            } catch (FatalException e) {
                throw new CommandLine.ExecutionException(named.get(1), e.getMessage(), e);
            }
        }
    }

    private static int reportUsage(CommandLine.ParameterException e, String[] args) {
        CommandLine command = e.getCommandLine();
        if (command.getCommand() instanceof CheckCommand check) {
            return check.reportUsage(TokenText.redact(usageMessage(e)));
        }
        command.getErr().println("unibus: " + TokenText.redact(usageMessage(e)));
        CommandSpec spec = command.getCommandSpec();
        command.getErr().println("Try `" + spec.qualifiedName() + " --help`.");
        return ExitCode.USAGE.code();
    }

    /** Returns what is wrong with the arguments, without the positions that picocli counts. */
    private static String usageMessage(CommandLine.ParameterException e) {
        if (e instanceof CommandLine.UnmatchedArgumentException unmatched) {
            String kind = e.getCommandLine().getSubcommands().isEmpty() ? "unexpected argument" : "there is no command";
            String word = unmatched.getUnmatched().get(0);
            String guess = GUESSES.get(e.getCommandLine().getCommandSpec().qualifiedName() + " " + word);
            if (guess != null) {
                return kind + " '" + word + "': " + guess;
            }
            List<String> similar = unmatched.getSuggestions();
            return (unmatched.isUnknownOption() ? "there is no option" : kind)
                    + " '" + word + "'"
                    + (similar.isEmpty()
                            ? TextPreprocessor.adviceFor(e.getCommandLine())
                            : "; did you mean " + String.join(" or ", similar) + "?");
        }
        return String.valueOf(e.getMessage())
                .replaceFirst("^Missing required parameter: '\\w+'$", roomAdvice(e.getCommandLine()))
                .replaceFirst("^Invalid value for positional parameter at index \\d+ \\((.*?)\\): ", "$1: ")
                .replaceFirst("^Invalid value for option '(.*?)': ", "$1: ");
    }

    /** Returns the message for a missing argument. Somebody who leaves out the room has the id taken for it. */
    private static String roomAdvice(CommandLine command) {
        List<String> labels = command.getCommandSpec().positionalParameters().stream()
                .filter(CommandLine.Model.ArgSpec::required)
                .map(CommandLine.Model.ArgSpec::paramLabel)
                .toList();
        return labels.contains("ROOM") && (labels.contains("ID") || labels.contains("JOB"))
                ? "give the " + String.join(", the ", labels).replaceFirst(", (?=the [^,]+$)", " and then ")
                : "$0";
    }

    private static int report(Exception e, CommandLine command) {
        ExitCode code = exitCode(e);
        if (e instanceof ConfigurationException configuration) {
            configuration.problems().forEach(problem -> command.getErr().println("unibus: " + problem));
        } else if (e instanceof ProblemException problem) {
            command.getErr()
                    .println(PrintableText.of(
                            "unibus: " + TokenText.redact(problem.detail()) + " (" + problem.code() + ")"));
        } else if (e instanceof CallException call) {
            command.getErr().println(PrintableText.of("unibus: " + call.getMessage() + " (" + call.code() + ")"));
        } else if (e instanceof ClientException) { // may repeat what a node or a peer has sent
            command.getErr().println(PrintableText.of("unibus: " + e.getMessage()));
        } else if (e instanceof InvalidPathException path) {
            command.getErr()
                    .println(PrintableText.of("unibus: no file can have the name '" + TokenText.redact(path.getInput())
                            + "' on this system (" + path.getReason() + "): give another one"));
        } else if (hasReadableMessage(e)) {
            command.getErr().println("unibus: " + e.getMessage());
        } else {
            command.getErr().println("unibus: unexpected failure; please report it with the lines below");
            e.printStackTrace(command.getErr());
        }
        ProfileAdvice.after(e, command.getCommandSpec())
                .ifPresent(advice -> command.getErr().println(PrintableText.of("unibus: " + advice)));
        return code.code();
    }

    private static boolean hasReadableMessage(Exception e) {
        return e instanceof FatalException
                || e instanceof MalformedException
                || e instanceof StoreException
                || e instanceof SnapshotException;
    }

    private static ExitCode exitCode(Exception e) {
        if (e instanceof FatalException fatal) {
            return fatal.exitCode();
        }
        if (e instanceof ConfigurationException configuration) {
            return configuration.isOnCommandLine() ? ExitCode.USAGE : ExitCode.CONFIGURATION;
        }
        if (e instanceof CallException call) {
            return switch (call.code()) {
                case CallException.NO_WORKER, CallException.UNKNOWN_SERVICE -> ExitCode.UNAVAILABLE;
                case CallException.BUSY -> ExitCode.TRY_AGAIN;
                default -> ExitCode.UNEXPECTED; // the handler may have run, so trying again could do it twice
            };
        }
        if (e instanceof MalformedException || e instanceof InvalidPathException) {
            return ExitCode.USAGE;
        }
        if (e instanceof OutcomeUnknownException || e instanceof io.unibus.store.errors.OutcomeUnknownException) {
            return ExitCode.UNEXPECTED; // a script that simply tries again could do it twice
        }
        if (e instanceof StateDirectoryException state && state.isInUse()) {
            return ExitCode.TRY_AGAIN;
        }
        if (e instanceof IdentityException
                || e instanceof UntrustedNodeException
                || e instanceof StateDirectoryException
                || e instanceof RoomForgedException
                || e instanceof RoomForkedException
                || e instanceof RoomRolledBackException
                || e instanceof StoreUnusableException
                || e instanceof StoreMigratedException
                || (e instanceof ProblemException moved && moved.hasCode("store-migrated"))
                || e instanceof SnapshotException) {
            return ExitCode.CONFIGURATION;
        }
        if (e instanceof UnreachableException) {
            return ExitCode.UNAVAILABLE;
        }
        if (e instanceof StoreException
                || e instanceof OutboxFullException
                || (e instanceof ProblemException problem
                        && (problem.status() == 503
                                || problem.hasCode("too-many-changes")
                                || problem.hasCode("queue-full")))) {
            return ExitCode.TRY_AGAIN;
        }
        return ExitCode.UNEXPECTED;
    }
}

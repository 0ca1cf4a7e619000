package io.unibus.cli.invite;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.ProfileOption;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.InheritedInput;
import io.unibus.cli.terminal.TerminalProbe;
import io.unibus.client.Profile;
import io.unibus.client.invitation.InvitationString;
import io.unibus.client.join.BusJoiner;
import io.unibus.client.join.JoinResult;
import io.unibus.protocol.Subject;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus join}: uses an invitation string, and saves a profile. */
@Command(
        name = "join",
        description = {
            "Join a bus or a room with an invitation from `unibus invite`. The command saves a profile with a new"
                    + " identity, which other commands then use. If the profile exists, its identity joins. Joining twice is"
                    + " harmless.",
            "",
            "For a room, the inviter must admit you. If that has not happened within --wait, the exit code is 75."
                    + " The inviter can still admit you until the invitation expires, and you need not join again."
        },
        footer = {"", "Examples:", "  unibus join", "  unibus join --profile work < mail.txt"})
public final class JoinCommand extends BaseCommand {
    /** The time after which the wait for the inviter is mentioned. */
    private static final Duration QUIET_WAIT = Duration.ofSeconds(3);

    @Parameters(
            arity = "0..*",
            paramLabel = "STRING",
            description =
                    "The invitation. Other users of this host can see arguments, so prefer the default: standard input,"
                            + " or a prompt.")
    private List<String> words = List.of();

    @Mixin
    private final ProfileOption profile = new ProfileOption();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToTimeout.class,
            description = "How long to wait for the inviter, such as 10m. Default: 60s.")
    private Duration wait = Duration.ofMinutes(1);

    @Override
    public void run() {
        if (!profile.isGiven() && ProfileOption.isSecretUsed()) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "joining saves a profile, which it cannot do in " + Profile.SECRET_VARIABLE
                            + ": join where that profile has its file, or name a file with --profile");
        }
        InvitationString string = words.isEmpty() || words.equals(List.of("-"))
                ? StringInput.read(InheritedInput.open(), prompt())
                : InvitationString.parse(String.join(" ", words));
        Path file = profile.file();
        Duration quiet = wait.compareTo(QUIET_WAIT) < 0 ? wait : QUIET_WAIT;
        JoinResult result = BusJoiner.join(string, file, quiet);
        out().println("joined " + result.profile().urls().get(0) + " as "
                + result.handle().map(handle -> handle + ", ").orElse("")
                + result.profile().identity().endpoint());
        out().println((result.isNew() ? "saved the profile " : "used the profile ")
                + file
                + (profile.isGiven() ? "; give other commands the same --profile" : ""));
        string.subject().ifPresent(subject -> awaitAdmission(string, result, subject, wait.minus(quiet)));
    }

    private void awaitAdmission(InvitationString string, JoinResult first, Subject subject, Duration rest) {
        if (!first.isAdmitted()) {
            out().flush();
            tell("waiting for the inviter to admit you to " + subject);
            if (!BusJoiner.awaitAdmission(string, first.profile(), rest)) {
                throw new FatalException(
                        ExitCode.TRY_AGAIN,
                        "the inviter has not admitted you to " + subject
                                + " yet: ask them to run `unibus room list`, or"
                                + " any client, with the identity that invited you, before " + string.expiresAt()
                                + ". Your profile is saved, and you need not join again");
            }
        }
        out().println("member of " + subject);
    }

    private Optional<PrintWriter> prompt() {
        return Optional.of(spec.commandLine().getErr()).filter(err -> TerminalProbe.isTerminal(TerminalProbe.INPUT));
    }

    private void tell(String message) {
        spec.commandLine().getErr().println("unibus: " + message);
        spec.commandLine().getErr().flush();
    }
}

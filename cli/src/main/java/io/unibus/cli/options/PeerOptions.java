package io.unibus.cli.options;

import io.unibus.cli.value.StateArgument;
import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.client.StateDirectory;
import io.unibus.client.internal.host.EmptyVariable;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options that choose an identity, its state directory and its nodes. The identity is that of {@code --identity} or
 * {@code --profile}, or else of UNIBUS_IDENTITY, of UNIBUS_PROFILE, of UNIBUS_PROFILE_SECRET, or of the default profile.
 */
public final class PeerOptions {
    private static final String DEV_PROFILE = ".unibus-dev/profile";

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    @Mixin
    private final ProfileOption profile = new ProfileOption();

    @Mixin
    private final NodeChoice choice = new NodeChoice();

    @Mixin
    private final TransportOption transport = new TransportOption();

    @Mixin
    private final NodeWaitOption nodeWait = new NodeWaitOption();

    @Option(
            names = "--identity",
            paramLabel = "FILE",
            defaultValue = "${env:UNIBUS_IDENTITY:-}",
            description = "Seed file of the identity to act as, created by `unibus identity new`. Default:"
                    + " UNIBUS_IDENTITY, or else the profile, by default the one named default.")
    private @Nullable Path identityFile;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            converter = ArgumentConverters.ToAnyPath.class,
            defaultValue = "${env:UNIBUS_STATE:-}",
            description = "Directory that stores the verified members of each room. Default: UNIBUS_STATE, or the"
                    + " name of the seed file or profile with .state appended.")
    private @Nullable Path stateDirectory;

    /** Returns whether an option or a variable names an identity or a profile. */
    public boolean isNamed() {
        return nonEmpty(identityFile).isPresent() || profile.isNamed();
    }

    /** Returns whether an identity is named, or the default profile exists. */
    public boolean hasIdentity() {
        // An empty --identity comes from a script's unset variable, which must not act as the person who runs it.
        return isNamed() || (!choice.isGiven("--identity") && Files.exists(profile.file(), LinkOption.NOFOLLOW_LINKS));
    }

    /** Returns the options that choose the node. */
    public NodeChoice node() {
        return choice;
    }

    /** Reads the identity, chooses the nodes, and waits for one if that was asked for. */
    public Peer resolve() {
        if (!StateArgument.filtersByState(command)) { // such a command warns after its own checks
            StateArgument.warnOfDoubts(command);
        }
        return nodeWait.await(choose());
    }

    private Peer choose() {
        choice.refuseBoth("--identity", "--profile", "the identity");
        Optional<Path> seed = nonEmpty(identityFile);
        if (seed.isPresent() && !profile.isGiven()) {
            Path state = nonEmpty(stateDirectory).orElseGet(() -> StateDirectory.pathBeside(seed.get()));
            return new Peer(
                    Identity.load(seed.get()),
                    Optional.empty(),
                    choice.address().forPeer(),
                    () -> state,
                    transport::applyTo);
        }
        if (!hasIdentity() || choice.isGiven("--identity")) {
            throw new CommandLine.ParameterException(
                    command.commandLine(),
                    "an identity is missing: " + identityAdvice()
                            + EmptyVariable.describe(System.getenv())
                                    .map(clause -> "; " + clause)
                                    .orElse("")
                            + gatewayNote());
        }
        Profile loaded = profile.load();
        // Beside UNIBUS_IDENTITY, UNIBUS_STATE is the state of that identity.
        Optional<Path> state = nonEmpty(stateDirectory).filter(path -> seed.isEmpty() || choice.isGiven("--state"));
        return new Peer(
                loaded.identity(),
                Optional.of(loaded),
                choice.addressFor(loaded, profile).forPeer(),
                () -> state.orElseGet(loaded::stateDirectory),
                transport::applyTo);
    }

    private static String identityAdvice() {
        return Files.exists(Path.of(DEV_PROFILE))
                ? "run the `export` line that `unibus dev` has printed, or give --profile " + DEV_PROFILE
                : "run `unibus join` with an invitation, or give --profile NAME or --identity FILE";
    }

    private static String gatewayNote() {
        return System.getenv().getOrDefault("UNIBUS_GATEWAY", "").isEmpty()
                ? ""
                : "; commands do not use UNIBUS_GATEWAY, and `unibus gateway --` keeps UNIBUS_PROFILE_SECRET from its"
                        + " command, so run this before it";
    }

    private static Optional<Path> nonEmpty(@Nullable Path path) {
        return Optional.ofNullable(path).filter(given -> !given.toString().isEmpty());
    }
}

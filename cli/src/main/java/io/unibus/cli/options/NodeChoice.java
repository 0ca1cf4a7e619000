package io.unibus.cli.options;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.trust.TrustedCa;
import io.unibus.client.Profile;
import io.unibus.client.internal.http.AuthorityFile;
import io.unibus.client.internal.token.BusAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that choose the node for HTTP requests. If the named node does not run, no other on this host takes its place. */
public final class NodeChoice {
    private static final Path DEFAULT_DIRECTORY = Path.of("unibus-data");
    private static final URI DEFAULT_URL = URI.create("http://127.0.0.1:8420");

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    @Option(
            names = "--url",
            paramLabel = "URL",
            converter = ArgumentConverters.ToNodeUrl.class,
            description =
                    "The node to ask. Default: UNIBUS_URL, those of the profile, or the node that runs in --data-dir.")
    private @Nullable URI url;

    @Option(
            names = "--data-dir",
            converter = ArgumentConverters.ToDirectory.class,
            paramLabel = "DIR",
            defaultValue = "${env:UNIBUS_DATA_DIR}",
            description = "Data directory of the node to ask, on this host. Default: UNIBUS_DATA_DIR, or ./unibus-data;"
                    + " if that does not exist, the node at http://127.0.0.1:8420 is asked.")
    private @Nullable Path dataDir;

    @Mixin
    private final CaOption ca = new CaOption();

    @Mixin
    private final SourceNote source = new SourceNote();

    private Optional<Profile> followedProfile = Optional.empty();

    /**
     * Returns the address of the chosen node, and prints it on a terminal.
     *
     * @throws FatalException when no node runs in the data directory, or the file of {@code --ca} cannot be read
     */
    public NodeAddress address() {
        refuseBoth("--url", "--data-dir", "the node to ask");
        URI named = isGiven("--data-dir") ? null : namedUrl();
        return named != null ? announce(addressOf(named), "") : addressInDirectory();
    }

    /** Returns the address like {@link #address}, but ignores any URL. */
    public NodeAddress addressInDirectory() {
        Path directory = directory();
        Optional<LocalNode.Running> running = LocalNode.of(command).findRunning(directory);
        if (running.isPresent()) {
            return announce(
                    running.get().address().trusting(ca),
                    ", the node in " + directory.toAbsolutePath().normalize() + " (store "
                            + running.get().store() + ")");
        }
        if (dataDir == null && !Files.exists(directory)) {
            return announce(NodeAddress.of(DEFAULT_URL, ca), "");
        }
        if (Files.exists(directory) && !Files.isExecutable(directory)) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "this user may not read " + directory + ", where the node's address and certificate are: name the"
                            + " node with --url and, with TLS, its certificate with --ca (root gets that with `unibus ca`)");
        }
        Optional<Long> holder = LocalNode.of(command).findHolder(directory);
        if (holder.isPresent()) {
            throw new FatalException(
                    ExitCode.TRY_AGAIN,
                    "no node is ready in " + directory.toAbsolutePath().normalize() + ", but process "
                            + holder.get() + " uses it: a starting node, whose log says what it waits for, a"
                            + " stopping node, or another command");
        }
        throw new FatalException(
                ExitCode.UNAVAILABLE,
                "no node runs in " + directory.toAbsolutePath().normalize() + ", or this user may not read that"
                        + " directory: start the node, or name another with --data-dir or --url");
    }

    /** Returns the address like {@link #address}, but ignores {@code --data-dir} beside {@code --url}. */
    public NodeAddress addressPreferringUrl() {
        URI named = url;
        return named != null ? announce(addressOf(named), "") : address();
    }

    /**
     * Returns the nodes to ask with the identity of a profile: its own, unless another is named. A URL that the profile does
     * not list never gets its trust, and gets signed requests only if the profile is named too.
     */
    NodeAddress addressFor(Profile profile, ProfileOption option) {
        if (isGiven("--data-dir")) {
            return address();
        }
        URI named = option.isGiven() ? url : namedUrl(); // an option counts for more than UNIBUS_URL
        List<URI> urls = named == null
                ? profile.urls()
                : List.of(URI.create(named.toString().replaceFirst("/$", "")));
        URI first = urls.get(0);
        if (profile.urls().contains(first)) {
            followedProfile = Optional.of(profile);
            Optional<SSLContext> trust =
                    isGiven("--ca") || profile.authorities().isEmpty()
                            ? ca.file().map(TrustedCa::contextOf)
                            : profile.trust();
            return announce(
                    new NodeAddress(first, first, trust, urls.subList(1, urls.size())),
                    (urls.size() > 1 ? " or another node" : "") + " with the profile " + profile.source());
        }
        if (!option.isNamed()) {
            throw new CommandLine.ParameterException(
                    command.commandLine(),
                    (isGiven("--url") ? "--url" : "UNIBUS_URL") + " names " + first
                            + ", but the default profile is for "
                            + profile.urls().get(0) + ": leave it out, or name the identity to use there with"
                            + " --profile or --identity");
        }
        return address();
    }

    /** Returns the address for a URL; for a loopback URL of the node in the data directory, with its admin listener and token. */
    private NodeAddress addressOf(URI named) {
        NodeAddress given = NodeAddress.of(named, ca);
        if (!BusAddress.isLoopback(named)) {
            return given;
        }
        String base = named.toString().replaceFirst("/$", "").replace("//localhost:", "//127.0.0.1:");
        try {
            return LocalNode.of(command)
                    .findRunning(directory())
                    .map(LocalNode.Running::address)
                    .filter(own -> own.publicUrl().toString().equals(base)
                            || own.url().toString().equals(base))
                    // Without TLS, only the node's own address may get the token: localhost has another.
                    .map(own -> new NodeAddress(
                            own.url().getScheme().equals("https") ? named : own.url(),
                            named,
                            given.trust(),
                            List.of(),
                            own.authorization()))
                    .orElse(given);
        } catch (FatalException e) { // a URL needs no usable data directory
            return given;
        }
    }

    /** Returns the URL of the option, or else of UNIBUS_URL, which is not read before it is needed. */
    private @Nullable URI namedUrl() {
        String variable = System.getenv().getOrDefault("UNIBUS_URL", "");
        try {
            return url != null || variable.isEmpty() ? url : new ArgumentConverters.ToNodeUrl().convert(variable);
        } catch (CommandLine.TypeConversionException e) {
            throw new CommandLine.ParameterException(command.commandLine(), "UNIBUS_URL: " + e.getMessage(), e);
        }
    }

    /** Prints which node or store is used, on a terminal or with {@code --verbose}. */
    public void tell(String message) {
        source.tell(command, message);
    }

    /** Returns the authorities that a command trusts, as {@link #addressFor} chooses them; empty if none is named. */
    public List<X509Certificate> authorities(Optional<Profile> profile, NodeAddress address) {
        return profile.filter(it -> !isGiven("--ca") && it.urls().contains(address.url()))
                .map(Profile::authorities)
                .filter(own -> !own.isEmpty())
                .or(() -> ca.file()
                        .filter(file -> address.publicUrl().getScheme().equals("https"))
                        .map(AuthorityFile::certificates))
                .orElse(List.of());
    }

    /** Returns the profile whose nodes the command has chosen, if it has. */
    public Optional<Profile> followedProfile() {
        return followedProfile;
    }

    /** Returns the data directory on this host. */
    public Path directory() {
        return Optional.ofNullable(dataDir).orElse(DEFAULT_DIRECTORY);
    }

    void refuseBoth(String option, String other, String what) {
        if (isGiven(option) && isGiven(other)) {
            throw new CommandLine.ParameterException(
                    command.commandLine(), option + " and " + other + " both name " + what + ": give one of them");
        }
    }

    private NodeAddress announce(NodeAddress address, String where) {
        tell("asking " + address.publicUrl() + where);
        return address;
    }

    /** Returns whether an option of the command is on the command line. */
    public boolean isGiven(String option) {
        return command.commandLine().getParseResult().hasMatchedOption(option);
    }
}

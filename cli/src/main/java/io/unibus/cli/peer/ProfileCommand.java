package io.unibus.cli.peer;

import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.JsonOption;
import io.unibus.cli.options.ProfileOption;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TableWidth;
import io.unibus.cli.terminal.TextTable;
import io.unibus.cli.trust.PinnedTrust;
import io.unibus.client.IdentityException;
import io.unibus.client.Profile;
import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.JsonWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code unibus profile}: shows and exports profiles. */
@Command(
        name = "profile",
        description =
                "List, show and export the profiles that `unibus join` has saved. A profile holds an identity, the URLs of"
                        + " its bus and their CA certificate.",
        subcommands = {ProfileCommand.ListAll.class, ProfileCommand.Show.class, ProfileCommand.Export.class},
        footer = {"", "Examples:", "  unibus profile list", "  unibus profile show"})
public final class ProfileCommand extends BaseCommand {
    @Command(
            name = "list",
            description = "List the profiles in $XDG_CONFIG_HOME/unibus, by default ~/.config/unibus, and which of them"
                    + " commands use without an option.",
            footer = {"", "Example:", "  unibus profile list --json"})
    static final class ListAll extends BaseCommand {
        @Mixin
        private final JsonOption json = new JsonOption();

        @Mixin
        private final TableWidth width = new TableWidth();

        @Override
        public void run() {
            List<Path> files = files();
            List<Profile> profiles = new ArrayList<>();
            if (ProfileOption.isSecretUsed()) {
                profiles.add(Profile.load());
            }
            for (Path file : files) {
                try {
                    profiles.add(Profile.load(file));
                } catch (IdentityException e) {
                    tell(spec.commandLine(), e.getMessage());
                }
            }
            json.print(out(), profiles, ProfileCommand::writeFields, () -> printTable(profiles));
            if (files.isEmpty() && profiles.isEmpty()) {
                tell(
                        spec.commandLine(),
                        "there is no profile in " + Profile.directory()
                                + ": `unibus join` makes one from an invitation");
            }
        }

        /** Returns the files that have the name of a profile, and the one that UNIBUS_PROFILE names elsewhere. */
        private static List<Path> files() {
            Stream<Path> named = entriesOf(Profile.directory()).stream()
                    .filter(file -> !nameOf(file).equals(file.toString()));
            return Stream.concat(named, Stream.of(Profile.locate().toAbsolutePath()))
                    .filter(Files::isRegularFile)
                    .distinct()
                    .toList();
        }

        private static List<Path> entriesOf(Path directory) {
            try (Stream<Path> entries = Files.list(directory)) {
                return entries.sorted().toList();
            } catch (NoSuchFileException e) {
                return List.of();
            } catch (IOException | UncheckedIOException e) {
                throw new FatalException(
                        ExitCode.CONFIGURATION,
                        "cannot list the profiles in " + directory + ": it must be a directory that this user may read",
                        e);
            }
        }

        private void printTable(List<Profile> profiles) {
            TextTable table = new TextTable("PROFILE", "USED", "ENDPOINT", "URLS");
            profiles.forEach(profile -> table.row(
                    nameOf(profile),
                    isUsed(profile) ? "yes" : "no",
                    width.id(profile.identity().endpoint()),
                    String.join(",", urlsOf(profile))));
            width.print(table, out());
        }
    }

    /** A command about one profile. */
    abstract static class OneProfileCommand extends BaseCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "PROFILE",
                converter = ProfileOption.ToFile.class,
                description = "Its name or its file. Default: the one that other commands use.")
        private @Nullable Path file;

        @Mixin
        private final ProfileOption option = new ProfileOption();

        final Profile load() {
            if (file != null && option.isGiven()) {
                throw new CommandLine.ParameterException(
                        spec.commandLine(), "PROFILE and --profile both name the profile: give one of them");
            }
            return file == null ? option.load() : Profile.load(file);
        }
    }

    @Command(
            name = "export",
            description = "Print a whole profile as one line, for the variable UNIBUS_PROFILE_SECRET. The line contains"
                    + " the private key, so keep it secret.",
            footer = {"", "Example:", "  unibus profile export worker"})
    static final class Export extends OneProfileCommand {
        @Override
        public void run() {
            out().println(load().export());
        }
    }

    @Command(
            name = "show",
            description =
                    "Show a profile: its file, endpoint, URLs, CA certificates and state directory. The private key is"
                            + " never shown.",
            footer = {"", "Examples:", "  unibus profile show", "  unibus profile show work --json"})
    static final class Show extends OneProfileCommand {
        @Mixin
        private final JsonOption json = new JsonOption();

        @Override
        public void run() {
            Profile profile = load();
            Optional<String> state = stateOf(profile);
            json.print(
                    out(),
                    fields -> {
                        writeFields(profile, fields);
                        state.ifPresent(directory -> fields.field("state_dir", directory));
                    },
                    () -> print(profile, state));
        }

        private Optional<String> stateOf(Profile profile) {
            try {
                return Optional.of(profile.stateDirectory().toString());
            } catch (StateDirectoryException e) {
                tell(spec.commandLine(), e.getMessage());
                return Optional.empty();
            }
        }

        private void print(Profile profile, Optional<String> state) {
            printLine(hasFile(profile) ? "File" : "Variable", profile.source());
            printLine("Endpoint", profile.identity().endpoint());
            profile.urls().forEach(url -> printLine("URL", url));
            profile.authorities().forEach(authority -> printLine("Authority", "SHA-256 " + fingerprint(authority)));
            if (profile.authorities().isEmpty()
                    && profile.urls().get(0).getScheme().equals("https")) {
                printLine("Authority", "those that Java trusts");
            }
            state.ifPresent(directory -> printLine("State", directory));
        }

        private void printLine(String label, Object value) {
            out().println(PrintableText.of("%-10s %s".formatted(label, value)));
        }
    }

    private static void writeFields(Profile profile, JsonWriter json) {
        json.field("name", nameOf(profile));
        json.field(hasFile(profile) ? "file" : "variable", profile.source());
        json.field("used", isUsed(profile));
        json.field("endpoint", profile.identity().endpoint().nkey());
        json.strings("urls", urlsOf(profile));
        json.strings(
                "authorities_sha256",
                profile.authorities().stream().map(ProfileCommand::fingerprint).toList());
    }

    private static boolean hasFile(Profile profile) {
        return !profile.source().equals(Profile.SECRET_VARIABLE);
    }

    private static String nameOf(Profile profile) {
        return hasFile(profile) ? nameOf(profile.file()) : profile.source();
    }

    /** Returns the text that {@code --profile} takes for a file. */
    private static String nameOf(Path file) {
        String name = String.valueOf(file.getFileName());
        return Profile.locate(name).equals(file) ? name : file.toString();
    }

    private static boolean isUsed(Profile profile) {
        return ProfileOption.isSecretUsed()
                ? !hasFile(profile)
                : profile.file().equals(Profile.locate().toAbsolutePath());
    }

    private static List<String> urlsOf(Profile profile) {
        return profile.urls().stream().map(URI::toString).toList();
    }

    /** Returns the digest as {@code unibus ca} prints it. */
    private static String fingerprint(X509Certificate certificate) {
        byte[] digest = HexFormat.of().parseHex(PinnedTrust.fingerprint(certificate));
        return HexFormat.ofDelimiter(":").withUpperCase().formatHex(digest);
    }

    private static void tell(CommandLine command, String message) {
        command.getErr().println(PrintableText.of("unibus: " + message));
    }
}

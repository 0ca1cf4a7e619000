package io.unibus.client.internal.profile;

import io.unibus.client.internal.host.EmptyVariable;
import io.unibus.client.internal.host.TypedPath;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.HostSystem;
import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The places of profiles and of their state, by the XDG Base Directory Specification. */
public record ProfilePlaces(Map<String, String> environment) {
    /** Allows no dot, so that a name is neither taken for a file nor is that of a state directory. */
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_-]+");

    public static final String SECRET_VARIABLE = "UNIBUS_PROFILE_SECRET";

    public static ProfilePlaces ofProcess() {
        return new ProfilePlaces(System.getenv());
    }

    /** Returns the directory of the profiles that have a name. */
    public Path directory() {
        return base("XDG_CONFIG_HOME", ".config").resolve("unibus");
    }

    /** Returns the file of the profile that applies when a program names none. */
    public Path chosen() {
        return locate(variable("UNIBUS_PROFILE").orElse("default"));
    }

    /** Returns the profile that the environment holds, unless it names another. */
    public Optional<String> secret() {
        return variable("UNIBUS_PROFILE").isPresent() ? Optional.empty() : variable(SECRET_VARIABLE);
    }

    /** Returns a clause about a variable for the identity that is empty, as a missing secret leaves it, unless another is set. */
    public Optional<String> emptyChoice() {
        return EmptyVariable.describe(environment);
    }

    /** Returns whether the environment holds or names a profile, or the default one exists. */
    public boolean hasProfile() {
        return variable("UNIBUS_PROFILE").or(this::secret).isPresent()
                || Files.exists(chosen(), LinkOption.NOFOLLOW_LINKS);
    }

    /** Reads quotes, {@code ~} and {@code $HOME} as they are meant: no shell has seen the value in a unit or an env file. */
    public Path locate(String nameOrFile) {
        String bare = SavedText.unquote(nameOrFile);
        if (NAME.matcher(bare).matches()) {
            return directory().resolve(bare);
        }
        try {
            return Path.of(TypedPath.expand(bare, Map.of("HOME", home().toString())));
        } catch (UnclearTextException e) {
            return Path.of(bare); // if there is no such file, the message shows that it was not expanded
        }
    }

    /**
     * Returns the state directory of a profile: the one that is in use, or else the one beside its file if that can be made.
     *
     * @param key names the directory among those of the user's other profiles
     */
    public Path state(Path beside, String key) {
        Path elsewhere = state(key);
        if (Files.exists(beside)) {
            return Files.isWritable(beside) ? beside : elsewhere;
        }
        Path parent = beside.getParent();
        return !Files.exists(elsewhere) && parent != null && Files.isWritable(parent) ? beside : elsewhere;
    }

    /** Returns the state directory of a profile that has no place beside it. */
    public Path state(String key) {
        return base("XDG_STATE_HOME", ".local/state").resolve("unibus").resolve(key);
    }

    /** Creates the directories above a state directory, and returns it. Fails if it cannot be written. */
    public static Path prepare(Path state) throws IOException {
        DurableFiles.createParents(state);
        if (!Files.isWritable(Files.exists(state) ? state : state.resolveSibling("."))) {
            throw new AccessDeniedException(state.toString());
        }
        return state;
    }

    private Path base(String name, String belowHome) {
        return variable(name).map(Path::of).filter(Path::isAbsolute).orElseGet(() -> home().resolve(belowHome));
    }

    /** Prefers HOME, as other programs do. Java reports "?" for a user without an entry, as in containers. */
    private Path home() {
        Path home = variable("HOME")
                .map(Path::of)
                .filter(named -> named.isAbsolute() || !HostSystem.isWindows()) // a Unix shell there may name no drive
                .orElseGet(() -> Path.of(System.getProperty("user.home", "")));
        return home.isAbsolute() ? home : Path.of("/");
    }

    /** Returns a variable, unless it is empty. */
    public Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }

    @Override
    public String toString() {
        return "ProfilePlaces[" + directory() + "]"; // the environment may hold secrets
    }
}

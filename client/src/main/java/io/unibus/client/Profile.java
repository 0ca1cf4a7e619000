package io.unibus.client;

import io.unibus.client.internal.http.AuthorityFile;
import io.unibus.client.internal.profile.ProfileFile;
import io.unibus.client.internal.profile.ProfileLine;
import io.unibus.client.internal.profile.ProfilePlaces;
import io.unibus.client.internal.profile.ProfileText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * All that a peer needs to reach one bus, in one file of mode 0600, as {@code unibus join} saves it: an identity, the URLs
 * of the nodes, and the authorities of their certificates. Immutable and thread-safe. No message shows the seed.
 */
public final class Profile {
    /** The environment variable that can hold a whole profile. Remove it from the environment of the programs that you start. */
    public static final String SECRET_VARIABLE = ProfilePlaces.SECRET_VARIABLE;

    /** Matches the content of a profile, a seed or an invitation, given in place of a name. */
    private static final Pattern SECRET = Pattern.compile("SU[A-Z2-7]{56}|[^/\\\\]{100}");

    private final @Nullable Path file;
    private final Identity identity;
    private final ProfileText text;

    private Profile(@Nullable Path file, Identity identity, ProfileText text) {
        this.file = file == null ? null : file.toAbsolutePath();
        this.identity = identity;
        this.text = text;
    }

    /** Returns the directory of named profiles: {@code $XDG_CONFIG_HOME/unibus}, by default {@code ~/.config/unibus}. */
    public static Path directory() {
        return ProfilePlaces.ofProcess().directory();
    }

    /** Returns the file of the profile that {@code UNIBUS_PROFILE} names, or else of {@code default}. It need not exist. */
    public static Path locate() {
        return ProfilePlaces.ofProcess().chosen();
    }

    /**
     * Returns the file of a profile. It need not exist.
     *
     * @param nameOrFile a name in {@link #directory}, of letters, digits, {@code -} and {@code _}; anything else is a path
     */
    public static Path locate(String nameOrFile) {
        return ProfilePlaces.ofProcess().locate(nameOrFile);
    }

    /**
     * Reads the profile that {@code UNIBUS_PROFILE} names, or else the one in {@code UNIBUS_PROFILE_SECRET}, or else {@code default}.
     * Fails like {@link #load(Path)}, and also if an empty variable would leave the choice to {@code default}.
     */
    public static Profile load() {
        return load(ProfilePlaces.ofProcess());
    }

    static Profile load(ProfilePlaces places) {
        Optional<String> secret = places.secret();
        if (secret.isEmpty()) {
            Optional<String> empty = places.emptyChoice();
            if (empty.isPresent()) {
                throw new IdentityException(empty.get() + ": give it a value, or unset it to use the default profile");
            }
            return load(places.chosen());
        }
        try {
            ProfileText text = ProfileLine.parse(secret.get().getBytes(StandardCharsets.UTF_8));
            return new Profile(null, Identity.ofSeedText(text.seed()), text);
        } catch (IllegalArgumentException | UnclearTextException e) {
            throw new IdentityException(SECRET_VARIABLE + " is not a usable profile: " + e.getMessage()
                    + "; it takes the line that `unibus profile export` prints");
        }
    }

    /**
     * Reads a profile from a file, or from a pipe that its writer closes within 30 s.
     *
     * @throws IdentityException when the file is missing, accessible to others, malformed, or of a newer unibus
     */
    public static Profile load(Path file) {
        try {
            ProfileText text = ProfileFile.read(file);
            return new Profile(file, Identity.ofSeedText(text.seed()), text);
        } catch (IllegalArgumentException | UnclearTextException e) {
            throw new IdentityException(file + " is not a usable profile: " + e.getMessage());
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static IdentityException unreadable(Path file, IOException cause) {
        if (SECRET.matcher(file.toString()).find()) {
            return new IdentityException("there is no such profile, and its name looks like a secret: give the name or"
                    + " the file of a profile, not its content or an invitation. The content belongs in "
                    + SECRET_VARIABLE);
        }
        return cause instanceof NoSuchFileException
                ? new IdentityException("there is no profile " + file
                        + ": `unibus join` makes one from an invitation, `unibus profile list` shows those here")
                : new IdentityException("cannot use the profile " + file + ": " + reason(cause), cause);
    }

    /**
     * Saves a new profile, and creates missing directories.
     *
     * @param urls of nodes of one bus, at least one; beside some with TLS, those without are left out
     * @param authorities the only ones to trust; empty for those of the Java platform
     * @throws IdentityException when the file exists, which is never overwritten, or cannot be written
     * @throws IllegalArgumentException when there is no URL, or one is not that of a node
     */
    public static Profile create(Path file, Identity identity, List<URI> urls, List<X509Certificate> authorities) {
        ProfileText text = new ProfileText(new String(identity.seedText()), urls, authorities);
        try {
            ProfileFile.create(file, text);
        } catch (FileAlreadyExistsException e) {
            throw new IdentityException(
                    "the profile " + file + " exists already and is never overwritten: choose another name");
        } catch (IOException e) {
            throw unwritable(file, e);
        }
        return new Profile(file, identity, text);
    }

    /**
     * Replaces URLs and authorities in the file in one step, and returns the new profile. Writes nothing if they are the same.
     *
     * @throws IdentityException when the file cannot be written, or now holds another identity
     * @throws IllegalArgumentException when there is no URL, or one is not that of a node
     */
    public Profile update(List<URI> urls, List<X509Certificate> authorities) {
        Path file = file();
        ProfileText changed = new ProfileText(text.seed(), urls, authorities);
        Profile stored = load(file);
        if (!stored.identity.endpoint().equals(identity.endpoint())) {
            throw new IdentityException("the profile " + file + " now holds another identity, and stays as it is");
        }
        try {
            if (!changed.equals(stored.text)) {
                ProfileFile.replace(file, changed);
            }
        } catch (IOException e) {
            throw unwritable(file, e);
        }
        return new Profile(file, identity, changed);
    }

    private static IdentityException unwritable(Path file, IOException cause) {
        return new IdentityException("cannot write the profile " + file + ": " + reason(cause), cause);
    }

    private static String reason(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied to " + HostUser.name();
        }
        return e.getClass() == IOException.class ? String.valueOf(e.getMessage()) : IdentityFile.reason(e);
    }

    /**
     * Returns the absolute path of the file.
     *
     * @throws IdentityException when the profile came from {@link #SECRET_VARIABLE}
     */
    public Path file() {
        if (file == null) {
            throw new IdentityException("the profile in " + SECRET_VARIABLE + " has no file");
        }
        return file;
    }

    /** Returns where the profile came from: the path of its file, or {@link #SECRET_VARIABLE}. */
    public String source() {
        return file == null ? SECRET_VARIABLE : file.toString();
    }

    /** Returns the whole profile as one line, for {@link #SECRET_VARIABLE}. Whoever reads it can act as the identity. */
    public String export() {
        return ProfileLine.of(text);
    }

    /** Returns the identity. */
    public Identity identity() {
        return identity;
    }

    /** Returns the URLs of the nodes, at least one. */
    public List<URI> urls() {
        return text.urls();
    }

    /** Returns the trusted authorities; empty for those of the Java platform. */
    public List<X509Certificate> authorities() {
        return text.authorities();
    }

    /** Returns a TLS context that trusts only {@link #authorities}; empty when there are none. */
    public Optional<SSLContext> trust() {
        return authorities().isEmpty() ? Optional.empty() : Optional.of(AuthorityFile.trust(authorities()));
    }

    /**
     * Returns the path for {@link StateDirectory#open}: the file's with {@code .state} appended. Where that cannot be
     * written, as beside a mounted secret, it is {@code $XDG_STATE_HOME/unibus/ENDPOINT}, by default below {@code
     * ~/.local/state}; the directories above it are created.
     *
     * @throws StateDirectoryException when they cannot be created
     */
    public Path stateDirectory() {
        ProfilePlaces places = ProfilePlaces.ofProcess();
        String key = identity.endpoint().nkey();
        Path directory = file == null || ProfileFile.isTransient(file)
                ? places.state(key)
                : places.state(StateDirectory.pathBeside(file), key);
        try {
            return ProfilePlaces.prepare(directory);
        } catch (IOException e) {
            throw new StateDirectoryException(
                    "the state of the profile " + source() + " can be kept neither beside it nor in "
                            + directory.getParent() + " (" + reason(e)
                            + "): set XDG_STATE_HOME to a writable directory, in a container to a volume",
                    e);
        }
    }

    @Override
    public String toString() {
        return "Profile[" + source() + ", " + identity.endpoint() + ", " + urls() + "]";
    }
}

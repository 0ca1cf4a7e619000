package io.unibus.node.bus.keys;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.SecretFile;
import io.unibus.node.host.DataDirectory;
import io.unibus.protocol.StoredFormat;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared secret of a cluster's nodes. All other secrets of the bus are derived from it, each by HKDF-SHA256 (RFC
 * 5869) with a label of its own. Stored as one line in a file of mode 0600. Its {@code toString} shows nothing.
 */
public final class ClusterKey {
    private static final Logger log = LoggerFactory.getLogger(ClusterKey.class);

    private static final StoredFormat FORMAT = new StoredFormat("cluster-key", 1);
    private static final String PREFIX = FORMAT.tag() + ":";
    private static final int BYTES = 32;
    private static final int MAX_BYTES = 64 << 10;
    private static final Pattern FORM = Pattern.compile(PREFIX + "[A-Za-z0-9_-]{43}");
    private static final byte[] NO_SALT = new byte[BYTES];

    private final byte[] key;

    private ClusterKey(byte[] key) {
        this.key = key;
    }

    /** Loads the key in {@code file}, or creates the file with a new key. */
    public static ClusterKey loadOrCreate(Path file, SecureRandom random) {
        requireFileName(file);
        try {
            if (!Files.exists(file)) {
                boolean created = create(file, random);
                log.debug("cluster key {} created by this start: {}", file, created);
            }
            return load(file);
        } catch (IOException e) {
            throw unusable(file, e);
        }
    }

    /** Loads the key in {@code file}, which the operator must have created. */
    public static ClusterKey loadExisting(Path file) {
        requireFileName(file);
        if (!Files.exists(file)) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "there is no cluster key " + file + ": name the cluster's key with --cluster-key; for a new"
                            + " cluster, create one with `unibus cluster-key FILE`, and copy it to every node");
        }
        try {
            return load(file);
        } catch (IOException e) {
            throw unusable(file, e);
        }
    }

    /** Refuses a key in the place of the name of its file, and does not repeat it. */
    public static void requireFileName(Path file) {
        if (file.toString().contains(PREFIX)) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "the value for the cluster key is the key itself: name the file that holds it");
        }
    }

    /** Creates {@code file} with a new key. Never replaces an existing file. */
    public static void createNew(Path file, SecureRandom random) {
        try {
            if (!create(file, random)) {
                throw new FatalException(
                        ExitCode.CONFIGURATION, file + " exists already and was left as it is: name another file");
            }
        } catch (NoSuchFileException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "the cluster key cannot be written to " + file + ": there is no directory " + file.getParent()
                            + ", make it first",
                    e);
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION, "the cluster key cannot be written to " + file + ": " + e, e);
        }
    }

    private static FatalException unusable(Path file, IOException e) {
        if (e instanceof UnclearTextException unclear) {
            return new FatalException(
                    ExitCode.CONFIGURATION, "the cluster key " + file + " cannot be used: " + unclear.reason(), e);
        }
        return new FatalException(
                ExitCode.CONFIGURATION,
                "the cluster key " + file + " cannot be used: " + e
                        + ". Make it readable and writable for this user, or" + " name another file with --cluster-key",
                e);
    }

    /** Derives a secret in text form for the purpose {@code label}. */
    public String deriveText(String label) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(deriveBytes(label, BYTES));
    }

    @Override
    public String toString() {
        return "<redacted>";
    }

    /** Derives a secret for the purpose {@code label}: HKDF (RFC 5869) without salt. */
    byte[] deriveBytes(String label, int length) {
        HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
        hkdf.init(new HKDFParameters(key, NO_SALT, ("unibus " + label).getBytes(StandardCharsets.UTF_8)));
        byte[] secret = new byte[length];
        hkdf.generateBytes(secret, 0, length);
        return secret;
    }

    private static ClusterKey load(Path file) throws IOException {
        byte[] content = SecretFile.read(file, MAX_BYTES, () -> DataDirectory.requirePrivate(file));
        String line = SavedText.bareKey(SavedText.of(content));
        if (!FORM.matcher(line).matches()) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    FORMAT.refusal("the cluster key " + file, line)
                            .orElse(file + " is not a cluster key: it must hold one line that begins with " + PREFIX
                                    + ". Copy it again from a node of the cluster"));
        }
        return new ClusterKey(Base64.getUrlDecoder().decode(line.substring(PREFIX.length())));
    }

    /**
     * Creates the file with a new key. No reader sees half a key.
     *
     * @return false when another process has created the file meanwhile; its key is then used
     */
    private static boolean create(Path file, SecureRandom random) throws IOException {
        byte[] key = new byte[BYTES];
        random.nextBytes(key);
        String line = PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(key) + "\n";
        try {
            DurableFiles.linkPrivate(file, line.getBytes(StandardCharsets.US_ASCII));
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }
}

package io.unibus.client;

import io.unibus.protocol.NKeyText;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.FileAccess;
import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;

/** The file that holds an identity: one line with the seed. No message repeats the file's content. */
final class IdentityFile {
    /** The maximum number of bytes read. A seed has 58 characters, a credentials file about a thousand. */
    private static final int MAX_BYTES = 64 << 10;

    /** The line before the seed in credentials files of nsc, which begin with a JWT that unibus does not need. */
    private static final String SEED_IN_CREDENTIALS = "-----BEGIN USER NKEY SEED-----";

    private static final Pattern SEED = Pattern.compile("SU[A-Z2-7]{56}");

    private IdentityFile() {}

    static void write(Path file, char[] seed) {
        requireDirectory(file);
        byte[] line = line(seed);
        try {
            DurableFiles.createPrivate(file, line);
        } catch (FileAlreadyExistsException e) {
            throw new IdentityException(
                    file + " exists already and is never overwritten: choose another name, or use it as it is");
        } catch (IOException e) {
            throw new IdentityException("cannot write " + file + ": " + reason(e), e);
        } finally {
            Arrays.fill(line, (byte) 0);
            Arrays.fill(seed, '\0');
        }
    }

    static byte[] readSeed(Path file) {
        try {
            return decode(file, SecretFile.read(file, MAX_BYTES, () -> requirePrivate(file)));
        } catch (UnclearTextException e) {
            throw new IdentityException("cannot read " + file + ": " + e.reason(), e);
        } catch (NoSuchFileException e) {
            if (SEED.matcher(file.getFileName().toString()).matches()) {
                throw new IdentityException(
                        "this is the seed itself, which others can now read in the list of processes:"
                                + " name the file that holds it, and make a new identity if anybody else uses this host");
            }
            throw new IdentityException(
                    "there is no identity file " + file + ": make one with `unibus identity new " + file + "`");
        } catch (IOException e) {
            throw new IdentityException("cannot read " + file + ": " + reason(e), e);
        }
    }

    private static void requireDirectory(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw new IdentityException("cannot write " + file + ": " + directory
                    + " is not a directory; make it first, for instance with mkdir -p");
        }
    }

    private static void requirePrivate(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IdentityException(file + " is a directory: name the file that `unibus identity new` made");
        }
        if (!SecretFile.isPrivate(file, HostUser.id())) {
            throw new IdentityException(file + " is accessible to other users: run `" + FileAccess.restrictCommand(file)
                    + "`, and if others may have" + " read it, make a new identity");
        }
    }

    private static byte[] decode(Path file, byte[] content) throws UnclearTextException {
        try {
            if (content.length > MAX_BYTES) {
                throw new IllegalArgumentException("it is too long");
            }
            String text = SavedText.of(content);
            return NKeyText.decodeSeed(NKeyText.Kind.USER, seedIn(text));
        } catch (IllegalArgumentException e) {
            throw new IdentityException(file + " does not hold the seed of an identity (" + e.getMessage()
                    + "): it must be one line that begins with SU, as `unibus identity new` writes it, or credentials of nsc"
                    + " with one seed");
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    private static String seedIn(String text) {
        int begin = text.indexOf(SEED_IN_CREDENTIALS);
        if (begin < 0) {
            return SavedText.bareKey(text);
        }
        String after = text.substring(begin + SEED_IN_CREDENTIALS.length());
        if (after.contains(SEED_IN_CREDENTIALS)) {
            throw new IllegalArgumentException("it has more than one seed");
        }
        return SavedText.bareKey(SavedText.strip(after).lines().findFirst().orElse(""));
    }

    private static byte[] line(char[] seed) {
        byte[] line = new byte[seed.length + 1];
        for (int i = 0; i < seed.length; i++) {
            line[i] = (byte) seed[i];
        }
        line[seed.length] = '\n';
        return line;
    }

    static String reason(IOException e) {
        if (e instanceof FileSystemException file && file.getReason() != null) {
            return file.getReason();
        }
        return e.getClass().getSimpleName() + (e.getMessage() == null ? "" : " " + e.getMessage());
    }
}

package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.HostUser;
import io.unibus.client.SecretFile;
import io.unibus.gateway.loopback.BearerToken;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.FileAccess;
import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The file with the token that local programs show to a server on loopback. */
public final class TokenFile {
    private static final int MAX_BYTES = 4096;

    private TokenFile() {}

    /**
     * Returns the token in a file, which is made with a random one for this user alone if it is missing.
     *
     * @throws FatalException when the file cannot be made or read, is open to other users, or holds no token
     */
    public static BearerToken open(Path file) {
        try {
            if (!Files.exists(file)) {
                create(file);
            }
            byte[] content = SecretFile.read(file, MAX_BYTES, () -> requirePrivate(file));
            return new BearerToken(SavedText.unquote(SavedText.strip(SavedText.decode(content, MAX_BYTES))));
        } catch (IllegalArgumentException e) {
            throw unusable(file, e.getMessage() + "; remove the file to get a new one");
        } catch (UnclearTextException e) {
            throw unusable(file, e.reason());
        } catch (NoSuchFileException e) {
            throw unusable(file, "its directory does not exist, or it is a link to nothing; name another file");
        } catch (AccessDeniedException e) {
            throw unusable(file, "permission is denied; name another file");
        } catch (IOException e) {
            throw unusable(file, e.getMessage() + "; name another file");
        }
    }

    /** Creates the file. Two processes that start at once agree on its token. */
    private static void create(Path file) throws IOException {
        try {
            DurableFiles.createPrivate(file, (BearerToken.random() + "\n").getBytes(UTF_8));
        } catch (FileAlreadyExistsException e) {
            // The other's token is read next.
        }
    }

    private static void requirePrivate(Path file) throws IOException {
        if (Files.isRegularFile(file) && !SecretFile.isPrivate(file, HostUser.id())) {
            throw unusable(file, "other users have access to it; run: " + FileAccess.restrictCommand(file));
        }
    }

    private static FatalException unusable(Path file, String reason) {
        return new FatalException(ExitCode.CONFIGURATION, "cannot use the token file " + file + ": " + reason);
    }
}

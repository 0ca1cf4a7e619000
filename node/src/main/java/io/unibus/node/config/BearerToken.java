package io.unibus.node.config;

import io.unibus.client.HostUser;
import io.unibus.client.SecretFile;
import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A secret in a file that a client shows in the header {@code Authorization: Bearer ...} (RFC 6750). The file is read again for each
 * request, so that the token can be replaced while the node runs. Thread-safe.
 */
public final class BearerToken {
    private static final Logger log = LoggerFactory.getLogger(BearerToken.class);

    private static final String SCHEME = "Bearer ";
    private static final int MIN_LENGTH = 16;
    private static final int MAX_LENGTH = 1_000;
    private static final int MAX_BYTES = 4 * MAX_LENGTH; // room for spaces and line ends

    private final Path file;
    private final AtomicBoolean unusable = new AtomicBoolean();

    private BearerToken(Path file) {
        this.file = file;
    }

    /**
     * Returns the token in a file.
     *
     * @throws IllegalArgumentException when the file cannot be used; the message says why
     */
    public static BearerToken in(Path file) {
        BearerToken token = new BearerToken(file.toAbsolutePath());
        token.read();
        return token;
    }

    /** Returns whether the value of an {@code Authorization} header shows this token. Returns false if the file cannot be used any more. */
    public boolean isShownIn(String authorization) {
        if (!authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return false;
        }
        try {
            byte[] shown = authorization.substring(SCHEME.length()).strip().getBytes(StandardCharsets.UTF_8);
            byte[] token = read();
            unusable.set(false);
            return MessageDigest.isEqual(token, shown); // in constant time
        } catch (IllegalArgumentException e) {
            if (!unusable.getAndSet(true)) { // once, since anyone can cause it
                log.warn("the token in {} is refused until the file can be used again: {}", file, e.getMessage());
            }
            return false;
        }
    }

    /** @throws IllegalArgumentException when the file cannot be used; the message says why */
    private byte[] read() {
        String token;
        try {
            token = SavedText.strip(SavedText.of(SecretFile.read(file, MAX_BYTES, this::requirePrivate)));
        } catch (UnclearTextException e) {
            throw new IllegalArgumentException(e.reason(), e);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("it cannot be read (there is no such file)", e);
        } catch (IOException e) {
            throw new IllegalArgumentException("it cannot be read (" + e + ")", e);
        }
        if (token.length() < MIN_LENGTH || token.length() > MAX_LENGTH || !token.matches("[\\x21-\\x7e]+")) {
            throw new IllegalArgumentException("it must hold one line of " + MIN_LENGTH + " to " + MAX_LENGTH
                    + " visible ASCII characters, such as `openssl rand -hex 32` prints");
        }
        return token.getBytes(StandardCharsets.UTF_8);
    }

    private void requirePrivate() throws IOException {
        if (!SecretFile.isPrivate(file, HostUser.id())) {
            throw new IllegalArgumentException("others can read it: chmod 600 " + file);
        }
    }

    /** Returns the path of the file, never the token. */
    @Override
    public String toString() {
        return file.toString();
    }
}

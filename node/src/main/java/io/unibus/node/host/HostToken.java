package io.unibus.node.host;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The secret with which a program proves to a node that it can read the node's data directory. Each start of a node makes
 * a new one, so a token is worthless to whoever takes the port of a node that has ended.
 */
public final class HostToken {
    private static final String FILE = "host.token";
    private static final String SCHEME = "Bearer ";
    private static final int BYTES = 32;
    private static final Pattern LINE = Pattern.compile("[0-9a-f]{" + 2 * BYTES + "}\n");

    private final String text;

    private HostToken(String text) {
        this.text = text;
    }

    public static HostToken generate(SecureRandom random) {
        byte[] bytes = new byte[BYTES];
        random.nextBytes(bytes);
        return new HostToken(HexFormat.of().formatHex(bytes));
    }

    /**
     * Returns the token in a data directory; empty if there is none that this user may read. Call it before {@link
     * DataDirectory#findRunning}, or the token of a new node could go to the address of an old one. It follows no link, by
     * which the directory's owner could make root send another file.
     */
    public static Optional<HostToken> findIn(Path dataDir) {
        try (InputStream file = Files.newInputStream(dataDir.resolve(FILE), LinkOption.NOFOLLOW_LINKS)) {
            String line = new String(file.readNBytes(4 * BYTES), US_ASCII);
            return LINE.matcher(line).matches() ? Optional.of(new HostToken(line.strip())) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // the node's refusal names the file
        }
    }

    void writeTo(Path dataDir) throws IOException {
        DurableFiles.rewritePrivate(dataDir.resolve(FILE), (text + "\n").getBytes(US_ASCII));
    }

    static void deleteIn(Path dataDir) throws IOException {
        Files.deleteIfExists(dataDir.resolve(FILE));
    }

    /** Returns the value of an {@code Authorization} header that shows this token. */
    public String authorization() {
        return SCHEME + text;
    }

    /** Returns whether the value of an {@code Authorization} header shows this token. Compares in constant time. */
    public boolean isShownIn(String authorization) {
        return authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                && MessageDigest.isEqual(
                        text.getBytes(UTF_8),
                        authorization.substring(SCHEME.length()).strip().getBytes(UTF_8));
    }

    @Override
    public String toString() {
        return "<redacted>";
    }
}

package io.unibus.client.internal.profile;

import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** A profile as one word that needs no quotes: a prefix, then its text in zlib and base64url. The checksum shows a damaged copy. */
public final class ProfileLine {
    static final int MAX_TEXT_BYTES = 1 << 20;

    private static final String PREFIX = "unibus-profile-";

    private ProfileLine() {}

    public static String of(ProfileText text) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(packed)) {
            out.write(text.toBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(packed.toByteArray());
    }

    /**
     * Reads such a line, which may be quoted or wrapped, or else the text of a profile.
     *
     * @throws IllegalArgumentException when it is neither; the message never repeats it
     */
    public static ProfileText parse(byte[] content) throws UnclearTextException {
        String text = SavedText.decode(content, MAX_TEXT_BYTES);
        String word = SavedText.unquote(SavedText.strip(text).replaceAll("\\s", ""));
        if (word.startsWith(PREFIX)) {
            return ProfileText.parse(SavedText.decode(unpack(word), MAX_TEXT_BYTES));
        }
        try {
            return ProfileText.parse(text);
        } catch (IllegalArgumentException | UnclearTextException e) {
            Optional<String> mistake = mistakeIn(word);
            if (mistake.isPresent()) {
                throw new IllegalArgumentException(mistake.get(), e);
            }
            throw e;
        }
    }

    /** Returns what was given in place of a profile, if that is one of the usual slips. */
    private static Optional<String> mistakeIn(String word) {
        if (word.matches("(export)?UNIBUS_\\w+=.*|\\w+=[\"']?" + PREFIX + ".*")) {
            return Optional.of("it is a whole line NAME=value, so leave out the name and the equals sign");
        }
        if (word.matches("(?i)(unibusjoin)?unibus[1-9][0-9a-z]{20}.*")) {
            return Optional.of("it is an invitation, from which `unibus join` makes a profile");
        }
        if (isInBase64(word)) {
            return Optional.of("it is a profile in base64, so decode it first");
        }
        if (word.matches("[^=#]*[/\\\\][^=#+]*|[\\w-]+\\.\\w+") && !word.contains("://") && !word.contains("-----")) {
            return Optional.of("it is a path, which belongs in UNIBUS_PROFILE or --profile");
        }
        return Optional.empty();
    }

    private static boolean isInBase64(String word) {
        try {
            String decoded = new String(Base64.getDecoder().decode(word), StandardCharsets.UTF_8);
            return decoded.contains(PREFIX) || decoded.contains("seed=");
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns whether a text, such as the name of a file, contains such a line. */
    public static boolean isIn(String text) {
        return Pattern.compile(PREFIX + "[\\w-]{100}").matcher(text).find();
    }

    private static byte[] unpack(String word) {
        try (InputStream in = new InflaterInputStream(
                new ByteArrayInputStream(Base64.getUrlDecoder().decode(word.substring(PREFIX.length()))))) {
            return in.readNBytes(MAX_TEXT_BYTES + 1);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("its line is damaged or incomplete", e);
        }
    }
}

package io.unibus.client.internal.profile;

import io.unibus.client.internal.text.SavedText;
import io.unibus.client.internal.text.UnclearTextException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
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
        return ProfileText.parse(word.startsWith(PREFIX) ? SavedText.decode(unpack(word), MAX_TEXT_BYTES) : text);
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

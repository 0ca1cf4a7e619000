package io.unibus.node.tls;

import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/** Reads and writes PEM (RFC 7468): labelled blocks of base64. Text between blocks is ignored. */
public final class PemText {
    /** The reader finds one only on a line of its own, but files get joined without a line end. */
    private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) [A-Z0-9 ]{1,40}-----");

    private static final Pattern COMMENT_OR_INVISIBLE = Pattern.compile("(?m)^\\h*#.*|\\p{Cf}");
    private static final String DAMAGED = "a block in it is damaged: write it again";
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private PemText() {}

    /**
     * Returns all blocks in order.
     *
     * @throws UnusablePairException when one of them is incomplete or damaged
     */
    static List<PemObject> blocks(byte[] content) {
        String text;
        try {
            text = SavedText.of(content);
        } catch (UnclearTextException e) {
            throw new UnusablePairException(e.reason());
        }
        String visible = COMMENT_OR_INVISIBLE.matcher(text).replaceAll("");
        if (BOUNDARY.matcher(visible).replaceAll("").matches("(?s).*-----BEGIN .*\\n.*")) {
            throw new UnusablePairException(DAMAGED); // the reader would stop there, and drop the rest of a chain
        }
        String lines = BOUNDARY.matcher(visible).replaceAll("\n$0\n").replaceAll("\\h", " ");
        List<PemObject> blocks = new ArrayList<>();
        try (PemReader reader = new PemReader(new StringReader(lines))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                blocks.add(block);
            }
        } catch (IOException e) {
            throw e.getCause() instanceof DecoderException
                    ? new UnusablePairException(DAMAGED)
                    : new UnusablePairException("it is incomplete: wait until it is written, or write it again", true);
        }
        return blocks;
    }

    public static String of(String kind, byte[] der) {
        return "-----BEGIN " + kind + "-----\n" + LINES.encodeToString(der) + "\n-----END " + kind + "-----\n";
    }
}

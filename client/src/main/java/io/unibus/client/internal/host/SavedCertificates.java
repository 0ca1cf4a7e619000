package io.unibus.client.internal.host;

import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.stream.Collectors;

/** Reads a file of certificates: PEM in UTF-8, which may be indented, or a binary form that Java knows. */
public final class SavedCertificates {
    private static final int MAX_BYTES = 16 << 20;

    /** The first byte of the binary forms. */
    private static final byte DER_SEQUENCE = 0x30;

    private SavedCertificates() {}

    /** Returns the certificates in a file or a pipe; none if it is empty. */
    public static Collection<? extends Certificate> read(Path file) throws IOException, CertificateException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_BYTES + 1);
            if (content.length > MAX_BYTES) {
                throw new CertificateException("it has more than " + MAX_BYTES + " bytes");
            }
            return CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(tidied(content)));
        }
    }

    private static byte[] tidied(byte[] content) throws UnclearTextException {
        if (content.length > 0 && content[0] == DER_SEQUENCE) {
            return content;
        }
        String text = SavedText.of(content);
        int begin = text.indexOf("-----BEGIN ");
        if (begin < 0) {
            return content;
        }
        return text.substring(begin)
                .lines()
                .map(SavedText::strip)
                .collect(Collectors.joining("\n", "", "\n"))
                .getBytes(StandardCharsets.US_ASCII);
    }
}

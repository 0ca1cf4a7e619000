package io.unibus.client.internal.host;

import io.unibus.protocol.internal.text.SavedText;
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

/** Reads a file of certificates: PEM, however it was saved or indented, or a binary form that Java knows. */
public final class SavedCertificates {
    private static final int MAX_BYTES = 16 << 20;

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

    private static byte[] tidied(byte[] content) {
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

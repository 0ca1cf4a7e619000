package io.unibus.client.internal.profile;

import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The content of a profile: the settings {@code version}, {@code seed} and {@code urls}, then certificates as PEM. What is
 * malformed is an {@link IllegalArgumentException}, whose message never repeats the text.
 */
public record ProfileText(String seed, List<URI> urls, List<X509Certificate> authorities) {
    private static final String VERSION = "1";
    private static final Set<String> KEYS = Set.of("version", "seed", "urls");
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final String END = "-----END CERTIFICATE-----";
    private static final int PEM_COLUMNS = 64;

    public ProfileText {
        urls = urls.stream().map(ProfileText::ofNode).distinct().toList();
        authorities = List.copyOf(authorities);
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("it has no URL");
        }
    }

    public static ProfileText parse(String text) {
        Map<String, String> settings = new HashMap<>();
        List<X509Certificate> authorities = new ArrayList<>();
        List<String> lines = text.lines().map(String::strip).toList();
        requireKnownVersion(lines);
        int next = 0;
        while (next < lines.size()) {
            String line = lines.get(next++);
            if (line.equals(BEGIN)) {
                int length = lines.subList(next, lines.size()).indexOf(END);
                authorities.add(certificate(lines.subList(next, next + Math.max(length, 0)), next));
                next += length + 1;
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                put(settings, line, next);
            }
        }
        List<URI> urls = Arrays.stream(required(settings, "urls").split("[,\\s]+"))
                .filter(url -> !url.isEmpty())
                .map(ProfileText::url)
                .toList();
        return new ProfileText(required(settings, "seed"), urls, authorities);
    }

    /** Looks at the version before all else, since another one may have any form. */
    private static void requireKnownVersion(List<String> lines) {
        String version = lines.stream()
                .filter(line -> keyOf(line).equals("version"))
                .map(ProfileText::valueOf)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        lines.stream().anyMatch(line -> line.startsWith("SU"))
                                ? "it is the seed file of an identity, which --identity takes"
                                : "it has no line version=" + VERSION));
        if (!version.equals(VERSION)) {
            throw new IllegalArgumentException(
                    version.matches("[1-9]\\d{0,5}")
                            ? "it has version " + version + ", which needs a newer unibus"
                            : "its version is not a number");
        }
    }

    private static void put(Map<String, String> settings, String line, int number) {
        String key = keyOf(line);
        if (!KEYS.contains(key)) {
            throw new IllegalArgumentException(
                    "line " + number + " is none of version=, seed=, urls= and a certificate");
        }
        if (settings.put(key, valueOf(line)) != null) {
            throw new IllegalArgumentException("line " + number + " repeats " + key);
        }
    }

    private static String keyOf(String line) {
        return line.substring(0, Math.max(line.indexOf('='), 0)).strip();
    }

    /** Returns the value without a comment and quotes. No value holds a quote or a number sign. */
    private static String valueOf(String line) {
        return line.substring(line.indexOf('=') + 1)
                .replaceAll("\\s#.*|[\"']", "")
                .strip();
    }

    private static String required(Map<String, String> settings, String key) {
        String value = settings.get(key);
        if (value == null) {
            throw new IllegalArgumentException("it has no line " + key + "=");
        }
        return value;
    }

    private static URI url(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            throw malformedUrl();
        }
    }

    private static URI ofNode(URI url) {
        if (!("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                || url.getHost() == null
                || url.getRawUserInfo() != null
                || url.getRawQuery() != null
                || url.getRawFragment() != null
                || url.toString().matches(".*[,'].*")) {
            throw malformedUrl();
        }
        return URI.create(url.toString().replaceFirst("/$", ""));
    }

    private static IllegalArgumentException malformedUrl() {
        return new IllegalArgumentException("one of its URLs is not like https://bus.example.com:8420");
    }

    private static X509Certificate certificate(List<String> base64, int number) {
        try {
            byte[] encoded = Base64.getDecoder().decode(String.join("", base64));
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IllegalArgumentException("the certificate at line " + number + " is damaged or incomplete", e);
        }
    }

    public byte[] toBytes() {
        String text = "# A profile of unibus. Whoever reads this file can act as its identity.\n"
                + "version=" + VERSION + "\n"
                + "seed=" + seed + "\n"
                + "urls=" + urls.stream().map(URI::toString).collect(Collectors.joining(",")) + "\n"
                + authorities.stream().map(ProfileText::pem).collect(Collectors.joining());
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String pem(X509Certificate certificate) {
        try {
            Base64.Encoder lines = Base64.getMimeEncoder(PEM_COLUMNS, new byte[] {'\n'});
            return BEGIN + "\n" + lines.encodeToString(certificate.getEncoded()) + "\n" + END + "\n";
        } catch (CertificateException e) {
            throw new IllegalArgumentException("a certificate cannot be encoded", e);
        }
    }

    @Override
    public String toString() {
        return "ProfileText[" + urls + ", seed <redacted>]";
    }
}

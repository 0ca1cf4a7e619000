package io.unibus.client.internal.profile;

import io.unibus.protocol.internal.text.SavedText;
import io.unibus.protocol.internal.text.SettingEntry;
import io.unibus.protocol.internal.text.SettingLines;
import io.unibus.protocol.internal.text.TypedUrl;
import io.unibus.protocol.internal.text.UnclearTextException;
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
import java.util.Collections;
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
        if (urls.stream().map(URI::getScheme).distinct().count() > 1) { // a lost node must not end TLS
            urls = urls.stream().filter(url -> url.getScheme().equals("https")).toList();
        }
    }

    /** @param text text from {@link SavedText} */
    public static ProfileText parse(String text) throws UnclearTextException {
        List<String> lines = new ArrayList<>(text.lines().map(SavedText::strip).toList());
        List<X509Certificate> authorities = new ArrayList<>();
        for (int begin = lines.indexOf(BEGIN); begin >= 0; begin = lines.indexOf(BEGIN)) {
            int end = begin + Math.max(lines.subList(begin, lines.size()).indexOf(END), 1);
            authorities.add(certificate(lines.subList(begin + 1, end), begin + 1));
            Collections.fill(lines.subList(begin, end + 1), ""); // keeps the numbers of the other lines
        }
        lines.replaceAll(
                line -> line.startsWith("SU") ? "SU" : line); // messages name keys, and a stray seed would be one
        Map<String, SettingEntry> settings = SettingLines.parse(String.join("\n", lines));
        requireKnownVersion(settings);
        for (SettingEntry setting : settings.values()) {
            if (!KEYS.contains(setting.key())) {
                throw new IllegalArgumentException(
                        "line " + setting.line() + " is none of version=, seed=, urls= and a certificate");
            }
        }
        List<URI> urls = Arrays.stream(required(settings, "urls").split("[,\\s]+", -1))
                .filter(url -> !url.isEmpty())
                .map(ProfileText::url)
                .toList();
        return new ProfileText(required(settings, "seed"), urls, authorities);
    }

    private static void requireKnownVersion(Map<String, SettingEntry> settings) throws UnclearTextException {
        if (!settings.containsKey("version") && settings.containsKey("SU")) {
            throw new IllegalArgumentException("it is the seed file of an identity, which --identity takes");
        }
        String version = required(settings, "version");
        if (!version.equals(VERSION)) {
            throw new IllegalArgumentException(
                    version.matches("[1-9]\\d{0,5}")
                            ? "it has version " + version + ", which needs a newer unibus"
                            : "its version is not a number from 1");
        }
    }

    private static String required(Map<String, SettingEntry> settings, String key) throws UnclearTextException {
        SettingEntry setting = settings.get(key);
        if (setting == null) {
            throw new IllegalArgumentException("it has no line " + key + "=");
        }
        return setting.value();
    }

    private static URI url(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            throw malformedUrl(text);
        }
    }

    /** Returns the URL of a node without a final slash, and refuses any other. */
    public static URI ofNode(URI url) {
        if (!("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                || url.getHost() == null
                || url.getRawUserInfo() != null
                || url.getRawQuery() != null
                || url.getRawFragment() != null
                || url.toString().contains(",")) {
            throw malformedUrl(url.toString());
        }
        return URI.create(url.toString().replaceFirst("/$", ""));
    }

    private static IllegalArgumentException malformedUrl(String url) {
        return new IllegalArgumentException(
                "one of its URLs is not like https://bus.example.com:8420" + TypedUrl.advice(url));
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

package io.unibus.node.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.Identity;
import io.unibus.client.internal.host.SavedCertificates;
import io.unibus.client.internal.http.AuthorityFile;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.config.BearerToken;
import io.unibus.node.config.BusAuth;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import io.unibus.node.config.TlsConfig;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of file that people save, as each kind of editor saves it. */
final class SavedFilesTest {
    private static final String COMMENT = "# B\u00fcro\n";
    private static final TestAuthority AUTHORITY = new TestAuthority();
    private static final TestAuthority.Issued ISSUED = AUTHORITY.issue("bus.example");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    enum Editor {
        MARKED("\ufeff", "\r\n"),
        OLD_MAC("", "\r"),
        INDENTING("  ", " \n\u00a0 ");

        private final String start;
        private final String lineEnd;

        Editor(String start, String lineEnd) {
            this.start = start;
            this.lineEnd = lineEnd;
        }
    }

    @ParameterizedTest
    @EnumSource
    void configurationAndFlagsAreRead(Editor editor) throws IOException {
        Path properties = save(editor, COMMENT + "bus-auth=enforce\n");
        Path flags = save(editor, "{\"bus-auth\": {\"state\": \"enforce\", \"description\": \"B\u00fcro\"}}");
        assertThat(busAuth(NodeOption.CONFIG, properties)).isEqualTo(BusAuth.ENFORCE);
        assertThat(busAuth(NodeOption.FEATURE_FLAGS, flags)).isEqualTo(BusAuth.ENFORCE);
        assertThat(OptionValues.hasSettings(save(editor, COMMENT))).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void seedAndCredentialsAreRead(Editor editor) throws IOException {
        Identity identity = Identity.create(directory.resolve("seed"));
        String seed = Files.readString(directory.resolve("seed"));
        String credentials = "-----BEGIN USER NKEY SEED-----\n" + seed + "------END USER NKEY SEED------\n";
        assertThat(Identity.load(save(editor, COMMENT + seed)).endpoint()).isEqualTo(identity.endpoint());
        assertThat(Identity.load(save(editor, COMMENT + credentials)).endpoint())
                .isEqualTo(identity.endpoint());
    }

    @ParameterizedTest
    @EnumSource
    void clusterKeyAndTokenAreRead(Editor editor) throws IOException {
        ClusterKey key = ClusterKey.loadOrCreate(directory.resolve("key"), new SecureRandom());
        String line = Files.readString(directory.resolve("key")).strip();
        assertThat(ClusterKey.loadExisting(save(editor, COMMENT + "\"" + line + "\" # ours\n"))
                        .deriveText("test"))
                .isEqualTo(key.deriveText("test"));
        assertThat(BearerToken.in(save(editor, "#0123456789abcdef\n")).isShownIn("Bearer #0123456789abcdef"))
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void certificatesAndTheirKeyAreRead(Editor editor) throws IOException, CertificateException {
        Path chain = save(editor, COMMENT + ISSUED.certificatePem());
        CertificateFiles files = new CertificateFiles(
                new TlsConfig.Files(chain, save(editor, ISSUED.keyPem())),
                Set.of("bus.example"),
                InstantSource.system());
        TlsPair pair = files.check(files.read());
        assertThat(pair.certificatePem()).isEqualTo(ISSUED.certificatePem());
        assertThat(SavedCertificates.read(chain).toArray()).containsExactly((Object[]) pair.chain());
    }

    @ParameterizedTest
    @ValueSource(strings = {"x-UTF-16LE-BOM", "UTF-16", "UTF-16LE", "UTF-16BE", "ISO-8859-1"})
    void otherEncodingsAreRefusedWithTheCause(Charset encoding) throws IOException {
        Path file = Files.createTempFile(directory, "saved", "");
        Files.writeString(file, "bus-auth=enforce\n" + COMMENT, encoding);

        assertThat(List.<ThrowingCallable>of(
                        () -> busAuth(NodeOption.CONFIG, file),
                        () -> busAuth(NodeOption.FEATURE_FLAGS, file),
                        () -> Identity.load(file),
                        () -> ClusterKey.loadOrCreate(file, new SecureRandom()),
                        () -> BearerToken.in(file),
                        () -> TlsPair.chain(Files.readAllBytes(file)),
                        () -> AuthorityFile.certificates(file)))
                .allSatisfy(reader -> assertThatThrownBy(reader).hasMessageContaining("save it as UTF-8"));
        assertThat(OptionValues.hasSettings(file)).isTrue();
    }

    @Test
    void authorityMayBeBinary() throws IOException, CertificateException {
        Certificate authority =
                TlsPair.chain(AUTHORITY.certificatePem().getBytes(UTF_8)).get(0);
        Path der = Files.write(directory.resolve("ca.der"), authority.getEncoded());
        assertThat(SavedCertificates.read(der).toArray()).containsExactly(authority);
    }

    private static BusAuth busAuth(NodeOption option, Path file) {
        return NodeConfigLoader.load(OptionValues.resolve(Map.of(option, file.toString()), Map.of()))
                .busAuth();
    }

    private Path save(Editor editor, String text) throws IOException {
        Path file = Files.createTempFile(directory, "saved", ""); // private to its owner
        return Files.write(file, (editor.start + text.replace("\n", editor.lineEnd)).getBytes(UTF_8));
    }
}

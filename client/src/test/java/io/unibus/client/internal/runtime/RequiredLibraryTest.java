package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.unibus.client.OutdatedLibraryException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bouncycastle.crypto.Digest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RequiredLibraryTest {
    @TempDir
    private Path directory;

    @Test
    void librariesOfTheBuildFit() {
        assertThatCode(RequiredLibrary::requireAll).doesNotThrowAnyException();
    }

    /** Before you add to this list, run a client with {@code bcprov-jdk15on} 1.70 first on its class path. */
    @Test
    void onlyMethodsOfTheOldestBouncyCastleAreCalled() {
        JavaClasses library = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages("io.unibus.client", "io.unibus.protocol");

        assertThat(library.stream()
                        .filter(type -> !type.getName().endsWith("SenderKey$Decoded"))
                        .flatMap(type -> type.getMethodCallsFromSelf().stream())
                        .filter(call -> call.getTargetOwner().getPackageName().startsWith("org.bouncycastle"))
                        .map(call -> call.getTargetOwner().getSimpleName() + "." + call.getName()))
                .containsOnly(
                        "Arrays.concatenate",
                        "ChaCha20Poly1305.doFinal",
                        "ChaCha20Poly1305.getOutputSize",
                        "ChaCha20Poly1305.init",
                        "ChaCha20Poly1305.processBytes",
                        "Ed25519.validatePublicKeyFull",
                        "Ed25519.verify",
                        "Ed25519PrivateKeyParameters.generatePublicKey",
                        "Ed25519PrivateKeyParameters.getEncoded",
                        "Ed25519PrivateKeyParameters.sign",
                        "Ed25519PublicKeyParameters.getEncoded",
                        "HMac.doFinal",
                        "HMac.getMacSize",
                        "HMac.init",
                        "HMac.update",
                        "X25519.calculateAgreement",
                        "X25519.generatePrivateKey",
                        "X25519.generatePublicKey");
    }

    @Test
    void firstJarIsNamedWhenOnlyALaterOneHasWhatIsNeeded() throws IOException {
        Path copy = directory.resolve("org/bouncycastle/crypto/Digest.class");
        Files.createDirectories(copy.getParent());
        try (InputStream in = Digest.class.getResourceAsStream("Digest.class")) {
            Files.copy(in, copy);
        }
        URL older = directory.toUri().toURL();
        URL newer = Digest.class.getProtectionDomain().getCodeSource().getLocation();

        try (URLClassLoader loader = new URLClassLoader(new URL[] {older, newer}, null)) {
            assertThatExceptionOfType(OutdatedLibraryException.class)
                    .isThrownBy(() -> RequiredLibrary.BOUNCY_CASTLE.require(loader))
                    .withMessageStartingWith(older + " is too old: unibus needs BouncyCastle (bcprov) 1.70 or newer");
            assertThatExceptionOfType(OutdatedLibraryException.class)
                    .isThrownBy(() -> RequiredLibrary.JNATS.require(loader))
                    .withMessageContaining("add it to the class path");
        }
    }
}

package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.internal.profile.ProfilePlaces;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProfileTest {
    private static final List<URI> URLS = List.of(URI.create("https://a.example:8420"), URI.create("https://[::1]"));

    private final Identity identity = Identity.generate(SeededRandom.fresh());
    private final String seed = new String(identity.seedText());

    @TempDir
    Path directory;

    @Test
    void newProfileIsOnePrivateFileOfVersionOne() throws IOException {
        Path file = directory.resolve("config/unibus/default");
        Profile.create(file, identity, URLS, List.of());

        Profile loaded = Profile.load(file);
        assertThat(loaded.identity().endpoint()).isEqualTo(identity.endpoint());
        assertThat(loaded.urls()).isEqualTo(URLS);
        assertThat(loaded.trust()).isEmpty();
        assertThat(loaded.toString()).doesNotContain(seed);
        assertThat(Files.readString(file))
                .endsWith("\nversion=1\nseed=" + seed + "\nurls=https://a.example:8420,https://[::1]\n");
        assertThat(modeOf(file)).isEqualTo("rw-------");
        assertThat(modeOf(directory.resolve("config/unibus"))).isEqualTo("rwx------");
        assertThat(directory.resolve("config/unibus").toFile().list()).containsExactly("default");
    }

    @Test
    void oneOfSeveralCreatorsWinsAndIsNotOverwritten() {
        Path file = directory.resolve("default");
        List<Identity> rivals = IntStream.range(0, 8)
                .mapToObj(i -> Identity.generate(SeededRandom.fresh()))
                .toList();

        List<Identity> winners =
                rivals.parallelStream().filter(rival -> creates(file, rival)).toList();

        assertThat(winners)
                .extracting(Identity::endpoint)
                .containsExactly(Profile.load(file).identity().endpoint());
        assertThat(directory.toFile().list()).containsExactly("default");
    }

    @Test
    void updateWritesThroughALinkAndKeepsIdentityAndMode() throws IOException {
        Path file = directory.resolve("kept");
        Profile.create(file, identity, URLS, List.of());
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);

        Profile.load(link).update(List.of(URI.create("http://c.example"), URI.create("https://b.example/")), List.of());

        assertThat(link).isSymbolicLink();
        assertThat(Profile.load(file).urls()).containsExactly(URI.create("https://b.example"));
        assertThat(Profile.load(file).identity().endpoint()).isEqualTo(identity.endpoint());
        assertThat(modeOf(file)).isEqualTo("rw-------");
        assertThat(Profile.load(link).stateDirectory()).isEqualTo(directory.resolve("link.state"));
    }

    @Test
    void updateLeavesAnotherIdentityInTheFileAlone() throws IOException {
        Path file = directory.resolve("default");
        Profile earlier = Profile.create(file, identity, URLS, List.of());
        Files.delete(file);
        Profile.create(file, Identity.generate(SeededRandom.fresh()), URLS, List.of());

        assertThatExceptionOfType(IdentityException.class)
                .isThrownBy(() -> earlier.update(URLS.subList(0, 1), List.of()))
                .withMessageContaining("another identity");
    }

    @Test
    void profileThatAnEditorSavedIsReadAsMeant() throws IOException {
        String text =
                "# für\r\nversion = 1\r\nseed=\"" + seed + "\"\r\nurls=https://a.example:8420, https://[::1] # two";

        Profile loaded = Profile.load(write(("\ufeff" + text).getBytes(StandardCharsets.UTF_8)));

        assertThat(loaded.identity().endpoint()).isEqualTo(identity.endpoint());
        assertThat(loaded.urls()).isEqualTo(URLS);
    }

    @Test
    void profileInAnotherEncodingIsRefused() throws IOException {
        Path saved = write(("version=1\nseed=" + seed + "\nurls=https://a.example").getBytes(StandardCharsets.UTF_16));

        assertThatExceptionOfType(IdentityException.class)
                .isThrownBy(() -> Profile.load(saved))
                .withMessageEndingWith("save it as UTF-8");
    }

    @Test
    void malformedProfileSaysWhyAndNeverShowsTheSeed() throws IOException {
        String head = "version=1\nseed=" + seed + "\n";
        refuses("", "no line version=");
        refuses(seed, "seed file of an identity");
        refuses("version=2\nother=x", "needs a newer unibus");
        refuses(head, "no line urls=");
        refuses(head + "urls=", "no URL");
        refuses(head + "urls=nats://a:4222", "one of its URLs");
        refuses(head + "urls=http://a\nurls=http://b", "line 4");
        refuses(head + "urls=http://a\n" + seed, "line 4 is none of");
        refuses(head + "urls=http://a\n" + seed + "=1\n" + seed + "=2", "line ");
        refuses(head + "urls=http://a\n-----BEGIN CERTIFICATE-----", "certificate at line 4");
        refuses("version=1\nurls=http://a\nseed=" + seed.substring(0, 50), "its seed");
    }

    @Test
    void fileThatIsMissingOrOpenToOthersIsRefused() throws IOException {
        Path file = directory.resolve("default");
        refuses(file, "unibus join");
        refuses(directory.resolve(seed), "looks like a secret");
        refuses(directory, "it is a directory");
        Profile.create(file, identity, URLS, List.of());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        refuses(file, "chmod 600");
    }

    @Test
    void variableHoldsTheLineAsPastedOrTheText() throws IOException {
        Profile saved = Profile.create(directory.resolve("default"), identity, URLS, List.of());
        String line = saved.export();

        assertThat(line).matches("[\\w-]+");
        for (String value : List.of(
                line, " \"" + line + "\"\r\n", line.replaceAll(".{60}", "$0\n  "), Files.readString(saved.file()))) {
            Profile loaded = Profile.load(new ProfilePlaces(Map.of(Profile.SECRET_VARIABLE, value)));
            assertThat(loaded.identity().endpoint()).isEqualTo(identity.endpoint());
            assertThat(loaded.urls()).isEqualTo(URLS);
            assertThat(loaded.source()).isEqualTo("UNIBUS_PROFILE_SECRET");
        }
        assertThatExceptionOfType(IdentityException.class)
                .isThrownBy(() -> Identity.load(Path.of(line)))
                .withMessageNotContaining(line);
        for (int length = 20; length < line.length(); length++) {
            refuses(line.substring(0, length), "damaged or incomplete");
        }
    }

    @Test
    void refusalSaysWhatWasGivenInPlaceOfAProfile() throws IOException {
        Profile saved = Profile.create(directory.resolve("default"), identity, URLS, List.of());

        refuses(Base64.getEncoder().encodeToString(saved.export().getBytes(StandardCharsets.UTF_8)), "in base64");
        refuses(Base64.getMimeEncoder().encodeToString(Files.readAllBytes(saved.file())), "in base64");
        refuses("/run/secrets/worker\n", "is a path");
        refuses("export UNIBUS_PROFILE_SECRET='" + saved.export() + "'", "NAME=value");
        refuses("WORKER=" + saved.export(), "NAME=value");
        refuses("unibus1" + "0a".repeat(60), "is an invitation");
        refuses(Files.readString(saved.file()).replace("a.example", "bus_node"), "underscore");
    }

    @Test
    void emptyVariableIsRefusedUnlessAnotherChoosesTheIdentity() {
        for (String name : List.of(Profile.SECRET_VARIABLE, "UNIBUS_PROFILE", "UNIBUS_IDENTITY")) {
            assertThatExceptionOfType(IdentityException.class)
                    .isThrownBy(() -> Profile.load(new ProfilePlaces(Map.of(name, ""))))
                    .withMessageStartingWith(name + " is set but empty");
        }
        assertThat(new ProfilePlaces(Map.of(Profile.SECRET_VARIABLE, "x", "UNIBUS_PROFILE", "")).emptyChoice())
                .isEmpty();
        assertThat(new ProfilePlaces(Map.of()).emptyChoice()).isEmpty();
    }

    @Test
    void profileComesFromAPipe() throws IOException, InterruptedException {
        Path file = Profile.create(directory.resolve("default"), identity, URLS, List.of())
                .file();
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", "-m", "666", pipe.toString())
                        .start()
                        .waitFor())
                .isZero();
        refuses(pipe, "other users can write");
        Files.setPosixFilePermissions(pipe, PosixFilePermissions.fromString("rw-------"));

        Process writer = new ProcessBuilder("cp", file.toString(), pipe.toString()).start();
        try {
            assertThat(Profile.load(pipe).identity().endpoint()).isEqualTo(identity.endpoint());
        } finally {
            writer.destroyForcibly().waitFor();
        }
    }

    @Test
    void seedInTheEnvironmentCountsOnlyWithoutAProfile() throws IOException {
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String url = "http://127.0.0.1:" + reserved.getLocalPort();
            Path file = write(seed.getBytes(StandardCharsets.UTF_8));
            ProfilePlaces places = new ProfilePlaces(Map.of(
                    "XDG_CONFIG_HOME", directory.toString(), "UNIBUS_IDENTITY", file.toString(), "UNIBUS_URL", url));

            assertThatExceptionOfType(UnreachableException.class)
                    .isThrownBy(UnibusClientBuilder.of(places).waitForNode(Duration.ofMillis(100))::connect)
                    .withMessageContaining(url);
            Files.createDirectories(places.chosen());
            assertThatExceptionOfType(IdentityException.class)
                    .isThrownBy(() -> UnibusClientBuilder.of(places))
                    .withMessageContaining(places.chosen().toString());
        }
    }

    private void refuses(String text, String why) throws IOException {
        refuses(write(text.getBytes(StandardCharsets.UTF_8)), why);
    }

    private void refuses(Path file, String why) {
        assertThatExceptionOfType(IdentityException.class)
                .isThrownBy(() -> Profile.load(file))
                .withMessageContaining(why)
                .withMessageNotContaining(seed.substring(0, 20));
    }

    private Path write(byte[] content) throws IOException {
        return Files.write(Files.createTempFile(directory, "profile", ""), content);
    }

    private static boolean creates(Path file, Identity identity) {
        try {
            Profile.create(file, identity, URLS, List.of());
            return true;
        } catch (IdentityException e) {
            assertThat(e).hasMessageContaining("never overwritten");
            return false;
        }
    }

    private static String modeOf(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}

package io.unibus.client.internal.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProfilePlacesTest {
    @Test
    void nameIsInTheConfigurationDirectoryAndAnythingElseIsAPath() {
        ProfilePlaces places = new ProfilePlaces(Map.of("HOME", "/home/a", "XDG_CONFIG_HOME", "relative"));

        assertThat(places.chosen()).hasToString("/home/a/.config/unibus/default");
        assertThat(places.locate("work_2")).hasToString("/home/a/.config/unibus/work_2");
        assertThat(places.locate("bot.profile")).hasToString("bot.profile");
        assertThat(places.locate("./work")).hasToString("./work");
        assertThat(places.locate("~/work")).hasToString("/home/a/work");
    }

    @Test
    void quotesAndHomeThatNoShellHasSeenAreReadAsMeant() {
        ProfilePlaces places = new ProfilePlaces(Map.of("HOME", "/home/a", "UNIBUS_PROFILE", "\"work\""));

        assertThat(places.chosen()).hasToString("/home/a/.config/unibus/work");
        assertThat(places.locate("$HOME/work")).hasToString("/home/a/work");
        assertThat(places.locate("'~/work'")).hasToString("/home/a/work");
        assertThat(places.locate("/srv/$BOT")).hasToString("/srv/$BOT");
    }

    @Test
    void variablesChooseDirectoryAndProfileUnlessTheyAreEmpty() {
        assertThat(new ProfilePlaces(Map.of("XDG_CONFIG_HOME", "/c", "UNIBUS_PROFILE", "work")).chosen())
                .hasToString("/c/unibus/work");
        assertThat(new ProfilePlaces(Map.of("HOME", "/h", "XDG_CONFIG_HOME", "", "UNIBUS_PROFILE", "")).chosen())
                .hasToString("/h/.config/unibus/default");
    }

    @Test
    void stateWithoutAHomeNeedsAChosenPlace(@TempDir Path directory) throws IOException {
        ProfilePlaces places = new ProfilePlaces(Map.of("HOME", "/dev/null", "TMPDIR", directory.toString()));
        ProfilePlaces chosen = new ProfilePlaces(Map.of("HOME", "/dev/null", "XDG_STATE_HOME", directory.toString()));

        assertThatIOException().isThrownBy(() -> ProfilePlaces.prepare(places.state("key")));
        assertThat(ProfilePlaces.prepare(chosen.state("key"))).isEqualTo(directory.resolve("unibus/key"));
    }

    @Test
    void stateIsBesideTheFileIfItCanBeAndStaysWhereItIs(@TempDir Path directory) throws IOException {
        ProfilePlaces places = new ProfilePlaces(Map.of("XDG_STATE_HOME", directory.toString()));
        Path beside = directory.resolve("secrets/bot.state");
        Path elsewhere = directory.resolve("unibus/key");

        assertThat(places.state(beside, "key")).isEqualTo(elsewhere);
        Files.createDirectory(directory.resolve("secrets"));
        assertThat(places.state(beside, "key")).isEqualTo(beside);
        Files.createDirectories(elsewhere);
        assertThat(places.state(beside, "key")).isEqualTo(elsewhere);
        Files.createDirectory(beside);
        assertThat(places.state(beside, "key")).isEqualTo(beside);
    }
}

package io.unibus.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.options.ArgumentConverters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GivenPathTest {
    private static final Map<String, String> HOME = Map.of("HOME", "/home/ann");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"\"/home/ann/store\"", "/home/ann/store # big", "~/store", "'$HOME/store' # big"})
    void pathIsReadAsMeant(String value) throws IOException {
        OptionValues values = dataDir(value);
        assertThat(NodeConfigLoader.load(values).dataDir()).isEqualTo(Path.of("/home/ann/store"));
        assertThat(values.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"store # big", "${NAME}"})
    void storeUnderTheLiteralNameIsKeptWithAWarning(String name) throws IOException {
        Path literal = Files.createDirectory(directory.resolve(name));
        Files.createFile(literal.resolve("unibus.db"));
        Files.createDirectory(directory.resolve("store"));
        OptionValues values = dataDir(literal.toString());
        assertThat(NodeConfigLoader.load(values).dataDir()).isEqualTo(literal);
        assertThat(values.warnings()).singleElement().asString().contains("line 1: data-dir: taken literally");
    }

    @Test
    void folderThatWasEmptiedIntoTheMeantOneIsLeft() throws IOException {
        Path literal = Files.createDirectory(directory.resolve("store # big"));
        Path meant = Files.createDirectory(directory.resolve("store"));
        assertThat(NodeConfigLoader.load(dataDir(literal.toString())).dataDir()).isEqualTo(meant);
    }

    @Test
    void hashInTheNameOfAnExistingParentNeedsQuotes() throws IOException {
        Path store = Files.createDirectory(directory.resolve("disk #2")).resolve("store");
        assertThat(dataDir(store.toString()).problems())
                .singleElement()
                .asString()
                .contains("line 1", "in quotes");
        assertThat(dataDir("\"" + store + "\"").text(NodeOption.DATA_DIR)).contains(store.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"store", "~bob/store", "/srv/${NAME}"})
    void unclearPathIsRefusedUnlessItIsOverridden(String value) throws IOException {
        assertThat(dataDir(value).problems()).singleElement().asString().contains("line 1: data-dir: ");
        Map<NodeOption, String> flags = Map.of(NodeOption.CONFIG, file(value), NodeOption.DATA_DIR, "other");
        assertThat(OptionValues.resolve(flags, HOME).problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"~/store", "\"store\"", "store # 2", "/srv/$NAME"})
    void nodeAndCommandsReadAVariableAlike(String value) {
        String home = System.getenv().getOrDefault("HOME", "");
        OptionValues values = OptionValues.resolve(Map.of(), Map.of("UNIBUS_DATA_DIR", value, "HOME", home));
        assertThat(values.text(NodeOption.DATA_DIR).orElseThrow())
                .isEqualTo(new ArgumentConverters.ToDirectory().convert(value).toString())
                .doesNotContain("~", "\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"out/$Foo", "a$b.seed", "~x", "${NAME}/store"})
    void argumentThatLooksUnexpandedIsTakenLiterally(String value) {
        OptionValues values = OptionValues.resolve(Map.of(NodeOption.DATA_DIR, value), HOME);
        assertThat(values.problems()).isEmpty();
        assertThat(values.text(NodeOption.DATA_DIR)).contains(value);
        assertThat(new ArgumentConverters.ToPath().convert(value)).isEqualTo(Path.of(value));
    }

    @Test
    void commentAfterABareKeyIsNoPath() throws IOException {
        Path file = Files.writeString(directory.resolve("node.properties"), "data-dir # comment\n");
        OptionValues values = OptionValues.resolve(Map.of(NodeOption.CONFIG, file.toString()), HOME);
        assertThat(values.problems()).singleElement().asString().contains("data-dir: it is empty");
    }

    private OptionValues dataDir(String value) throws IOException {
        return OptionValues.resolve(Map.of(NodeOption.CONFIG, file(value)), HOME);
    }

    private String file(String value) throws IOException {
        return Files.writeString(directory.resolve("node.properties"), "data-dir=" + value + "\n")
                .toString();
    }
}

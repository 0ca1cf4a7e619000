package io.unibus.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The sources of the test classes of all modules, by their simple names. */
record TestSources(Map<String, String> byName) {
    private static final Pattern TEST =
            Pattern.compile("\n +@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b");
    private static final Pattern INHERITED = Pattern.compile("\n(public )?(abstract class|interface) ");

    static final TestSources ALL = read();

    private static TestSources read() {
        TestSources sources = new TestSources(new TreeMap<>());
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            for (Path root : modules.map(module -> module.resolve("src/test/java"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(root)) {
                    for (Path file : files.filter(path -> path.toString().endsWith(".java"))
                            .toList()) {
                        sources.add(file.getFileName().toString().replace(".java", ""), Files.readString(file));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sources;
    }

    private void add(String name, String source) {
        if ((name.matches(".*(Test|IT)") || TEST.matcher(source).find())
                && !INHERITED.matcher(source).find()) {
            assertThat(byName.put(name, source) == null)
                    .as("only one test class is named %s", name)
                    .isTrue();
        }
    }

    /** Returns whether {@code Class} or {@code Class#method} exists. */
    boolean has(String entry) {
        String[] names = entry.split("#", 2);
        String source = byName.get(names[0]);
        return source != null && (names.length == 1 || source.contains(" " + names[1] + "("));
    }
}

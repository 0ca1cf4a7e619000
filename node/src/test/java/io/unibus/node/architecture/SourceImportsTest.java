package io.unibus.node.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the imports in the sources. The other rules read class files, which do not show an import for Javadoc. */
final class SourceImportsTest {
    private static final Pattern IMPORT = Pattern.compile("\\nimport (?:static )?(io\\.unibus[a-z0-9.]*)\\.[A-Z]");

    /** The client is left out, since its public types and its internal packages use each other. */
    @ParameterizedTest
    @ValueSource(
            strings = {"protocol", "embedded-nats", "store", "bootstrap", "streams", "gateway", "mcp", "cli", "node"})
    void packagesImportEachOtherInNoCircle(String module) throws IOException {
        Map<String, Set<String>> unvisited = importsByPackage(Path.of("..", module, "src/main/java"));
        assertThat(unvisited).isNotEmpty();
        for (String name : List.copyOf(unvisited.keySet())) {
            visit(name, new ArrayList<>(), unvisited);
        }
    }

    private static void visit(String name, List<String> path, Map<String, Set<String>> unvisited) {
        assertThat(path).as("a chain of imports that leads to %s", name).doesNotContain(name);
        Set<String> imported = unvisited.remove(name);
        if (imported != null) {
            path.add(name);
            imported.forEach(next -> visit(next, path, unvisited));
            path.remove(name);
        }
    }

    private static Map<String, Set<String>> importsByPackage(Path root) throws IOException {
        Map<String, Set<String>> imports = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".java")).toList()) {
                String user = String.valueOf(root.relativize(file).getParent()).replace(File.separatorChar, '.');
                IMPORT.matcher(Files.readString(file))
                        .results()
                        .map(line -> line.group(1))
                        .filter(used -> !used.equals(user))
                        .forEach(imports.computeIfAbsent(user, name -> new TreeSet<>())::add);
            }
        }
        return imports;
    }
}

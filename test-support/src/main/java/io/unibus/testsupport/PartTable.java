package io.unibus.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The table {@code dev/test-parts.txt}, which says where each test runs. The head of that file has its rules. */
public final class PartTable {
    static final String FILE = "dev/test-parts.txt";
    static final String QUICK = "quick";
    static final Set<String> PARTS_OF_CI = Set.of(QUICK, "ci");

    private final Map<String, Set<String>> partsByEntry = new TreeMap<>();
    private final Set<String> parts = new TreeSet<>();

    private PartTable() {}

    /** Reads the table of the tree in which this class was built. Maven's own JVM also does so, from any directory. */
    public static PartTable load() {
        URI built = URI.create(PartTable.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString());
        Path root =
                Path.of(built).resolve("../../..").normalize(); // from the classes or the jar in the module's target
        try {
            return parse(Files.readAllLines(root.resolve(FILE)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static PartTable parse(List<String> lines) {
        PartTable table = new PartTable();
        String part = "";
        for (String line : lines.stream().map(String::strip).toList()) {
            if (line.matches("\\[[a-z-]+]")) {
                part = line.substring(1, line.length() - 1);
                table.parts.add(part);
            } else if (line.matches("\\w+(#\\w+)?") && !part.isEmpty()) {
                table.partsByEntry
                        .computeIfAbsent(line, entry -> new TreeSet<>())
                        .add(part);
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw new IllegalArgumentException(
                        FILE + " has the line \"" + line + "\": write [part], and below it Class or Class#method");
            }
        }
        return table;
    }

    /** Returns whether {@code .ci/run} runs a method of the top-level class with this simple name. */
    public boolean runsInCi(String className, String method) {
        return partsOf(className, method).stream().anyMatch(PARTS_OF_CI::contains);
    }

    Set<String> partsOf(String className, String method) {
        return partsByEntry.getOrDefault(className + "#" + method, partsOf(className));
    }

    /** Returns the parts of those methods of a class that have no entry of their own. */
    Set<String> partsOf(String className) {
        return partsByEntry.getOrDefault(className, className.endsWith("Test") ? Set.of(QUICK) : Set.of());
    }

    Map<String, Set<String>> partsByEntry() {
        return partsByEntry;
    }

    Set<String> parts() {
        return parts;
    }
}

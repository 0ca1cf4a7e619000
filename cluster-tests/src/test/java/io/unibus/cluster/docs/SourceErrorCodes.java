package io.unibus.cluster.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the error codes in the product's Java, Python and TypeScript, by the forms in which that code creates errors. */
final class SourceErrorCodes {
    private static final String LITERAL = "[\"']([a-z][a-z0-9-]*)[\"']";

    /** A call that takes a code first, or after an HTTP status. The code is a literal or a constant. */
    private static final Pattern CREATION = Pattern.compile("\\b(?:(?:Call|Gateway|JobFailure|Problem|Tool)Exception"
            + "|(?:Call|Gateway|InvalidValue|Permanent|Unibus)Error|(?:Http)?Problem(?:\\.of)?|permanent|refuse)"
            + "\\(\\s*(?:(?:\\d{3}|StatusCodes\\.\\w+),\\s*)?(?:" + LITERAL + "|(?:(\\w+)\\.)?([A-Z_]+)),");

    /** The text before the codes in the files that list them, or that pass them on in another way. */
    private static final Map<String, String> OTHER_FORMS = Map.ofEntries(
            Map.entry("CallException.java", "String [A-Z_]+ = "),
            Map.entry("BridgeErrors.java", "String [A-Z_]+ = "),
            Map.entry("RelayErrors.java", "String [A-Z_]+ = "),
            Map.entry("RejectionCode.java", "[A-Z]\\("),
            Map.entry("DenialReason.java", "[A-Z]\\("),
            Map.entry("GatewayException.java", "\\.class, "),
            Map.entry("GatewayCommand.java", "hasIdentity\\(\\) \\? "),
            Map.entry("StdioBridge.java", "envelope\\.id\\(\\),\\s*"),
            Map.entry("schema.ts", "'The input', "),
            Map.entry("JobUndo.java", "String FAILED = "),
            Map.entry("LedgerJob.java", "String REPLACED = "));

    private SourceErrorCodes() {}

    static Set<String> below(Path root) throws IOException {
        List<Path> trees = new ArrayList<>(List.of(root.resolve("sdk/python/src"), root.resolve("sdk/typescript/src")));
        try (Stream<Path> modules = Files.list(root)) {
            modules.filter(module -> !module.endsWith("benchmarks"))
                    .map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .forEach(trees::add);
        }
        Map<String, String> sources = new HashMap<>();
        for (Path tree : trees) {
            try (Stream<Path> files = Files.walk(tree)) {
                for (Path file : files.filter(path -> path.toString().matches(".*\\.(java|py|ts)"))
                        .toList()) {
                    sources.merge(file.getFileName().toString(), Files.readString(file), String::concat);
                }
            }
        }
        return in(sources);
    }

    /** Returns the codes in source texts, which are given by the names of their files. */
    static Set<String> in(Map<String, String> sources) {
        Set<String> codes = new TreeSet<>();
        for (String source : sources.values()) {
            for (MatchResult creation : CREATION.matcher(source).results().toList()) {
                if (creation.group(1) != null) {
                    codes.add(creation.group(1));
                } else {
                    String declaring =
                            creation.group(2) == null ? source : sources.getOrDefault(creation.group(2) + ".java", "");
                    codes.addAll(literalsAfter("\\b" + creation.group(3) + " = ", declaring));
                }
            }
        }
        OTHER_FORMS.forEach((file, form) -> codes.addAll(literalsAfter(form, sources.getOrDefault(file, ""))));
        return codes;
    }

    private static List<String> literalsAfter(String prefix, String source) {
        return Pattern.compile(prefix + LITERAL)
                .matcher(source)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}

package io.unibus.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names that the user docs show to the programs of one language. A member counts if its name stands in code of that
 * language or in inline code, and if its type stands there too or is in the signature of a member that counts. A
 * constructor counts if the docs call it.
 */
public final class ApiManual {
    private static final List<String> PAGES = List.of(
            "README.md",
            "docs/guides",
            "docs/operation",
            "docs/reference",
            "client/examples/README.md",
            "sdk/python/README.md",
            "sdk/typescript/README.md");

    private static final String FENCED = "(?ms)^ *```(?:%s)\\n(.*?)^ *```";
    private static final String WORD = "([\\w$]+)";
    private static final String MODULE = "^([a-z-]+[./])+";
    private static final String IS_CONSTRUCTOR = "new|constructor|__init__";

    /** A name, an assignment, a call or an object, but no command, option, path or error code. */
    private static final Pattern INLINE_CODE = Pattern.compile("[\\w.]+([<=:].*)?|.*[({].*");

    /** The forms of a line, each with the name that it is about. A line of another form belongs to its heading. */
    private static final Pattern SUBJECT = Pattern.compile("(?:has|default) (?:static )?(\\w+).*"
            + "|takes (\\w+): .*"
            + "|(?:is|extends|takes|must pass|returns|async,|can be) .*"
            + "|[^(]*?(\\w+)(?:\\(.*|$)");

    private final Set<String> words;
    private final Set<String> inlineMembers;
    private final Set<String> called;

    private ApiManual(String code, String inline) {
        words = Set.copyOf(find(WORD, code + "\n" + inline));
        inlineMembers = find("\\b([a-z]\\w*)", inline).stream()
                .map(ApiManual::inAnyLanguage)
                .collect(Collectors.toSet());
        called = Set.copyOf(find("(\\w+)(?:<\\w*>)?\\(", code + "\n" + inline));
    }

    /**
     * Reads the pages, and the examples of one language.
     *
     * @param fences a pattern for the language of code blocks
     */
    public static ApiManual read(String fences, String examples, String extension) throws IOException {
        StringBuilder pages = new StringBuilder();
        for (String path : PAGES) {
            pages.append(textBelow(path, ".md"));
        }
        return parse(pages.toString(), fences, textBelow(examples, extension));
    }

    public static ApiManual parse(String pages, String fences, String examples) {
        String inline = find("`([^`]+)`", pages.replaceAll(FENCED.formatted("\\w*"), "")).stream()
                .filter(INLINE_CODE.asMatchPredicate())
                .collect(Collectors.joining("\n"));
        return new ApiManual(examples + String.join("\n", find(FENCED.formatted(fences), pages)), inline);
    }

    /** Returns the part of an API that the docs show. */
    public SortedMap<String, SortedSet<String>> shownOf(SortedMap<String, SortedSet<String>> api) {
        Set<String> types = api.keySet().stream().map(ApiManual::typeOf).collect(Collectors.toSet());
        Set<String> reached = new HashSet<>(types);
        reached.removeIf(type -> !words.containsAll(Arrays.asList(type.split("\\$"))));
        SortedMap<String, SortedSet<String>> shown = new TreeMap<>();
        int before;
        do {
            before = reached.size();
            api.forEach((heading, lines) -> {
                for (String line : reached.contains(typeOf(heading)) ? lines : Set.<String>of()) {
                    if (shows(heading, line) && !extendsOneNotShown(line, types)) {
                        shown.computeIfAbsent(heading, name -> new TreeSet<>()).add(line);
                        reached.addAll(find("\\b([A-Z][\\w$]*)", line));
                    }
                }
            });
        } while (reached.size() > before);
        return shown;
    }

    private boolean shows(String heading, String line) {
        List<String> members = new ArrayList<>(find("(?<!Symbol)\\.(\\w+)", heading.replaceFirst(MODULE, "")));
        members.add(SUBJECT.matcher(line).replaceFirst("$1$2$3"));
        return members.stream().allMatch(member -> showsMember(typeOf(heading), member));
    }

    private boolean showsMember(String type, String member) {
        if (member.matches(IS_CONSTRUCTOR)) {
            return called.contains(type.substring(type.indexOf('$') + 1));
        }
        return member.isEmpty()
                || member.startsWith("__")
                || words.contains(member)
                || inlineMembers.contains(inAnyLanguage(member));
    }

    /** Returns whether a line has a supertype that programs never name. A type lists its inherited members anyway. */
    private boolean extendsOneNotShown(String line, Set<String> types) {
        return find("^extends (?:\\w+\\.)*" + WORD, line).stream()
                .anyMatch(parent -> types.contains(parent) && !words.contains(parent));
    }

    /** Returns the type or function at the top of a heading, without its package. */
    private static String typeOf(String heading) {
        return find(WORD, heading.replaceFirst(MODULE, "")).get(0);
    }

    /** Makes {@code max_age}, {@code maxAge} and {@code maxAgeMs} equal, since a sentence names only one of them. */
    private static String inAnyLanguage(String member) {
        return member.replaceAll("_|Ms$", "").toLowerCase(Locale.ROOT);
    }

    private static String textBelow(String path, String extension) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of("..", path))) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(extension)).toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}

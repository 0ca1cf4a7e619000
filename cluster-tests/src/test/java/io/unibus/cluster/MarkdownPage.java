package io.unibus.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** A Markdown file, with its inline links and the anchors that GitHub gives its headings. */
record MarkdownPage(Path file, String prose) {
    private static final Pattern CODE_BLOCK = Pattern.compile("^ *```.*?^ *```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern HEADING = Pattern.compile("^#{1,6} (.*)$", Pattern.MULTILINE);
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern SCHEME = Pattern.compile("^[a-z]+:");

    static MarkdownPage read(Path file) throws IOException {
        return new MarkdownPage(file, CODE_BLOCK.matcher(Files.readString(file)).replaceAll(""));
    }

    /** Returns the relative links whose file or heading does not exist. */
    List<String> deadLinks() throws IOException {
        List<String> dead = new ArrayList<>();
        for (String link : firstGroups(LINK)) {
            if (!SCHEME.matcher(link).find() && !resolves(link)) {
                dead.add(link);
            }
        }
        return dead;
    }

    private boolean resolves(String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? file : file.resolveSibling(parts[0]);
        return Files.exists(target) && (parts.length == 1 || read(target).hasAnchor(parts[1]));
    }

    private boolean hasAnchor(String anchor) {
        return firstGroups(HEADING).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", ""))
                .anyMatch(heading -> heading.replace(' ', '-').equals(anchor));
    }

    private List<String> firstGroups(Pattern pattern) {
        return pattern.matcher(prose).results().map(match -> match.group(1)).toList();
    }
}

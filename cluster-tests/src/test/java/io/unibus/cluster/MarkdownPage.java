package io.unibus.cluster;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** A Markdown file, with its inline links and the anchors that GitHub gives its headings. */
public record MarkdownPage(Path file, String prose) {
    private static final Pattern CODE_BLOCK = Pattern.compile("^ *```.*?^ *```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern HEADING = Pattern.compile("^#{1,6} (.*)$", Pattern.MULTILINE);
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern SCHEME = Pattern.compile("^[a-z]+:");
    private static final Pattern NOT_SOURCE = Pattern.compile("\\..*|target|dist|node_modules|unibus-data");

    public static MarkdownPage read(Path file) throws IOException {
        return new MarkdownPage(file, CODE_BLOCK.matcher(Files.readString(file)).replaceAll(""));
    }

    public static List<Path> pagesIn(Path directory) throws IOException {
        List<Path> pages = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (name.endsWith(".md")) {
                    pages.add(entry);
                } else if (Files.isDirectory(entry) && !NOT_SOURCE.matcher(name).matches()) {
                    pages.addAll(pagesIn(entry));
                }
            }
        }
        return pages;
    }

    /** Returns the dead links of all pages below a directory, each after the name of its page. */
    public static List<String> deadLinksBelow(Path top) throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path page : pagesIn(top)) {
            read(page).deadLinks().forEach(link -> dead.add(top.relativize(page) + ": " + link));
        }
        return dead;
    }

    /** Returns the relative links whose file or heading does not exist. */
    public List<String> deadLinks() throws IOException {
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

package io.unibus.cluster.docs;

import io.unibus.cluster.Unibus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The commands that the README and the manual tell their readers to type. */
final class Readme {
    private static final Pattern TOUR = Pattern.compile("<!-- tour: begin -->(.*?)<!-- tour: end -->", Pattern.DOTALL);
    private static final Pattern BLOCK = Pattern.compile("^```sh\\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);

    private Readme() {}

    /** Returns the first {@code sh} block of the README that contains a text. */
    static String blockWith(String text) throws IOException {
        return BLOCK.matcher(Files.readString(Unibus.root().resolve("README.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the README has no commands with " + text));
    }

    /** Returns all {@code sh} blocks of the tour in a page, in their order. */
    static String tour(String page) {
        try {
            String text = Files.readString(Unibus.root().resolve(page));
            Matcher tour = TOUR.matcher(text);
            if (!tour.find()) {
                throw new AssertionError(page + " has no tour between its markers");
            }
            StringBuilder script = new StringBuilder();
            Matcher blocks = BLOCK.matcher(tour.group(1));
            while (blocks.find()) {
                script.append(blocks.group(1));
            }
            return script.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A numbered step of a procedure in {@code docs/operation}.
 *
 * @param text all that follows the number, without the marks for bold type and links
 */
record ManualStep(String text, List<Block> blocks) {
    private static final String FENCE = "```";
    private static final Pattern STEP = Pattern.compile("(?m)^\\d+\\. (.*\\n(?:\\n* +.*\\n)*)");
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\\n +# on ([^\\n]*)\\n(.*?) *```");
    private static final Pattern MARKS = Pattern.compile("\\*\\*|\\[|\\]\\([^)]*\\)");

    /** A block of commands, whose first line is {@code # on PLACE}. */
    record Block(String place, String commands) {}

    /** Returns the steps between a heading and the next. Fails if that text has a block that is no {@link Block} of a step. */
    static List<ManualStep> below(String page, String heading) {
        String section = section(page, heading);
        List<ManualStep> steps =
                STEP.matcher(section).results().map(ManualStep::of).toList();
        assertThat(section.lines().filter(line -> line.strip().startsWith(FENCE)))
                .as("the fences in \"%s\", where each block must be in a step and begin with \"# on\"", heading)
                .hasSize(2
                        * steps.stream().mapToInt(step -> step.blocks().size()).sum());
        return steps;
    }

    private static ManualStep of(MatchResult step) {
        List<Block> blocks = BLOCK.matcher(step.group(1))
                .results()
                .map(block -> new Block(block.group(1), block.group(2).stripIndent()))
                .toList();
        return new ManualStep(MARKS.matcher(step.group(1)).replaceAll(""), blocks);
    }

    private static String section(String page, String heading) {
        try {
            Matcher section = Pattern.compile("(?ms)^##+ " + Pattern.quote(heading) + "\\n(.*?)(?=^##|\\z)")
                    .matcher(Files.readString(Unibus.root().resolve("docs/operation/" + page)));
            assertThat(section.find())
                    .as("%s has the heading %s", page, heading)
                    .isTrue();
            return section.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

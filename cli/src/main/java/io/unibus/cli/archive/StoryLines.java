package io.unibus.cli.archive;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.MalformedJsonException;
import io.unibus.gateway.view.JobViews;
import io.unibus.gateway.view.JsonViews;
import io.unibus.gateway.view.StoryViews;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The JSON lines of an archive. The cursor is the last field of each, so that it can be read without parsing a long line. */
final class StoryLines {
    /** The length of a line's end within which its cursor lies. */
    static final int END_BYTES = 512;

    /** The length of the longest line that is parsed: twice the limit of its values. */
    static final int MAX_PARSED_BYTES = 32 << 20;

    /** The cursor follows the story or a time, which tells it from a header of that name at the end of an interrupted write. */
    private static final Pattern END = Pattern.compile("(?:]|Z\"),\"cursor\":\"([^\"\\\\]+)\"}\\z");

    private static final List<String> BEGINNINGS = List.of("{\"id\":\"", "{\"gap\":\"");

    private StoryLines() {}

    /** Writes event by event, since a long story in JSON could fill the heap. */
    static void write(JobStory story, String cursor, Consumer<String> out) {
        String head = textOf(JobViews.job(story.job()).with("story_missing", story.missing()));
        out.accept(head.substring(0, head.length() - 1) + ",\"story\":[");
        for (int i = 0; i < story.events().size(); i++) {
            out.accept(
                    (i == 0 ? "" : ",") + textOf(StoryViews.event(story.events().get(i))));
        }
        out.accept("],\"cursor\":" + Json.of(cursor) + "}\n");
    }

    static String of(StoryFeed.Gap gap, String cursor) {
        return textOf(Json.object()
                        .with("gap", JsonViews.word(gap.reason()))
                        .with("since", gap.since().toString())
                        .with("until", gap.until().toString())
                        .with("cursor", cursor))
                + "\n";
    }

    static Optional<String> cursorIn(String endOfLine) {
        return Optional.of(END.matcher(endOfLine)).filter(Matcher::find).map(found -> found.group(1));
    }

    /** Returns the cursor of a whole line in any spelling of JSON, unless it is no line of an archive. */
    static Optional<String> parseCursor(byte[] line) {
        try {
            return Json.parse(line) instanceof JsonMap fields
                            && (fields.get("id").isPresent()
                                    || fields.get("gap").isPresent())
                    ? fields.text("cursor").filter(cursor -> !cursor.isEmpty())
                    : Optional.empty();
        } catch (MalformedJsonException e) {
            return Optional.empty();
        }
    }

    /** Returns whether a line could begin with a text. */
    static boolean mayBeginWith(String text) {
        return BEGINNINGS.stream().anyMatch(beginning -> beginning.startsWith(text) || text.startsWith(beginning));
    }

    private static String textOf(Json value) {
        return PrintableText.ofJson(value.toBytes());
    }
}

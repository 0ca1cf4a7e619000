package io.unibus.node.overview;

import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Selects a page of the entries of a list that contain a text, in any case.
 *
 * @param text empty for all entries
 * @param offset the number of matching entries before the page
 */
public record Search(String text, int offset, int limit) {
    private static final int MAX_CHARACTERS = 200;

    /** @throws MalformedException when the text is too long */
    public Search {
        if (text.length() > MAX_CHARACTERS) {
            throw new MalformedException("q", "q is a text to search for, of at most 200 characters");
        }
        text = text.strip().toLowerCase(Locale.ROOT);
    }

    /** An entry of a list, with the text in which it is searched. */
    record Entry<T>(T value, String text) {
        static <T> Entry<T> of(T value, Object... fields) {
            String text = Arrays.stream(fields).map(Object::toString).collect(Collectors.joining("\n"));
            return new Entry<>(value, text.toLowerCase(Locale.ROOT));
        }
    }

    /** A page, with the sizes of the whole list and of its matching part. */
    record Page<T>(int total, int matching, int offset, List<T> values) {
        void writeCounts(JsonWriter json) {
            json.field("total", total);
            json.field("matching", matching);
            json.field("offset", offset);
        }
    }

    <T> Page<T> in(List<Entry<T>> all) {
        List<Entry<T>> matching = text.isEmpty()
                ? all
                : all.stream().filter(entry -> entry.text().contains(text)).toList();
        List<T> page =
                matching.stream().skip(offset).limit(limit).map(Entry::value).toList();
        return new Page<>(all.size(), matching.size(), offset, page);
    }
}

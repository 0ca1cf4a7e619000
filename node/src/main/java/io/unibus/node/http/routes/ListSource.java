package io.unibus.node.http.routes;

import io.unibus.protocol.JsonWriter;
import io.unibus.store.Outcome;
import io.unibus.store.PageRequest;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A list that a route answers with: how its entries are read and written.
 *
 * @param <K> the key by which the list is ordered
 * @param <T> the entries
 * @param path the path of the list
 * @param parseKey parses the text of a key
 * @param key returns the key of an entry
 * @param batch the number of entries that are read in one step when the whole list is requested
 * @param mostOnPage the number of entries at which a page ends, whatever limit was requested
 * @param read reads entries, if the caller may see them
 */
record ListSource<K extends Comparable<K>, T>(
        String path,
        Function<String, K> parseKey,
        Function<T, K> key,
        BiConsumer<T, JsonWriter> fields,
        int batch,
        int mostOnPage,
        Function<PageRequest<K>, Outcome<List<T>>> read) {
    /** Creates a list whose entries are so small that every page fits into an answer. */
    ListSource(
            String path,
            Function<String, K> parseKey,
            Function<T, K> key,
            BiConsumer<T, JsonWriter> fields,
            int batch,
            Function<PageRequest<K>, Outcome<List<T>>> read) {
        this(path, parseKey, key, fields, batch, ListAnswers.MAX_ENTRIES, read);
    }
}

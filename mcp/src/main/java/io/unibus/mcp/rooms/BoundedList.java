package io.unibus.mcp.rooms;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.util.ArrayList;
import java.util.List;

/** The entries of a result, as many as fit. Not thread-safe. */
final class BoundedList {
    /** The most characters of all entries: some 10,000 tokens of English. The largest message fits. */
    static final int MAX_SIZE = UntrustedText.MAX_SIZE + 2000;

    private final List<Json> entries = new ArrayList<>();
    private int size;

    /** Adds an entry, and returns true, if it fits. */
    boolean add(Json entry) {
        int added = UntrustedText.render(entry).length() + 1;
        if (size + added > MAX_SIZE) {
            return false;
        }
        size += added;
        return entries.add(entry);
    }

    int count() {
        return entries.size();
    }

    Json toJson() {
        return Json.array(entries);
    }

    /** Returns a result with the field {@code notices}, if there are any. */
    static JsonMap withNotices(JsonMap result, List<String> notices) {
        return notices.isEmpty()
                ? result
                : result.with(
                        "notices", Json.array(notices.stream().map(Json::of).toList()));
    }
}

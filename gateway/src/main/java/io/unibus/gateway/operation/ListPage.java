package io.unibus.gateway.operation;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Cuts a list that may not fit into a line. */
final class ListPage {
    static final int BYTES = 2 << 20;

    private ListPage() {}

    /** Returns the views of the first elements, up to the one that fills a page. */
    static <T> List<Json> of(List<T> elements, Function<T, JsonMap> view) {
        List<Json> page = new ArrayList<>();
        long bytes = 0;
        while (page.size() < elements.size() && bytes < BYTES) {
            JsonMap next = view.apply(elements.get(page.size()));
            bytes += next.toBytes().length;
            page.add(next);
        }
        return page;
    }
}

package io.unibus.gateway.chat;

import io.unibus.client.internal.inspect.JobScope;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.operation.SearchPager;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import java.util.List;

/**
 * Reads the filters of the page: those of {@code jobs.search}, and {@code id_or_key}, {@code group}, {@code failure}, {@code trouble} and
 * {@code folds_children}.
 */
final class PageScope {
    private PageScope() {}

    static JobScope read(JsonMap params) {
        return new JobScope(
                SearchPager.queryOf(params),
                params.text("id_or_key"),
                params.text("group"),
                params.text("failure"),
                params.text("trouble").map(word -> constant(List.of(JobScope.Trouble.values()), "trouble", word)),
                !params.bool("folds_children").orElse(false));
    }

    static <T extends Enum<T>> T constant(List<T> constants, String field, String word) {
        return constants.stream()
                .filter(constant -> JsonViews.word(constant).equals(word))
                .findFirst()
                .orElseThrow(() -> GatewayException.invalidParams("the field " + field + " cannot be " + word));
    }
}

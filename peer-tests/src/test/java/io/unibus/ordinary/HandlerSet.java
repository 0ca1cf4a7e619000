package io.unibus.ordinary;

import java.util.List;

/**
 * Handlers that exist in each language, with what they must give.
 *
 * @param module the name of their file in Python and TypeScript
 */
record HandlerSet(Class<?> javaClass, String module, List<Expectation> lines) {
    static final HandlerSet ORDINARY = new HandlerSet(JavaHandlers.class, "handlers", Expectations.ALL);
    static final HandlerSet NATURAL = new HandlerSet(JavaNaturalHandlers.class, "natural", NaturalExpectations.ALL);

    List<Expectation> linesOf(Language language) {
        return lines.stream().filter(line -> line.existsIn(language)).toList();
    }
}

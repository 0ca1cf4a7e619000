package io.unibus.ordinary;

import io.unibus.testing.TestBus;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests that handlers which catch errors or change their paths give what {@link NaturalExpectations} says. */
final class NaturalHandlersIT {
    @RegisterExtension
    final TestBus bus = new TestBus();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void handlersDifferOnlyAsListed() throws Exception {
        try (Judge judge = new Judge(bus, directory, HandlerSet.NATURAL, Setup.values())) {
            judge.assertAsExpected(Judge.selectedLanguages(), Judge::isSelected);
        }
    }

    @Test
    void sagasAndFallbacksHaveNoWrongEffect() throws Exception {
        Set<String> chosen = Set.of("saga", "sagaWithTries", "fallbackThenFailingStep", "ownClass");
        try (Judge judge = new Judge(bus, directory, HandlerSet.NATURAL, Setup.NOW)) {
            judge.assertAsExpected(Judge.selectedLanguages(), line -> chosen.contains(line.handler));
        }
    }
}

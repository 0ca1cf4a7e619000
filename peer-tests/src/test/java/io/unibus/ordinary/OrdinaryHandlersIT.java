package io.unibus.ordinary;

import io.unibus.testing.TestBus;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that ordinary handlers give what {@link Expectations} says: with the last release, with this tree, and with both in turn.
 * It runs one language at a time, since a busy machine would fire the timers of these handlers.
 */
final class OrdinaryHandlersIT {
    @RegisterExtension
    final TestBus bus = new TestBus();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @ParameterizedTest
    @MethodSource("io.unibus.ordinary.Judge#selectedLanguages")
    void handlersDifferOnlyAsListed(Language language) throws Exception {
        try (Judge judge = new Judge(bus, directory, HandlerSet.ORDINARY, Setup.values())) {
            judge.assertAsExpected(List.of(language), Judge::isSelected);
        }
    }
}

package io.unibus.streams.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.streams.history.stream.EndGuard;
import io.unibus.streams.history.stream.KnownDamage;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class EndGuardTest {
    private final AtomicLong nanos = new AtomicLong();
    private final EndGuard guard = new EndGuard(nanos::get);
    private final ToldDamage told = new ToldDamage();
    private final KnownDamage shard = new KnownDamage(told, "SHARED_1");

    @Test
    void earlierEndCountsAfterItsDoubtHoweverLateTheNextReaderComes() {
        assertThatThrownBy(() -> guard.check(shard, 7, 3)).hasMessageContaining("has gone back");
        assertThat(told.suspected).containsExactly("SHARED_1");

        nanos.addAndGet(Duration.ofHours(1).toNanos());

        assertThatCode(() -> guard.check(shard, 7, 3)).doesNotThrowAnyException();
    }

    @Test
    void pastDoubtAboutOneRoomHidesNoCutOfAnother() {
        assertThatThrownBy(() -> guard.check(shard, 7, 0)).hasMessageContaining("has gone back");

        nanos.addAndGet(Duration.ofSeconds(10).toNanos());

        assertThatThrownBy(() -> guard.check(shard, 9, 4)).hasMessageContaining("has gone back");
    }
}

package io.unibus.client.internal.bus;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LinkWatchTest implements LinkWatch.Line {
    private static final Duration FOR_EVER = Duration.ofMinutes(10);

    private Duration now = Duration.ZERO;
    private final LinkWatch watch = new LinkWatch(this, () -> now.toNanos());
    private long written;
    private long reads;
    private long pings = 1;
    private long pongs;
    private long slowDownloads;
    private Duration frozenAt = FOR_EVER;

    @Override
    public LinkWatch.Traffic traffic() {
        return new LinkWatch.Traffic(written, reads, pings, pongs, slowDownloads);
    }

    @Override
    public boolean isServerAlive(Duration limit) {
        boolean isAlive = now.compareTo(frozenAt) < 0;
        now = isAlive ? now : now.plus(limit);
        return isAlive;
    }

    private Duration lifetime(Runnable inEachInterval) {
        do {
            now = now.plus(LinkWatch.INTERVAL);
            inEachInterval.run();
        } while (watch.check() && now.compareTo(FOR_EVER) < 0);
        return now;
    }

    @Test
    void unansweredPingEndsTheLinkWithinFourSeconds() {
        assertThat(lifetime(() -> {})).hasSeconds(4);
    }

    @Test
    void silenceWithoutAnOpenPingIsNoFailure() {
        pongs = pings;
        assertThat(lifetime(() -> {})).isEqualTo(FOR_EVER);
    }

    @Test
    void downloadKeepsTheLink() {
        assertThat(lifetime(() -> reads++)).isEqualTo(FOR_EVER);
    }

    @Test
    void competingDownloadExplainsALimitedSilence() {
        assertThat(lifetime(() -> slowDownloads++)).isBetween(Duration.ofSeconds(75), Duration.ofSeconds(80));
    }

    @Test
    void uploadToALivingServerGetsTheTimeOfTheSlowestNetwork() {
        written = 850_000;
        assertThat(lifetime(() -> {})).isBetween(Duration.ofSeconds(53), Duration.ofSeconds(57));
    }

    @Test
    void serverThatFreezesDuringAnUploadIsNoticedWithinFourSeconds() {
        written = 850_000;
        frozenAt = Duration.ofSeconds(10);
        assertThat(lifetime(() -> {})).isBetween(frozenAt, frozenAt.plusSeconds(4));
    }

    @Test
    void confirmedUploadExplainsNoSilence() {
        written = 850_000;
        for (int i = 0; i < 2; i++) {
            pongs = pings;
            assertThat(watch.check()).isTrue();
            pings++;
        }
        assertThat(lifetime(() -> {})).hasSeconds(4);
    }
}

package io.unibus.streams.jetstream;

import io.nats.client.api.ClusterInfo;
import io.nats.client.api.Replica;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.api.StreamState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The facts from the list of streams that decide on the expiry of one stream's messages.
 *
 * @param first the oldest sequence
 * @param oldest the time of that message; empty if the stream has none
 * @param serverTime the time of the answer, by the clock that dates new messages
 * @param hasLimit whether the servers delete its messages by their age
 * @param deniesPurge true for the streams that 0.7.0 and earlier releases have created; no update can change that
 * @param replicas the configured number
 * @param areAllPresent whether all replicas follow the leader now
 */
public record StreamAges(
        long first,
        Optional<Instant> oldest,
        Instant serverTime,
        boolean hasLimit,
        boolean deniesPurge,
        int replicas,
        boolean areAllPresent) {
    /** A follower answers its leader once a second. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(2);

    static StreamAges of(StreamInfo stream) {
        StreamConfiguration configuration = stream.getConfiguration();
        StreamState state = stream.getStreamState();
        List<Replica> followers = Optional.ofNullable(stream.getClusterInfo())
                .map(ClusterInfo::getReplicas)
                .orElse(List.of());
        return new StreamAges(
                state.getFirstSequence(),
                Optional.ofNullable(state.getFirstTime())
                        .filter(time -> state.getMsgCount() > 0)
                        .map(Instant::from),
                Optional.ofNullable(stream.getTimestamp()).map(Instant::from).orElse(Instant.EPOCH),
                !configuration.getMaxAge().isZero(),
                configuration.getDenyPurge(),
                configuration.getReplicas(),
                followers.stream().filter(StreamAges::isPresent).count() >= configuration.getReplicas() - 1);
    }

    private static boolean isPresent(Replica follower) {
        return follower.isCurrent()
                && !follower.isOffline()
                && follower.getActive().compareTo(MAX_SILENCE) < 0;
    }
}

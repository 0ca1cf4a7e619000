package io.unibus.client.internal.call;

import io.unibus.client.internal.presence.KnownInstance;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.DirectCipher;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.InstanceAddress;
import io.unibus.protocol.frame.InstanceId;
import io.unibus.protocol.frame.InstanceKey;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An instance of this client: its key, and its channels to other instances. Guarded by the {@code CallLock}. */
final class LocalInstance implements AutoCloseable {
    private static final int SECRET_BYTES = 12;

    final InstanceKey key;
    final String inbox;

    private final PresenceClock clock;
    private final CallChannel.Owner owner;
    private final SecureRandom random;
    private final Map<InstanceId, CallChannel> channels = new LinkedHashMap<>();
    private final Map<Endpoint, Integer> channelCounts = new HashMap<>();
    private long calls;

    /** @param key closed with this instance */
    LocalInstance(InstanceKey key, PresenceClock clock, CallChannel.Owner owner, SecureRandom random) {
        this.key = key;
        this.inbox = key.address().inbox();
        this.clock = clock;
        this.owner = owner;
        this.random = random;
    }

    InstanceAddress address() {
        return key.address();
    }

    Optional<CallChannel> channel(InstanceId other) {
        return Optional.ofNullable(channels.get(other));
    }

    /** Returns a copy of the list of channels. */
    List<CallChannel> channels() {
        return List.copyOf(channels.values());
    }

    int channelsOf(Endpoint endpoint) {
        return channelCounts.getOrDefault(endpoint, 0);
    }

    /**
     * Returns the channel to an instance, which is made if there is none.
     *
     * @throws FrameRefusedException when that instance's key has low order
     */
    CallChannel connect(KnownInstance other) throws FrameRefusedException {
        CallChannel channel = channels.get(other.address().id());
        if (channel == null) {
            DirectCipher cipher = key.agreeWith(other.address(), random);
            byte[] secret = new byte[SECRET_BYTES];
            random.nextBytes(secret);
            channel = new CallChannel(
                    clock, owner, address(), other, cipher, HexFormat.of().formatHex(secret), calls);
            channels.put(other.address().id(), channel);
            channel.rank = channelCounts.merge(other.address().endpoint(), 1, Integer::sum);
        }
        return channel;
    }

    /** Opens a call to a worker. */
    void open(CallerSide call, KnownInstance worker) throws FrameRefusedException {
        connect(worker).open(call, worker);
        calls++;
    }

    void tick(long now) {
        for (CallChannel channel : channels()) {
            if (channel.tick(now)) {
                InstanceAddress other = channel.other.address();
                channels.remove(other.id());
                channelCounts.computeIfPresent(other.endpoint(), (same, n) -> n == 1 ? null : n - 1);
                channel.cipher.close();
            }
        }
    }

    boolean hasCalls() {
        return channels.values().stream().anyMatch(CallChannel::hasCalls);
    }

    /** Wipes its keys. */
    @Override
    public void close() {
        channels.values().forEach(channel -> channel.cipher.close());
        channels.clear();
        key.close();
    }
}

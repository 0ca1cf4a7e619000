package io.unibus.testing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SharedValue;
import io.unibus.client.job.ValueWatch;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The values of a queue in memory, all written by a member named {@code alice}. They never fill up. Thread-safe. */
public final class FakeValues implements RoomValues {
    private final Endpoint writer = Identity.generate(new SecureRandom()).endpoint();
    private final Object lock = new Object();

    @GuardedBy("lock")
    private final Map<String, SharedValue> values = new TreeMap<>();

    /** The open watches, each with the names that it has yet to report. */
    @GuardedBy("lock")
    private final Map<Watch, Set<String>> unread = new HashMap<>();

    @GuardedBy("lock")
    private long lastVersion;

    /** Creates an empty set of values. */
    public FakeValues() {}

    @Override
    public Optional<SharedValue> get(String name) {
        synchronized (lock) {
            return Optional.ofNullable(values.get(FakeLimits.requireName("value", name)));
        }
    }

    @Override
    public long put(String name, MessageType type, byte[] bytes, OptionalLong ifVersion) {
        JobContent content = JobContent.of(type, FakeLimits.copyOfSmall("a value", bytes));
        synchronized (lock) {
            requireVersion(name, ifVersion);
            values.put(
                    name, new SharedValue(name, ++lastVersion, writer, Optional.of(MemberName.of("alice")), content));
            announce(name);
            return lastVersion;
        }
    }

    @Override
    public boolean delete(String name, OptionalLong ifVersion) {
        synchronized (lock) {
            requireVersion(name, ifVersion);
            boolean existed = values.remove(name) != null;
            if (existed) {
                announce(name);
            }
            return existed;
        }
    }

    private void requireVersion(String name, OptionalLong expected) {
        long version = get(name).map(SharedValue::version).orElse(ABSENT);
        if (expected.orElse(version) != version) {
            throw new ProblemException(
                    409, "value-changed", "The value has the version " + version + ". Read it again.");
        }
    }

    @GuardedBy("lock")
    private void announce(String name) {
        unread.forEach((watch, names) -> {
            if (name.startsWith(watch.prefix)) {
                names.add(name);
            }
        });
        lock.notifyAll();
    }

    @Override
    public List<ValueInfo> list(String prefix) {
        synchronized (lock) {
            return values.values().stream()
                    .filter(value -> value.name().startsWith(prefix))
                    .map(value -> new ValueInfo(value.name(), value.version(), value.writer(), value.writerName()))
                    .toList();
        }
    }

    @Override
    public ValueWatch watch(String prefix) {
        Watch watch = new Watch(prefix);
        synchronized (lock) {
            unread.put(
                    watch,
                    new LinkedHashSet<>(
                            list(prefix).stream().map(ValueInfo::name).toList()));
        }
        return watch;
    }

    private Optional<ValueWatch.ValueChange> awaitChange(Watch watch, long nanos) throws InterruptedException {
        long start = System.nanoTime();
        synchronized (lock) {
            for (Set<String> names = unread.get(watch); names != null; names = unread.get(watch)) {
                if (!names.isEmpty()) {
                    String name = names.iterator().next();
                    names.remove(name);
                    return Optional.of(new ValueWatch.ValueChange(name, get(name)));
                }
                long left = nanos - (System.nanoTime() - start);
                if (left <= 0) {
                    throw new CallException(CallException.DEADLINE, "no value has changed in time");
                }
                TimeUnit.NANOSECONDS.timedWait(lock, left);
            }
            return Optional.empty();
        }
    }

    private void end(Watch watch) {
        synchronized (lock) {
            unread.remove(watch);
            lock.notifyAll();
        }
    }

    private final class Watch implements ValueWatch {
        private final String prefix;

        Watch(String prefix) {
            this.prefix = prefix;
        }

        @Override
        public Optional<ValueChange> next(Duration limit) {
            try {
                return awaitChange(this, TimeUnit.NANOSECONDS.convert(limit));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CallException(CallException.CANCELLED, "the wait for a value was interrupted");
            }
        }

        @Override
        public void close() {
            end(this);
        }
    }
}

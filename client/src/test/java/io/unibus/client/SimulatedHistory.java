package io.unibus.client;

import io.unibus.client.internal.http.StoredFrame;
import io.unibus.protocol.frame.FrameHeader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** The stream of a room with history. Remembers every frame that it ever had, with the verdict of {@link VerdictModel}. */
public final class SimulatedHistory {
    private static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(2);

    /**
     * A frame that was stored.
     *
     * @param header empty in a room without encryption
     * @param isAccepted whether a reader of all earlier frames accepts it
     */
    public record Entry(StoredFrame frame, Optional<FrameHeader> header, boolean isAccepted) {
        long position() {
            return frame.position();
        }

        /** Returns the part that the ids of its messages share. */
        String frameId() {
            return header.map(known -> known.session() + "-" + known.number()).orElse(frame.messageId());
        }

        @Override
        public String toString() {
            return "frame " + position()
                    + header.map(known -> " of epoch " + known.epoch()).orElse("");
        }
    }

    private final SimulatedTime time;

    /** The frames from position 1 on, also those that have expired. */
    private final List<Entry> entries = new ArrayList<>();

    private final List<Entry> everStored = new ArrayList<>();
    private final Set<Entry> everExpired = new HashSet<>();
    private final SortedSet<Long> withheld = new TreeSet<>();
    private final SortedSet<Long> damaged = new TreeSet<>();
    private LongSupplier capacity = () -> Long.MAX_VALUE;
    private int expired;
    private int copiedEntries;
    private int copiedExpired;
    private long imported;

    SimulatedHistory(SimulatedTime time) {
        this.time = time;
    }

    /** Discards new frames beyond a size, as the log of a queue does. */
    void limitTo(LongSupplier bytes) {
        capacity = bytes;
    }

    long bytes() {
        return kept().stream().mapToLong(entry -> entry.frame().bytes().length).sum();
    }

    /** Stores a frame, unless one with its id was stored lately or there is no space. */
    Optional<StoredFrame> store(String id, Optional<FrameHeader> header, byte[] bytes) {
        if (bytes() + bytes.length > capacity.getAsLong()) {
            time.note("the full log discards a frame");
            return Optional.empty();
        }
        Instant now = Instant.ofEpochMilli(time.instant().toEpochMilli());
        if (entries.stream()
                .map(Entry::frame)
                .anyMatch(old -> old.messageId().equals(id)
                        && old.storedAt().plus(DUPLICATE_WINDOW).isAfter(now))) {
            return Optional.empty();
        }
        List<FrameHeader> accepted = entries.stream()
                .filter(Entry::isAccepted)
                .flatMap(old -> old.header().stream())
                .toList();
        boolean isAccepted =
                header.map(known -> VerdictModel.accepts(accepted, known)).orElse(true);
        Entry entry = new Entry(new StoredFrame(entries.size() + 1, now, id, bytes), header, isAccepted);
        entries.add(entry);
        everStored.add(entry);
        time.note("the history stores " + entry + (isAccepted ? "" : ", which readers must refuse"));
        return Optional.of(entry.frame());
    }

    /** Lets all frames expire but this number of the newest. */
    public void trimTo(int kept) {
        expired = Math.max(expired, entries.size() - kept);
        everExpired.addAll(entries.subList(0, expired));
        time.note("the history has expired up to " + expired);
    }

    /** Returns the positions that pages leave out, as for a member who was invited after them. A test may add to them. */
    public SortedSet<Long> withheld() {
        return withheld;
    }

    /** Returns the positions that a bad disk has lost, to which a test may add. */
    public SortedSet<Long> damaged() {
        return damaged;
    }

    public void copy() {
        copiedEntries = entries.size();
        copiedExpired = expired;
    }

    /** Goes back to the last {@link #copy}. */
    void restore() {
        entries.subList(copiedEntries, entries.size()).clear();
        expired = copiedExpired;
        time.note("the history goes back to " + copiedEntries);
    }

    /** Notes that an import has brought the present frames. */
    void noteImport() {
        imported = last();
    }

    long imported() {
        return imported;
    }

    public long first() {
        return expired + 1L;
    }

    public long last() {
        return entries.size();
    }

    /** Returns the frames that can be read. */
    public List<Entry> kept() {
        return entries.subList(expired, entries.size());
    }

    /** Returns the frames that no restore has discarded, also those that have expired. */
    public List<Entry> entries() {
        return entries;
    }

    List<Entry> everStored() {
        return everStored;
    }

    Set<Entry> everExpired() {
        return everExpired;
    }
}

package io.unibus.protocol.internal.file;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The request for the space of a new file.
 *
 * @param size the bytes of all chunks together
 * @param chunks their number; all but two are full
 * @param keep how long the complete file stays; empty for a file that a queue holds
 */
public record FileReservation(long size, int chunks, Optional<Duration> keep) {
    /** The plaintext in a full chunk. */
    public static final int PLAIN_BYTES = 256 << 10;

    /** The largest chunk: plaintext and a tag. */
    public static final int CHUNK_BYTES = PLAIN_BYTES + 16;

    public static final long MAX_BYTES = 65L << 30;
    public static final Duration LONGEST_KEEP = Duration.ofDays(3650);
    public static final String CHUNK_TYPE = "application/octet-stream";

    /** The words by which a refusal for lack of space tells a client that waiting is in vain. Released clients look for them, so they must not change. */
    public static final String NEVER_FITS = "the file alone exceeds this limit";

    private static final Pattern TAKEN = Pattern.compile("of which (\\d{1,18}) are taken");
    private static final Pattern NUMBERS =
            Pattern.compile("is (\\d{1,18}) bytes, of which (\\d{1,18}) are taken, and this file needs (\\d{1,18})");

    /** @throws MalformedException when a value is out of range */
    public FileReservation {
        if (size < 0 || size > MAX_BYTES) {
            throw new MalformedException("file", "a stored file has at most " + (MAX_BYTES >> 30) + " GiB");
        }
        if ((long) chunks * CHUNK_BYTES < size || chunks > size / PLAIN_BYTES + 2) {
            throw new MalformedException("file", "the number of chunks does not fit the size");
        }
        if (keep.filter(time -> time.compareTo(Duration.ofSeconds(1)) < 0 || time.compareTo(LONGEST_KEEP) > 0)
                .isPresent()) {
            throw new MalformedException("file", "a file is kept for 1 second to " + LONGEST_KEEP.toDays() + " days");
        }
        keep = keep.map(time -> time.truncatedTo(ChronoUnit.MILLIS));
    }

    public boolean isHeld() {
        return keep.isEmpty();
    }

    public void writeFields(JsonWriter json) {
        json.field("size", size);
        json.field("chunks", chunks);
        json.field("held", isHeld());
        keep.ifPresent(time -> json.field("keep_ms", time.toMillis()));
    }

    /** Reads its fields, and leaves any others to the caller. */
    public static FileReservation fromJson(JsonObject json) {
        Optional<Duration> keep = json.number("keep_ms").map(Duration::ofMillis);
        if (json.bool("held").orElse(false) == keep.isPresent()) {
            throw new MalformedException("file", "a file either has keep_ms or is held");
        }
        return new FileReservation(json.requiredLong("size"), ChunkRange.index(json, "chunks"), keep);
    }

    /** Returns whether the detail of a node's refusal says that no free space would let the file in. */
    public static boolean isRefusedForGood(String detail) {
        return detail.contains(NEVER_FITS);
    }

    /** Returns the bytes by which a file would exceed a limit, or else a new job's share of it, as a node's refusal states them. */
    public static OptionalLong lackingBytesIn(String detail) {
        Matcher numbers = NUMBERS.matcher(detail);
        if (!numbers.find()) {
            return OptionalLong.empty();
        }
        long limit = Long.parseLong(numbers.group(1));
        long needed = Long.parseLong(numbers.group(2)) + Long.parseLong(numbers.group(3));
        return OptionalLong.of(needed - (needed > limit ? limit : limit / 4 * 3));
    }

    /** Returns the bytes that other files take of a limit, as the detail of a node's refusal states them. */
    public static OptionalLong takenBytesIn(String detail) {
        Matcher taken = TAKEN.matcher(detail);
        return taken.find() ? OptionalLong.of(Long.parseLong(taken.group(1))) : OptionalLong.empty();
    }
}

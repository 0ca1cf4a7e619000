package io.unibus.streams.file;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.store.Rejection;
import io.unibus.store.RejectionCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One limit for the size of files.
 *
 * @param counted the files that count against it, including the new one
 */
record FileQuota(RejectionCode code, String name, long bytes, List<FileRecord> counted) {
    private static final int NAMED_ROOMS = 3;

    /**
     * Returns why a file is refused. New jobs leave a quarter free, since their files go only after their results have found space.
     *
     * @param visible the files whose rooms the sender may learn
     */
    Optional<Rejection> findExcess(FileRecord file, boolean isNewJob, List<FileRecord> visible) {
        long needed = counted.stream().mapToLong(FileRecord::bytes).sum();
        boolean leavesQuarter = isNewJob
                && counted.stream()
                                .filter(other -> other.reservation().isHeld())
                                .count()
                        > 1;
        if (needed <= (leavesQuarter ? bytes / 4 * 3 : bytes)) {
            return Optional.empty();
        }
        String numbers = "The node's " + name + " is " + bytes + " bytes, of which " + (needed - file.bytes())
                + " are taken, and this file needs " + file.bytes()
                + (needed <= bytes ? ", but the last quarter is kept for the results of jobs" : "");
        String advice = file.bytes() > bytes
                ? FileReservation.NEVER_FITS + ", so ask the operator for more space."
                : "delete files, or ask the operator for more space." + largestRooms(file, visible);
        return Optional.of(new Rejection.OfFile(code, numbers + ": " + advice));
    }

    private static String largestRooms(FileRecord file, List<FileRecord> visible) {
        Map<RoomId, Long> sizes = visible.stream()
                .filter(other -> !other.equals(file))
                .collect(Collectors.groupingBy(other -> other.key().room(), Collectors.summingLong(FileRecord::bytes)));
        return sizes.isEmpty()
                ? ""
                : sizes.entrySet().stream()
                        .sorted(Map.Entry.<RoomId, Long>comparingByValue().reversed())
                        .limit(NAMED_ROOMS)
                        .map(room -> room.getKey() + " (" + room.getValue() + " bytes)")
                        .collect(Collectors.joining(", ", " See `unibus file list ROOM --all` for ", "."));
    }
}

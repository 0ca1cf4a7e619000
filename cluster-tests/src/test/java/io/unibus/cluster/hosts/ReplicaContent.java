package io.unibus.cluster.hosts;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The records of a bucket as one server holds them, by their keys. */
record ReplicaContent(SortedMap<String, LatestEntry> records) {
    private static final int SHOWN = 10;
    private static final int SHOWN_DIGITS = 16;

    /**
     * The latest entry of a key.
     *
     * @param operation the name of the operation when the entry is a removal; else empty
     * @param sha256 the digest of the value, in hexadecimal
     */
    record LatestEntry(long revision, String operation, String sha256) {
        static LatestEntry of(long revision, String operation, byte[] value) {
            return new LatestEntry(revision, operation, hex(newDigest().digest(value)));
        }
    }

    ReplicaContent {
        records = Collections.unmodifiableSortedMap(new TreeMap<>(records));
    }

    /** Returns a digest of every key with its value and its revision, in hexadecimal. */
    String digest() {
        MessageDigest digest = newDigest();
        records.forEach((key, held) -> digest.update((key + ' ' + held + '\n').getBytes(StandardCharsets.UTF_8)));
        return hex(digest.digest());
    }

    /** Returns some of the records that the other one does not have, or has otherwise. */
    List<String> missingIn(ReplicaContent other) {
        return records.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(other.records.get(entry.getKey())))
                .limit(SHOWN)
                .map(entry -> entry + ", there: " + other.records.get(entry.getKey()))
                .toList();
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    @Override
    public String toString() {
        return records.size() + " records, sha256 " + digest().substring(0, SHOWN_DIGITS) + "...";
    }
}

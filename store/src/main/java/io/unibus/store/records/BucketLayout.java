package io.unibus.store.records;

import io.nats.client.api.StreamConfiguration;
import io.unibus.store.errors.StoreUnusableException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The version of the keys and values in a bucket, which the metadata of its stream names. A stream without that entry has
 * layout 2 if it takes atomic batches, as those of unibus 0.1 do, and otherwise layout 1, as those of 0.0.
 */
public final class BucketLayout {
    /** The layout in which the record of a room has only its last change; see {@link LayoutOneRecords}. */
    public static final int FIRST = 1;

    /** The layout that nodes serve, in which the record of a room has all its members. */
    public static final int CURRENT = 2;

    private static final String METADATA_KEY = "unibus.layout";

    private BucketLayout() {}

    /**
     * Returns the layout of a bucket. One that takes no atomic batches counts as {@link #FIRST} even if it names the current
     * one: a KV tool switches them off when it edits a bucket, and the upgrade switches them on again.
     *
     * @throws StoreUnusableException when the layout is newer than {@link #CURRENT}
     */
    public static int of(Bucket bucket, StreamConfiguration stream) {
        String named = metadata(stream).getOrDefault(METADATA_KEY, Integer.toString(CURRENT));
        if (!named.equals(Integer.toString(CURRENT))) {
            throw new StoreUnusableException(
                    "bucket " + bucket.bucketName() + " has layout " + named + ", and this unibus reads layouts up to "
                            + CURRENT + ". Nothing was changed. To do: use the newer unibus that the other nodes run",
                    null);
        }
        return stream.getAllowAtomicPublish() ? CURRENT : FIRST;
    }

    /** Returns the configuration of a stream whose records have the current layout. Keeps all other settings. */
    public static StreamConfiguration current(StreamConfiguration stream) {
        Map<String, String> metadata = new HashMap<>(metadata(stream));
        metadata.put(METADATA_KEY, Integer.toString(CURRENT));
        return StreamConfiguration.builder(stream)
                .allowAtomicPublish()
                .metadata(metadata)
                .build();
    }

    private static Map<String, String> metadata(StreamConfiguration stream) {
        return Objects.requireNonNullElse(stream.getMetadata(), Map.of());
    }
}

package io.unibus.embeddednats.internal;

import java.io.IOException;
import java.util.stream.Stream;

/**
 * One place of damage in the files of a stream.
 *
 * @param text what is wrong, as a clause
 * @param first no record before this sequence is affected
 * @param last no record after this sequence is affected; less than {@code first} if none is
 */
public record FileFault(String text, long first, long last) {
    /** Returns whether the disk has refused a read, which it may not do the next time. */
    public boolean isReadError() {
        return text.contains("cannot be read (");
    }

    /** Returns damage that takes no record of the stream. */
    public static FileFault withoutRecords(String text) {
        return new FileFault(text, 1, 0);
    }

    /**
     * Returns the damage that a failed access to a file shows.
     *
     * @throws IOException the same exception if it shows none, as a lack of permissions or descriptors does
     */
    public static FileFault ofReadError(IOException error) throws IOException {
        String text = String.valueOf(error.getMessage());
        return Stream.of("Input/output error", "Structure needs cleaning", "Bad message")
                .filter(text::endsWith)
                .findFirst()
                .map(reason -> withoutRecords("a file cannot be read (" + reason + ")"))
                .orElseThrow(() -> error);
    }

    public boolean hasRecords() {
        return first <= last;
    }

    /** Returns the same fault without the sequences outside a range. */
    public FileFault within(long lowest, long highest) {
        return new FileFault(text, Math.max(first, lowest), Math.min(last, highest));
    }
}

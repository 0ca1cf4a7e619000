package io.unibus.embeddednats.internal;

/**
 * One place of damage in the files of a stream.
 *
 * @param text what is wrong, as a clause
 * @param first no record before this sequence is affected
 * @param last no record after this sequence is affected; less than {@code first} if none is
 */
public record FileFault(String text, long first, long last) {
    /** Returns damage that takes no record of the stream. */
    public static FileFault withoutRecords(String text) {
        return new FileFault(text, 1, 0);
    }

    public boolean hasRecords() {
        return first <= last;
    }

    /** Returns the same fault without the sequences outside a range. */
    public FileFault within(long lowest, long highest) {
        return new FileFault(text, Math.max(first, lowest), Math.min(last, highest));
    }
}

package io.unibus.streams.history;

/**
 * The limits of the histories of all rooms.
 *
 * @param ownBytes limits the sum of the maximum sizes of the histories with a stream of their own
 * @param ownStreams the number of those histories from which on small ones are shared
 * @param sharedBytes limits the bytes in the shared streams
 */
public record HistoryLimits(long ownBytes, long ownStreams, long sharedBytes) {}

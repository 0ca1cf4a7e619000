package io.unibus.streams.history;

/**
 * The budgets that apply now, in bytes. Each is the configured one, or less if the disk share is too small.
 *
 * @param reserved what queues and histories with their own streams take of their budget
 * @param own the budget of queues and of histories with their own streams
 */
public record DiskBudgets(long diskShare, long reserved, long own, long shared, long files) {}

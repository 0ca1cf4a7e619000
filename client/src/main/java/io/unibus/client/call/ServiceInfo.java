package io.unibus.client.call;

/**
 * A service as its instance announces it. Any member may offer any name.
 *
 * @param description written by that member
 * @param capacity the number of calls or jobs that it handles at once
 * @param takesJobs whether it works on jobs, and not on calls
 */
public record ServiceInfo(String name, String description, int capacity, boolean takesJobs) {}

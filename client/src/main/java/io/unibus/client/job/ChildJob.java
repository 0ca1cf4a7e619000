package io.unibus.client.job;

/**
 * A job that a handler has spawned.
 *
 * @param name under which its parent has stored it
 */
public record ChildJob(String name, String id) {}

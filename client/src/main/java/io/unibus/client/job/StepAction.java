package io.unibus.client.job;

/** The work of a step that has no value. */
@FunctionalInterface
public interface StepAction {
    void run() throws Exception;
}

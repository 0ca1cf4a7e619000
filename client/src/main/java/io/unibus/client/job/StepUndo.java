package io.unibus.client.job;

/** Takes back the effect of a finished step, and gets the value that the step has stored. */
@FunctionalInterface
public interface StepUndo<T> {
    void undo(T value) throws Exception;
}

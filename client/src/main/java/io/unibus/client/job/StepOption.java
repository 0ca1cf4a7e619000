package io.unibus.client.job;

/** An option of a step. */
public enum StepOption {
    /**
     * Stores the error of the work, so that a replay does not try it again. Each run gets a {@link io.unibus.client.CallException} with
     * the same code and message, which all members can read. A {@link JobFailureException} with a delay is kept only if the
     * handler goes on to another step. It then keeps its class, and a further use of the name runs the work again.
     */
    KEEP_FAILURE
}

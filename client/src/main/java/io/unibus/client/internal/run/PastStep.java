package io.unibus.client.internal.run;

import io.unibus.client.call.CallPart;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobQuestion;

/** A stored outcome that a replay in another process can use without a request of its own. */
public sealed interface PastStep {
    record Value(CallPart value) implements PastStep {}

    record EndedSleep(long time) implements PastStep {}

    /** An answer, which holds for as long as the handler asks this question. */
    record Answered(JobQuestion question, JobAnswer answer, long time) implements PastStep {}
}

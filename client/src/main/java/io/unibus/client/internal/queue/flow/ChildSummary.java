package io.unibus.client.internal.queue.flow;

import io.unibus.client.internal.queue.ledger.JobFlow;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.job.JobDetails;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Shows a family of any size in bounded space. Call it with the ledger's monitor. */
public final class ChildSummary {
    private static final int MAX_LISTED = 1_000;

    private ChildSummary() {}

    /** Counts the children of a job. Its end has cancelled those whose entries are still open. */
    public static JobDetails.ChildCounts countsOf(LedgerJob job) {
        JobFlow flow = job.flow();
        int open = job.isOpen() ? flow.openChildren() : 0;
        return new JobDetails.ChildCounts(
                open, flow.doneChildren(), flow.children().size() - open - flow.doneChildren());
    }

    /** Returns the children that {@link JobDetails#children} lists. */
    public static List<LedgerChild> listedOf(LedgerJob job) {
        JobFlow flow = job.flow();
        int all = flow.children().size();
        int count = Math.min(MAX_LISTED, all);
        int failed = Math.min(count, all - flow.openChildren() - flow.doneChildren());
        int open = Math.min(count - failed, flow.openChildren());
        int done = count - failed - open;
        List<LedgerChild> listed = new ArrayList<>(count);
        for (Iterator<LedgerChild> oldest = flow.children().iterator(); listed.size() < count; ) {
            LedgerChild child = oldest.next();
            int places;
            if (child.isOpen()) {
                places = open--;
            } else {
                places = child.result().isPresent() ? done-- : failed--;
            }
            if (places > 0) {
                listed.add(child);
            }
        }
        return listed;
    }
}

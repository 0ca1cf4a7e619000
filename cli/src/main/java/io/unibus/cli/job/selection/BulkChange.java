package io.unibus.cli.job.selection;

import io.unibus.client.ClientException;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.JobSelection;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import java.io.PrintWriter;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** One change of the jobs that a filter has chosen, with the words that tell of it. Used once. */
public final class BulkChange {
    public static final String SLEEP_GOES_ON =
            "a job that sleeps, waits for something or is stuck would only wait again";

    private final JobFilter filter;
    private final JobChange kind;
    private final JobSelection chosen;
    private final Consumer<String> notices;
    private final Consumer<String> refusals;

    private BulkChange(
            JobFilter filter,
            JobChange kind,
            JobSelection chosen,
            Consumer<String> notices,
            Consumer<String> refusals) {
        this.filter = filter;
        this.kind = kind;
        this.chosen = chosen;
        this.notices = notices;
        this.refusals = refusals;
    }

    /**
     * Counts the jobs, and tells of those that are left out.
     *
     * @param refusals takes what makes the command fail
     */
    public static BulkChange count(
            JobQueue jobs, JobFilter filter, JobChange kind, Consumer<String> notices, Consumer<String> refusals) {
        BulkChange change = new BulkChange(filter, kind, filter.select(jobs, kind), notices, refusals);
        change.reportLeftOut();
        return change;
    }

    private void reportLeftOut() {
        boolean isForManagers = kind == JobChange.FORCE_CANCEL || kind == JobChange.ACCEPT_NEW_PATH;
        tellLeftOut(
                refusals,
                chosen.notPermitted(),
                isForManagers
                        ? "only a manager of its service can do this to a job"
                        : "only a manager of its service, or a submitter who still has the right, can change a job");
        tellLeftOut(refusals, chosen.strandedChildren(), "a child is retried only with its root job");
        if (kind == JobChange.RETRY) {
            tellLeftOut(refusals, chosen.unaffected(), "a job that has undone its steps never runs again");
        } else if (kind == JobChange.RUN_NOW) {
            tellLeftOut(notices, chosen.unaffected(), SLEEP_GOES_ON);
        }
    }

    /**
     * Prints what the change will do if that needs a confirmation, and returns whether it does.
     *
     * @param place the words that begin the sentence, and name the queue and the bus
     */
    public boolean warn(PrintWriter err, String place) {
        if (kind == JobChange.RETRY || chosen.count() == 0) {
            return false;
        }
        String jobs = filter.describe(chosen.count(), kind);
        String effect = switch (kind) {
            case RETRY, RUN_NOW -> "run " + jobs + " now";
            case FORGET -> "forget " + jobs;
            case CANCEL, FORCE_CANCEL -> "cancel " + jobs;
            case ACCEPT_NEW_PATH -> "let " + jobs + " go on with the present handler";
        };
        err.println(place + ", this will " + effect + ". That cannot be undone."
                + countIfAny("Submitted by other members", chosen.ofOthers())
                + countIfAny("Further children that go with them", chosen.descendants())
                + countIfAny("Jobs whose undos are skipped", kind == JobChange.FORCE_CANCEL ? chosen.withUndos() : 0));
        boolean cancels = kind == JobChange.CANCEL || kind == JobChange.FORCE_CANCEL;
        if (cancels && filter.phasesFor(kind).contains(JobPhase.DELAYED)) {
            err.println("Delayed jobs include those that wait for an answer, a signal or children.");
        }
        err.flush();
        return true;
    }

    public void apply(PrintWriter out) {
        String pastTense = switch (kind) {
            case RETRY -> "retried";
            case FORGET -> "forgot";
            case CANCEL, FORCE_CANCEL -> "cancelled";
            case RUN_NOW -> "ended the delay of";
            case ACCEPT_NEW_PATH -> "accepted the new path of";
        };
        AtomicInteger changed = new AtomicInteger();
        try {
            changed.set(chosen.apply(changed::set));
        } catch (ClientException e) {
            notices.accept(pastTense + " at least " + changed + " of " + filter.describe(chosen.count(), kind)
                    + ": repeat the command for the rest");
            throw e;
        }
        out.println(pastTense + " " + filter.describe(changed.get(), kind));
        if (kind == JobChange.CANCEL && chosen.withUndos() > 0) {
            out.println("jobs whose steps a worker now undoes: " + chosen.withUndos());
        }
        tellLeftOut(refusals, chosen.count() - changed.get(), "the state has changed since the count");
    }

    private static String countIfAny(String label, int count) {
        return count > 0 ? " " + label + ": " + count + "." : "";
    }

    private static void tellLeftOut(Consumer<String> listener, int count, String reason) {
        if (count > 0) {
            listener.accept(count + (count == 1 ? " job is" : " jobs are") + " left out: " + reason);
        }
    }
}

package io.unibus.cli.job.table;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.StreamedTable;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobSearch;
import io.unibus.gateway.view.JobViews;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.ObjLongConsumer;

/** Prints the jobs of a search as they are found, and ends it when nobody reads them. Each method returns their number. */
public final class SearchPrinter {
    private static final List<String> HEADINGS =
            List.of("JOB", "SERVICE", "STATE", "ATTEMPTS", "TIME", "BY", "TENANT", "KEY", "TAGS", "LAST ERROR");
    private static final List<Integer> WIDTHS = List.of(32, 12, 20, 8, 20, 10, 10, 12, 16, 0);

    private final PrintWriter out;
    private final JobSearch search;
    private final long limit;

    public SearchPrinter(PrintWriter out, JobSearch search, long limit) {
        this.out = out;
        this.search = search;
        this.limit = limit;
    }

    public long printJson() {
        out.print('[');
        long count = printEach((job, index) -> out.print(
                (index == 0 ? "" : ",") + PrintableText.ofJson(JobViews.job(job).toBytes())));
        out.println(']');
        return count;
    }

    public long printTable() {
        StreamedTable table = new StreamedTable(out, WIDTHS);
        table.row(HEADINGS);
        return printEach((job, index) -> table.row(row(job)));
    }

    private long printEach(ObjLongConsumer<JobDetails> printer) {
        long count = 0;
        while (count < limit && !out.checkError() && !System.out.checkError() && search.hasNext()) {
            printer.accept(search.next(), count++);
        }
        return count;
    }

    private static List<String> row(JobDetails job) {
        JobInfo info = job.info();
        return List.of(
                info.id(),
                info.service(),
                JobCells.state(job),
                JobCells.attempts(job),
                JobCells.time(job.ended().orElse(info.submitted())),
                JobCells.submitter(info),
                job.tenant().orElse("-"),
                info.key().orElse("-"),
                job.tags().isEmpty() ? "-" : String.join(" ", JobCells.tags(job)),
                JobCells.lastError(job));
    }
}

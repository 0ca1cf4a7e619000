package shop;

import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Holds the jobs that must not be lost. They are committed with the data that they belong to, and submitted afterwards. */
@Component
class Outbox {
    private static final Logger log = LoggerFactory.getLogger(Outbox.class);
    private static final String NEXT_ROW =
            "select id, service, content from outbox order by failures limit 1 for update skip locked";

    private final JdbcTemplate database;
    private final TransactionTemplate transactions;
    private final JobQueue jobs;

    record Row(String id, String service, String content) {}

    Outbox(JdbcTemplate database, TransactionTemplate transactions, JobQueue jobs) {
        this.database = database;
        this.transactions = transactions;
        this.jobs = jobs;
    }

    /** Notes a job in the caller's transaction. */
    @Transactional(propagation = Propagation.MANDATORY)
    public void add(String service, String content) {
        String id = UUID.randomUUID().toString();
        database.update("insert into outbox (id, service, content) values (?, ?, ?)", id, service, content);
    }

    /** Submits each row, and then deletes it. A row that fails goes behind the others. */
    @Scheduled(initialDelayString = "${shop.relay-delay:1s}", fixedDelayString = "${shop.relay-delay:1s}")
    public void relay() {
        boolean hasSubmitted;
        do {
            hasSubmitted = transactions.execute(transaction -> submitNext());
        } while (hasSubmitted);
    }

    private boolean submitNext() {
        List<Row> rows = database.query(NEXT_ROW, new DataClassRowMapper<>(Row.class));
        if (rows.isEmpty()) {
            return false;
        }
        Row row = rows.get(0);
        try {
            // A cancel frees the key, so the key alone would let a repeated row revive its job.
            if (!jobs.search(JobQuery.all().key(row.id())).hasNext()) {
                jobs.submit(JobRequest.to(row.service()).text(row.content()).key(row.id()));
            }
        } catch (RuntimeException e) {
            log.warn("row {} of the outbox was not submitted", row.id(), e);
            database.update("update outbox set failures = failures + 1 where id = ?", row.id());
            return false;
        }
        database.update("delete from outbox where id = ?", row.id());
        return true;
    }
}

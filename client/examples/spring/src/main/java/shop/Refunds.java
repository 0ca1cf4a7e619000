package shop;

import io.unibus.client.job.IncomingJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Grants refunds over HTTP, and pays each one in a job that no crash can lose. */
@RestController
class Refunds {
    private static final Logger log = LoggerFactory.getLogger(Refunds.class);

    private final JdbcTemplate database;
    private final Outbox outbox;

    Refunds(JdbcTemplate database, Outbox outbox) {
        this.database = database;
        this.outbox = outbox;
    }

    @PutMapping("/refunds/{orderId}")
    @ResponseStatus(HttpStatus.ACCEPTED)
    @Transactional
    public void grant(@PathVariable String orderId) {
        if (database.update("insert into refunds values (?) on conflict do nothing", orderId) == 1) {
            outbox.add("refund", orderId);
        }
    }

    /** Stands for a call to a payment provider, with the order's id as the idempotency key. */
    public void pay(IncomingJob job) {
        log.info("order {} is refunded", job.text());
    }
}

package shop;

import io.unibus.client.job.IncomingJob;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Service;

/** Handles the job of one order. It has no transaction of its own, since a wait would roll back the steps before it. */
@Service
class Fulfilment {
    private static final Logger log = LoggerFactory.getLogger(Fulfilment.class);

    private final Bookings bookings;

    Fulfilment(Bookings bookings) {
        this.bookings = bookings;
    }

    void fulfil(IncomingJob job) throws Exception {
        Order order = job.json(Order.JSON);
        job.voidStep("charge", () -> Thread.sleep(300)); // stands for a call to a payment provider
        Receipt receipt = job.jsonStep("book", Receipt.JSON, () -> bookings.book(order));
        job.sleep("pack", Duration.ofSeconds(1));
        job.voidStep("mail", () -> log.info("order {} is on its way", order.id()));
        job.replyJson(Receipt.JSON, receipt);
    }
}

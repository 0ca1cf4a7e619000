package shop;

import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Takes orders over HTTP. */
@RestController
class OrderController {
    private final JobQueue jobs;

    OrderController(JobQueue jobs) {
        this.jobs = jobs;
    }

    /** Returns the id of the order's job. With the key, a repeated request gets the same job. */
    @PostMapping("/orders")
    @ResponseStatus(HttpStatus.ACCEPTED)
    String submit(@RequestBody Order order) {
        return jobs.submit(JobRequest.to("fulfil").json(Order.JSON, order).key(order.id()))
                .id();
    }
}

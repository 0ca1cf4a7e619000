package shop;

import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobQueue;
import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

/** Takes jobs once all beans are ready, and drains before Spring destroys any of them, such as the pool of the database. */
@Component
class Workers implements SmartLifecycle {
    private final UnibusClient bus;
    private final JobQueue jobs;
    private final Fulfilment fulfilment;
    private final Refunds refunds;
    private volatile boolean running;

    Workers(UnibusClient bus, JobQueue jobs, Fulfilment fulfilment, Refunds refunds) {
        this.bus = bus;
        this.jobs = jobs;
        this.fulfilment = fulfilment;
        this.refunds = refunds;
    }

    @Override
    public void start() {
        jobs.work(ServiceOffer.named("fulfil").concurrency(8), fulfilment::fulfil);
        jobs.work("refund", refunds::pay);
        running = true;
    }

    @Override
    public void stop() {
        bus.close();
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Is below the phases of the web server, so that its last requests can still submit jobs. */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 4096;
    }

    /** Keeps Spring from stopping this bean between two test classes, since a closed client cannot start again. */
    @Override
    public boolean isPauseable() {
        return false;
    }
}

package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobQueue;
import io.unibus.testing.FakeJob;
import io.unibus.testing.TestBus;
import java.time.Duration;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.bean.override.convention.TestBean;
import org.springframework.transaction.support.TransactionTemplate;

@SpringBootTest(properties = {"spring.datasource.url=jdbc:h2:mem:shop;MODE=PostgreSQL", "shop.relay-delay=1h"})
class ShopTest {
    @RegisterExtension
    static final TestBus node = new TestBus();

    @TestBean
    UnibusClient bus;

    @Autowired
    JobQueue jobs;

    @Autowired
    OrderController orders;

    @Autowired
    Fulfilment fulfilment;

    @Autowired
    JdbcTemplate database;

    @Autowired
    TransactionTemplate transactions;

    @Autowired
    Refunds refunds;

    @Autowired
    Outbox outbox;

    /** Replaces the bean of this name. */
    static UnibusClient bus() {
        node.queue("team.jobs", "shop");
        return node.connect("shop");
    }

    @Test
    void orderGetsItsReceipt() {
        String job = orders.submit(new Order("first", "tea", 2));

        Receipt receipt =
                jobs.find(job).orElseThrow().await(Duration.ofMinutes(1)).json(Receipt.JSON);

        assertThat(receipt).isEqualTo(new Receipt("first", 500));
    }

    @Test
    void bookingSurvivesTheWaitAfterIt() throws Exception {
        new FakeJob(JobContent.ofJson(Order.JSON, new Order("second", "tea", 1))).run(fulfilment::fulfil);

        assertThat(database.queryForList("select cents from bookings where order_id = 'second'", Long.class))
                .containsExactly(250L);
    }

    @Test
    void refundThatIsRolledBackMakesNoJob() {
        rollBackAfter(() -> refunds.grant("third"));
        outbox.relay();

        assertThat(jobsThatRefund("third")).isEmpty();
    }

    @Test
    void relayThatDiesBeforeItsCommitMakesOneJob() {
        refunds.grant("fourth");

        rollBackAfter(outbox::relay);
        assertThat(jobsThatRefund("fourth")).hasSize(1);
        assertThat(rowsInOutbox("fourth")).isOne();
        outbox.relay();

        assertThat(rowsInOutbox("fourth")).isZero();
        assertThat(jobsThatRefund("fourth")).hasSize(1).allSatisfy(job -> job.await(Duration.ofMinutes(1)));
    }

    @Test
    void repeatedRowRevivesNoCancelledJob() {
        transactions.executeWithoutResult(transaction -> outbox.add("unserved", "sixth"));
        rollBackAfter(outbox::relay);
        JobQuery query = JobQuery.all().service("unserved");
        jobs.find(jobs.search(query).next().info().id()).orElseThrow().cancel();

        outbox.relay();

        assertThat(rowsInOutbox("sixth")).isZero();
        assertThat(StreamSupport.stream(jobs.search(query).spliterator(), false)).hasSize(1);
    }

    @Test
    void refusedRowStaysAndHoldsUpNoOther() {
        transactions.executeWithoutResult(transaction -> outbox.add("no such name", "refused"));
        refunds.grant("fifth");

        outbox.relay();
        outbox.relay();

        assertThat(jobsThatRefund("fifth")).hasSize(1);
        assertThat(database.update("delete from outbox where content = 'refused'")).isOne();
    }

    private void rollBackAfter(Runnable work) {
        transactions.executeWithoutResult(transaction -> {
            work.run();
            transaction.setRollbackOnly();
        });
    }

    private int rowsInOutbox(String orderId) {
        return database.queryForObject("select count(*) from outbox where content = ?", Integer.class, orderId);
    }

    private List<JobHandle> jobsThatRefund(String orderId) {
        return StreamSupport.stream(jobs.search(JobQuery.all().service("refund")).spliterator(), false)
                .map(found -> jobs.find(found.info().id()).orElseThrow())
                .filter(job -> job.request().orElseThrow().body().text().equals(orderId))
                .toList();
    }
}

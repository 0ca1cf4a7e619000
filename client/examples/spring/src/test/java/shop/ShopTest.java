package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.UnibusClient;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobQueue;
import io.unibus.testing.FakeJob;
import io.unibus.testing.TestBus;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.bean.override.convention.TestBean;

@SpringBootTest(properties = "spring.datasource.url=jdbc:h2:mem:shop;MODE=PostgreSQL")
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
}

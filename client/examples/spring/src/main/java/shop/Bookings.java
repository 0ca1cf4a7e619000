package shop;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Repository;
import org.springframework.transaction.annotation.Transactional;

/** The shop's books. */
@Repository
class Bookings {
    private static final long CENTS_PER_ITEM = 250;

    private final JdbcTemplate database;

    Bookings(JdbcTemplate database) {
        this.database = database;
    }

    /** Books an order, unless it is booked. A step runs again if its worker dies just after the commit. */
    @Transactional
    public Receipt book(Order order) {
        long cents = order.count() * CENTS_PER_ITEM;
        if (database.update("insert into bookings values (?, ?) on conflict do nothing", order.id(), cents) == 1) {
            database.update("update turnover set cents = cents + ?", cents);
        }
        return new Receipt(order.id(), cents);
    }
}

"""The shop's background work. Run it with `unibus work tasks`."""

from datetime import datetime, timezone
from urllib.error import HTTPError

import database
import outbox
import providers
import unibus
from unibus.sync import IncomingJob

BATCH_ROWS = 100
APPROVAL_FROM_CENTS = 50_000
ADD_STOCK = "insert into products (id, stock) values (?, ?) on conflict (id) do update set stock = stock + excluded.stock"

app = unibus.App("shop.jobs")


@app.task(bind=True, retry_for="24h", tenant="customer", tenant_concurrency=2)
def email(job: IncomingJob, customer: int, subject: str) -> None:
    providers.post("mail", job.id, customer=customer, subject=subject)


@app.task(bind=True, retry_for="24h", backoff="10s", tenant="customer")
def webhook(job: IncomingJob, customer: int, event: str) -> None:
    try:
        providers.post("webhook", job.id, customer=customer, event=event)
    except HTTPError as error:
        if error.code == 410:
            raise unibus.PermanentError("webhook-gone", "The customer has removed the webhook.") from error
        raise


@app.task(bind=True, cron="30 2 * * *", zone="Europe/Berlin", retry_for="6h")
def report(job: IncomingJob) -> None:
    until = job.tick or datetime.now(timezone.utc)  # a job that was submitted by hand has no tick
    with database.transaction() as db:
        db.execute("update orders set report = ? where report is null and placed_at < ?", (job.id, until.timestamp()))
        (orders,) = db.execute("select count(*) from orders where report = ?", (job.id,)).fetchone()
    providers.post("report", job.id, until=until.isoformat(), orders=orders)


@app.task(bind=True, group="product", debounce="5s")
def reindex(job: IncomingJob, product: str) -> None:
    with database.transaction() as db:
        (title,) = db.execute("select title from products where id = ?", (product,)).fetchone()
    providers.post("index", job.id, product=product, title=title)


@app.task(bind=True)
def import_stock(job: IncomingJob, csv: str) -> int:
    """Adds a delivery, with lines such as ``tea,40``, to the stock. Returns the number of rows."""
    rows = csv.splitlines()
    batches = import_batch.spawn_all(job, [{"rows": rows[start : start + BATCH_ROWS]} for start in range(0, len(rows), BATCH_ROWS)])
    return sum(batches.results())


@app.task(bind=True, concurrency=2)
def import_batch(job: IncomingJob, rows: list[str]) -> int:
    try:
        counts = [(product, int(count)) for product, count in (row.split(",") for row in rows)]
    except ValueError as error:
        raise unibus.PermanentError("bad-row", "Each row must have a product and a number, as in tea,40.") from error
    with database.transaction() as db:
        if db.execute("insert into imported_batches values (?) on conflict do nothing", (job.id,)).rowcount:
            db.executemany(ADD_STOCK, counts)
    return len(rows)


@app.task(bind=True, retry_for="1h", tenant="customer", tags=["order"])
def fulfil(job: IncomingJob, order: str, customer: int, cents: int) -> str:
    """Ships an order. After a refusal, a cancel or a lasting failure, the finished steps are undone in reverse."""

    def post(path: str) -> None:
        providers.post(path, order, order=order, cents=cents)

    def notify() -> None:
        # These are no children, since a child that fails would undo the order.
        email.options(key=f"shipped-{order}").submit(customer=customer, subject=f"Order {order} is on its way")
        webhook.options(key=f"shipped-{order}").submit(customer=customer, event=f"shipped {order}")

    if job.step("claim", lambda: database.claim_order(order, job.id)) != job.id:
        return "skipped"  # the order was cancelled before its job began, or another job has it
    job.step("reserve", lambda: post("reserve"), undo=lambda: post("release"))
    job.step("charge", lambda: post("charge"), undo=lambda: post("refund"))
    if cents >= APPROVAL_FROM_CENTS:
        answer = job.ask("approve", f"Ship order {order} for {cents / 100:.2f} EUR?", choices=["Ship", "Refuse"], timeout=3 * 86400)
        if answer is None or answer.text != "Ship":
            raise unibus.PermanentError("not-approved", "Nobody has approved the order.")
    job.step("ship", lambda: post("ship"), undo=lambda: post("recall"))
    job.step("notify", notify)
    return "shipped"


@app.task(cron="*/10 * * * * *", if_busy="skip", concurrency=1)
def relay() -> None:
    outbox.submit_all(app)

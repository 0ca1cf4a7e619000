"""The shop's HTTP API. Run it with `gunicorn web:site`. It has no logins, so keep it on your own machine."""

import contextlib
import time

import flask

import database
import outbox
import tasks
import unibus

CANCELLED = "cancelled"

site = flask.Flask(__name__)


@site.put("/orders/<order>")
def place_order(order: str) -> tuple[str, int]:
    customer, cents = int(flask.request.json["customer"]), int(flask.request.json["cents"])
    with database.transaction() as db:
        if db.execute("insert into orders (id, placed_at) values (?, ?) on conflict do nothing", (order, time.time())).rowcount:
            outbox.add(db, tasks.fulfil.name, order=order, customer=customer, cents=cents)
    with contextlib.suppress(unibus.UnibusError):  # the relay's next tick finds the row anyway
        tasks.relay.options(timeout=1).submit()
    return "", 202


@site.delete("/orders/<order>")
def cancel_order(order: str) -> tuple[str, int]:
    job = database.claim_order(order, CANCELLED)
    if job is None:
        return "There is no such order.", 404
    if job == CANCELLED or tasks.app.queue().job(job).cancel():
        return "", 202
    return "The order has ended.", 409


@site.put("/newsletters/<issue>")
def send_newsletter(issue: str) -> tuple[str, int]:
    for customer in flask.request.json["customers"]:
        tasks.email.options(key=f"newsletter-{issue}-{customer}").submit(customer=customer, subject=f"Newsletter {issue}")
    return "", 202


@site.put("/products/<product>")
def edit_product(product: str) -> tuple[str, int]:
    with database.transaction() as db:
        db.execute(
            "insert into products (id, title) values (?, ?) on conflict (id) do update set title = excluded.title",
            (product, flask.request.json["title"]),
        )
    tasks.reindex.submit(product=product)
    return "", 202


@site.put("/deliveries/<delivery>")
def import_delivery(delivery: str) -> tuple[str, int]:
    return tasks.import_stock.options(key=delivery).submit(csv=flask.request.get_data(as_text=True)).id, 202


@site.errorhandler(unibus.UnibusError)
def ask_to_repeat(error: unibus.UnibusError) -> tuple[str, int, dict[str, str]]:
    """Each request of this API is safe to repeat, whether or not its job was stored."""
    site.logger.warning("The queue has not confirmed a request: %s", error)
    return "Please try again.", 503, {"Retry-After": "5"}

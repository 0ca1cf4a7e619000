"""Tests the shop on a fake queue, with no node. Run them with `python3 -m unittest`."""

import contextlib
import os
import tempfile
import unittest
from email.message import Message
from typing import Any
from unittest import mock
from urllib.error import HTTPError

import database
import outbox
import tasks
import web
from unibus.testing import FakeQueue


def http_error(status: int) -> HTTPError:
    return HTTPError("", status, "", Message(), None)


class ShopTest(unittest.TestCase):
    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        directory = stack.enter_context(tempfile.TemporaryDirectory())
        stack.enter_context(mock.patch.dict(os.environ, SHOP_DATABASE=f"{directory}/shop.db"))
        database.create_tables()
        self.post = stack.enter_context(mock.patch("providers.post"))
        self.queue = stack.enter_context(FakeQueue(tasks.app))
        self.client = web.site.test_client()

    def posted(self) -> list[str]:
        return [call.args[0] for call in self.post.call_args_list]

    def rows(self, query: str) -> list[Any]:
        with database.transaction() as db:
            return db.execute(query).fetchall()

    def place_order(self, cents: int) -> None:
        self.assertEqual(self.client.put("/orders/17", json={"customer": 7, "cents": cents}).status_code, 202)

    def answer(self, text: str) -> None:
        (question,) = tasks.app.queue().questions()
        self.assertEqual(question.text, "Ship order 17 for 900.00 EUR?")
        tasks.app.queue().job(question.job).answer(text)

    def test_repeated_order_is_shipped_once(self) -> None:
        self.place_order(500)
        self.place_order(500)
        self.queue.drain()
        self.assertEqual(self.posted(), ["reserve", "charge", "ship", "mail", "webhook"])

    def test_large_order_waits_for_its_approval(self) -> None:
        self.place_order(90_000)
        self.queue.drain()
        self.assertEqual(self.posted(), ["reserve", "charge"])
        self.answer("Ship")
        self.queue.drain()
        self.assertEqual(self.posted(), ["reserve", "charge", "ship", "mail", "webhook"])

    def test_refused_order_is_undone(self) -> None:
        self.place_order(90_000)
        self.queue.drain()
        self.answer("Refuse")
        self.queue.drain(check=False)
        self.assertEqual(self.posted(), ["reserve", "charge", "refund", "release"])

    def test_cancelled_order_is_undone(self) -> None:
        self.place_order(90_000)
        self.queue.drain()
        self.assertEqual(self.client.delete("/orders/17").status_code, 202)
        self.queue.drain()
        self.assertEqual(self.posted(), ["reserve", "charge", "refund", "release"])

    def test_order_that_is_cancelled_in_the_outbox_never_begins(self) -> None:
        self.place_order(500)
        self.assertEqual(self.client.delete("/orders/17").status_code, 202)
        self.queue.drain()
        self.assertEqual(self.posted(), [])

    def test_relay_that_dies_before_it_deletes_its_row_makes_one_job(self) -> None:
        self.place_order(500)
        (row,) = self.rows("select * from outbox")
        tasks.relay()
        with database.transaction() as db:
            db.execute("insert into outbox values (?, ?, ?, ?)", row)
        tasks.relay()
        self.assertEqual([job.tenant for job in self.queue.submitted if job.task == "fulfil"], ["7"])
        self.assertEqual(self.rows("select * from outbox"), [])

    def test_relay_that_dies_before_it_deletes_its_row_revives_no_cancelled_job(self) -> None:
        with database.transaction() as db:
            outbox.add(db, "email", customer=7, subject="Welcome")
            db.execute("update outbox set tries = 1")
        ((key,),) = self.rows("select key from outbox")
        tasks.email.options(key=key).submit(customer=7, subject="Welcome").cancel()
        tasks.relay()
        self.queue.drain()
        self.assertEqual((self.posted(), self.rows("select * from outbox")), ([], []))

    def test_row_is_submitted_again_if_its_first_try_has_stored_no_job(self) -> None:
        with database.transaction() as db:
            outbox.add(db, "email", customer=7, subject="Welcome")
            db.execute("update outbox set tries = 1")
        tasks.relay()
        self.queue.drain()
        self.assertEqual(self.posted(), ["mail"])

    def test_order_is_shipped_once_even_if_the_queue_has_forgotten_its_key(self) -> None:
        self.place_order(500)
        self.queue.drain()
        self.assertEqual(tasks.fulfil.submit(order="17", customer=7, cents=500).result(), "skipped")
        self.assertEqual(self.posted().count("ship"), 1)

    def test_refused_row_stays_in_the_outbox_and_holds_up_no_other(self) -> None:
        with database.transaction() as db:
            outbox.add(db, "email", customer=7)
        self.place_order(500)
        self.queue.drain(check=False)
        self.assertIn("ship", self.posted())
        self.assertEqual(self.rows("select task from outbox"), [("email",)])

    def test_repeated_newsletter_mails_each_customer_once(self) -> None:
        for _ in range(2):
            self.client.put("/newsletters/may", json={"customers": [7, 8]})
        self.assertEqual([(job.task, job.tenant) for job in self.queue.submitted], [("email", "7"), ("email", "8")])

    def test_burst_of_edits_is_indexed_once(self) -> None:
        for title in "T", "Te", "Tea":
            self.client.put("/products/tea", json={"title": title})
        self.queue.drain()
        self.post.assert_called_once_with("index", mock.ANY, product="tea", title="Tea")

    def test_import_adds_each_row(self) -> None:
        self.assertEqual(tasks.import_stock.submit(csv="tea,2\n" * 250).result(), 250)
        self.assertEqual(self.rows("select id, stock from products"), [("tea", 500)])

    def test_batch_that_runs_again_after_a_crash_adds_nothing(self) -> None:
        for _ in range(2):
            tasks.import_batch(mock.Mock(id="same job"), rows=["tea,2"])
        self.assertEqual(self.rows("select id, stock from products"), [("tea", 2)])

    def test_webhook_outlasts_a_long_outage(self) -> None:
        self.post.side_effect = [http_error(503)] * 20 + [None]
        tasks.webhook.submit(customer=7, event="shipped 17")
        self.queue.drain()
        self.assertEqual(self.post.call_count, 21)

    def test_webhook_that_is_gone_is_not_tried_again(self) -> None:
        self.post.side_effect = http_error(410)
        tasks.webhook.submit(customer=7, event="shipped 17")
        self.queue.drain(check=False)
        self.assertEqual((self.queue.submitted[0].phase, self.post.call_count), ("failed", 1))

    def test_each_order_is_in_one_report_also_after_missed_nights(self) -> None:
        self.place_order(500)
        with database.transaction() as db:
            db.execute("insert into orders (id, placed_at) values ('old', 0)")
        tasks.report.submit().result()
        tasks.report.submit().result()
        self.assertEqual([call.kwargs["orders"] for call in self.post.call_args_list if call.args[0] == "report"], [2, 0])

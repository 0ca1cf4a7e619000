"""Runs the example shop under gunicorn on a real node, through a killed worker and a deployment. Each effect must happen once.

It runs in an empty directory, with the profile of a new bus, and with Flask and gunicorn beside its interpreter.
"""

import contextlib
import json
import os
import shlex
import shutil
import socket
import sqlite3
import sys
import threading
import urllib.request
from collections import Counter
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[4]
sys.path.append(str(ROOT / "dev"))

# ruff: noqa: E402
import unibus.sync
from child_processes import end_descendants, own_descendants
from shop_providers import Providers
from units import HANG_SECONDS, ForegroundUnit, run, wait_until

SHOP = ROOT / "sdk/python/examples/shop"
WEB_PORT = 18000
NIGHTLY = "30 2 * * *"
ROWS = 20_000
LARGE, SMALL = 7, 8
"""Two customers."""
NEWSLETTERS = 20
DEFAULT_ATTEMPTS = 5
SHIPPED = ["reserve", "charge", "ship"]
UNDONE = ["reserve", "charge", "refund", "release"]
DYING_REQUEST = f"""
import os, web
from unittest import mock
with mock.patch("tasks.relay", **{{"options.side_effect": lambda **options: os._exit(0)}}):
    web.site.test_client().put("/orders/crashed", json={{"customer": {SMALL}, "cents": 500}})
raise SystemExit("the request has not died")
"""


def install_release(old: str, new: str) -> None:
    source = (SHOP / "tasks.py").read_text()
    assert old in source, f"tasks.py lacks {old}"
    Path("tasks.py").write_text(source.replace(old, new))


def query(sql: str) -> list[Any]:
    with contextlib.closing(sqlite3.connect("shop.db", timeout=HANG_SECONDS)) as db:
        return db.execute(sql).fetchall()


def equal(what: str, actual: object, expected: object) -> None:
    assert actual == expected, f"{what}: {actual}, and not {expected}"


class Week:
    """The scenes, in their order, and their checks."""

    def __init__(self, host: str, queue: unibus.sync.Room, providers: Providers) -> None:
        self._host = host
        self._queue = queue
        self._providers = providers
        self._web = ForegroundUnit("gunicorn", f"unibus gateway -- gunicorn --no-control-socket -w 2 -b {host}:{WEB_PORT} web:site")

    def open_shop(self) -> None:
        install_release(NIGHTLY, "*/3 * * * * *")  # no test can wait for the night
        run("python3 database.py")
        self._web.start()
        self._first = self._start_worker("first")
        wait_until("gunicorn", self._is_web_listening)
        self._order("early")
        for order in "approved", "refused", "cancelled":
            self._order(order, cents=90_000)
        wait_until("three questions", lambda: len(self._queue.questions()) == 3)
        wait_until("the first mail", lambda: self._providers.effects("mail") and not self._providers.open_requests("mail"))
        wait_until("a report", lambda: self._providers.effects("report"))

    def kill_worker(self) -> None:
        """Kills the worker in the middle of mails, of a payment and of the import, while a second one stands by."""
        self._providers.hold("mail", "charge")
        for issue in range(NEWSLETTERS):
            self._request("PUT", f"/newsletters/{issue}", {"customers": [LARGE]})
        self._request("PUT", "/newsletters/0", {"customers": [LARGE, SMALL]})
        self._order("killed")
        wait_until("a mail that passes the backlog", lambda: self._open_mails() == {LARGE: 2, SMALL: 1})
        wait_until("the payment", lambda: self._providers.open_requests("charge"))
        self._second = self._start_worker("second")
        self._import = self._request("PUT", "/deliveries/1", "".join(f"product-{row},3\n" for row in range(ROWS)))
        wait_until("the first rows", lambda: query("select * from imported_batches"))
        self._providers.write_off("first")
        self._first.kill()
        assert query("select count(*) from products")[0][0] < ROWS, "the import has ended before the kill"
        wait_until("the same mails from the second worker", lambda: self._open_mails() == {LARGE: 2, SMALL: 1})
        wait_until("the same payment", lambda: self._providers.open_requests("charge"))

    def deploy(self) -> None:
        """Starts new code, and stops the old worker while it has mails and a payment under way."""
        install_release("is on its way", "has left our store")
        self._worker = self._start_worker("third")
        self._second.terminate()
        wait_until("the drain", lambda: "stopping" in Path("second.log").read_text())
        self._web.reload()
        self._order("deployed")
        wait_until("a payment of the new worker", lambda: "third" in {each.worker for each in self._providers.open_requests("charge")})
        self._providers.hold()
        self._second.await_exit()

    def decide_orders(self) -> None:
        for question in self._queue.questions():
            order = question.text.split()[2]
            if order == "cancelled":
                self._request("DELETE", "/orders/cancelled")
            else:
                self._queue.job(question.job).answer("Ship" if order == "approved" else "Refuse")

    def edit_product(self) -> None:
        for title in "T", "Te", "Tea":
            self._request("PUT", "/products/tea", {"title": title})

    def crash_after_commit(self) -> None:
        """Kills a web server's process between the commit of an order and its submission."""
        run(shlex.join(["python3", "-c", DYING_REQUEST]))

    def repair_webhooks(self) -> None:
        """Skips the pauses of one webhook until it has failed more often than a job may by default."""
        (found,) = self._queue.search_jobs(service="webhook", key="shipped-early")
        job = self._queue.job(found.id)
        while job.info().attempts <= DEFAULT_ATTEMPTS + 1:
            wait_until("the webhook's next pause", job.run_now)
        self._providers.webhooks_fail = False

        def have_all_arrived() -> bool:
            for each in self._queue.jobs("delayed"):
                if each.service == "webhook":
                    self._queue.job(each.id).run_now()
            return len(self._providers.effects("webhook")) >= 5

        wait_until("the webhooks", have_all_arrived)

    def close_shop(self) -> None:
        equal("the imported rows", self._queue.job(self._import).result(timeout=HANG_SECONDS).json(), ROWS)
        wait_until("the last job", lambda: {job.service for job in self._queue.jobs("delayed", "waiting", "running")} <= {"relay"})
        self._web.stop()
        self._worker.stop()

    def check(self) -> None:
        providers = self._providers
        shipped = ["early", "killed", "deployed", "approved", "crashed"]
        for order in [*shipped, "refused", "cancelled"]:
            equal(f"the effects of the order {order}", providers.paths_of(order), SHIPPED if order in shipped else UNDONE)
        equal("the webhooks", Counter(each["event"] for each in providers.effects("webhook")), Counter(f"shipped {it}" for it in shipped))
        mails = [(each["customer"], each["subject"]) for each in providers.effects("mail")]
        expected = [(LARGE, f"Newsletter {issue}") for issue in range(NEWSLETTERS)] + [(SMALL, "Newsletter 0")]
        expected += [(SMALL, f"Order {order}") for order in shipped]
        equal("the mails", Counter((customer, " ".join(subject.split()[:2])) for customer, subject in mails), Counter(expected))
        assert {(SMALL, "Order early is on its way"), (SMALL, "Order approved has left our store")} <= set(mails), mails
        equal("the most mails of a customer at once", max(providers.most_mails.values()), 2)

        repeats = Counter((each.worker, each.path) for each in providers.repeats if each.path != "report")
        equal("the repeated requests", repeats, {("second", "mail"): 3, ("second", "charge"): 1})
        equal("the stock", query("select stock, count(*) from products where id != 'tea' group by stock"), [(3, ROWS)])
        equal("the index", providers.effects("index"), [{"product": "tea", "title": "Tea"}])
        equal("the reports of a tick", set(Counter(each["until"] for each in providers.effects("report")).values()), {1})
        equal("the schedule", [(it.cron, it.zone) for it in self._queue.schedules() if it.name == "report"], [(NIGHTLY, "Europe/Berlin")])
        equal("the outbox", query("select * from outbox"), [])
        equal("the failed jobs", [job.tags.get("order") for job in self._queue.jobs("failed")], ["refused"])

    def _start_worker(self, name: str) -> ForegroundUnit:
        os.environ["SHOP_PROVIDERS"] = f"{self._providers.url}/{name}"
        worker = ForegroundUnit(name, "python3 -m unibus work tasks --concurrency 20")
        worker.start()
        wait_until(f"the {name} worker", lambda: "working on" in Path(f"{name}.log").read_text())
        return worker

    def _open_mails(self) -> Counter[int]:
        return Counter(each.fields["customer"] for each in self._providers.open_requests("mail"))

    def _is_web_listening(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((self._host, WEB_PORT)) == 0

    def _order(self, order: str, cents: int = 500) -> None:
        self._request("PUT", f"/orders/{order}", {"customer": SMALL, "cents": cents})

    def _request(self, method: str, path: str, body: object = "") -> str:
        data = body if isinstance(body, str) else json.dumps(body)
        headers = {"Content-Type": "text/csv" if isinstance(body, str) else "application/json"}
        request = urllib.request.Request(f"http://{self._host}:{WEB_PORT}{path}", data.encode(), headers, method=method)
        with urllib.request.urlopen(request, timeout=HANG_SECONDS) as response:
            return str(response.read().decode())


def main(host: str) -> None:
    os.environ.update(PATH=f"{Path(sys.executable).parent}:{os.environ['PATH']}", no_proxy="*")
    shutil.copytree(SHOP, ".", dirs_exist_ok=True, ignore=shutil.ignore_patterns("shop.db*", ".*", "__pycache__"))
    run("python3 -m unittest")
    run("unibus room create shop.jobs --queue")
    with Providers(host) as providers, unibus.sync.connect() as bus:
        threading.Thread(target=providers.serve_forever, name="providers", daemon=True).start()
        week = Week(host, bus.room("shop.jobs"), providers)
        for scene in (
            week.open_shop,
            week.kill_worker,
            week.deploy,
            week.decide_orders,
            week.edit_product,
            week.crash_after_commit,
            week.repair_webhooks,
            week.close_shop,
            week.check,
        ):
            print(scene.__name__, flush=True)
            scene()
        providers.shutdown()


if __name__ == "__main__":
    own_descendants()
    try:
        main(sys.argv[1])
    finally:
        end_descendants()

"""The application for gunicorn and uWSGI. It notes its effects in effects.log, and takes its options from release.json."""

import json
import os
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import flask
import unibus.sync

RELEASE = json.loads(Path("release.json").read_text())
TRANSIENT_CODES = ("unreachable", "outcome-unknown", "not-ready", "node-restarted", "history-unavailable")

app = flask.Flask(__name__)
bus = unibus.sync.connect(wait_for_node=60, restart_gateway=True)
queue = bus.room("team.jobs")


def perform(key: str, step: str, seconds: float) -> str:
    with open("effects.log", "a") as log:
        log.write(f"{key} {step} {RELEASE['name']} {os.getpid()}\n")
    time.sleep(seconds)
    return f"{step} {key}"


def ship(key: str) -> str:
    with ThreadPoolExecutor() as pool:  # as many libraries do for an upload
        return pool.submit(perform, key, "ship", 0).result()


def fulfil(job: unibus.sync.IncomingJob) -> list[str]:
    order = job.json()
    return [
        job.step("reserve", lambda: perform(order["key"], "reserve", 0)),
        job.step("charge", lambda: perform(order["key"], "charge", order["seconds"])),
        job.step("ship", lambda: ship(order["key"])),
        perform(order["key"], "return", 0.05),
    ]


def work() -> None:
    queue.work("order", fulfil, concurrency=RELEASE["concurrency"], rate_limit=(RELEASE["starts"], 1))


def drain() -> None:
    """Runs in a hook of the server. Python's own `atexit` comes after the end of all thread pools."""
    bus.close(60)


@app.post("/orders")
def place_order() -> flask.Response:
    order = flask.request.get_json()
    return flask.jsonify(queue.submit("order", json=order, key=order["key"]).result(timeout=60).json())


@app.errorhandler(unibus.UnibusError)
def report_error(error: unibus.UnibusError) -> tuple[str, int]:
    return error.code, 503 if isinstance(error, unibus.GatewayError) or error.code in TRANSIENT_CODES else 500


try:
    import uwsgi
except ImportError:
    work()
else:
    uwsgi.post_fork_hook = work  # uWSGI imports the application in its master, and a service stays with its process
    uwsgi.atexit = drain

"""The outside world of the example shop. It honours idempotency keys, and records what each worker asks of it."""

import contextlib
import json
import threading
import time
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, NamedTuple

from units import HANG_SECONDS

MAIL_SECONDS = 0.1


class Request(NamedTuple):
    worker: str
    path: str
    key: str
    fields: dict[str, Any]


class Providers(ThreadingHTTPServer):
    """Serves /WORKER/PATH. It can hold responses back after their effects, so that a worker is stopped at the worst moment."""

    request_queue_size = 128

    def __init__(self, host: str) -> None:
        super().__init__((host, 0), _Handler)
        self.url = f"http://{host}:{self.server_port}"
        self.webhooks_fail = True
        self.most_mails: Counter[int] = Counter()
        """For each customer, the most mails that living workers have sent at once."""
        self.repeats: list[Request] = []
        self._effects: dict[str, Request] = {}
        self._open: list[Request] = []
        self._held_paths: set[str] = set()
        self._dead: set[str] = set()
        self._changed = threading.Condition()

    def effects(self, path: str) -> list[dict[str, Any]]:
        with self._changed:
            return [each.fields for each in self._effects.values() if each.path == path]

    def paths_of(self, order: str) -> list[str]:
        with self._changed:
            return [each.path for each in self._effects.values() if each.fields.get("order") == order]

    def open_requests(self, path: str) -> list[Request]:
        with self._changed:
            return [each for each in self._open if each.path == path and each.worker not in self._dead]

    def hold(self, *paths: str) -> None:
        """Holds back the responses of these paths, and releases all others."""
        with self._changed:
            self._held_paths = set(paths)
            self._changed.notify_all()

    def write_off(self, worker: str) -> None:
        """Stops counting the open requests of a worker that is about to be killed."""
        with self._changed:
            self._dead.add(worker)

    def take(self, request: Request) -> int:
        if request.path == "webhook" and self.webhooks_fail:
            return 503
        with self._changed:
            if self._effects.setdefault(request.key, request) is not request:
                self.repeats.append(request)
            self._open.append(request)
            if request.path == "mail":
                customer = request.fields["customer"]
                at_once = sum(each.fields["customer"] == customer for each in self.open_requests("mail"))
                self.most_mails[customer] = max(self.most_mails[customer], at_once)
        time.sleep(MAIL_SECONDS if request.path == "mail" else 0)  # lets mails overlap
        with self._changed:
            self._changed.wait_for(lambda: request.path not in self._held_paths, HANG_SECONDS)
            self._open.remove(request)
        return 200


class _Handler(BaseHTTPRequestHandler):
    server: Providers

    def do_POST(self) -> None:
        _, worker, path = self.path.split("/")
        fields = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status = self.server.take(Request(worker, path, self.headers["Idempotency-Key"], fields))
        with contextlib.suppress(ConnectionError):  # the worker was killed
            self.send_response_only(status)
            self.end_headers()

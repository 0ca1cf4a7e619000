"""The load on a site."""

import http.client
import itertools
import json
import threading
import time
from collections import Counter
from contextlib import closing

from units import HANG_SECONDS

STEPS = ("reserve", "charge", "ship", "return")
"""The effects of an order. The last is outside any step, so it happens again if a finished result is dropped."""


def result_of(key: str) -> list[str]:
    return [f"{step} {key}" for step in STEPS]


class Customers:
    """Threads that each place one order after another. They repeat an order with its key while the site is away or answers 503."""

    def __init__(self, host: str, port: int) -> None:
        self.served: list[str] = []
        self.problems: list[str] = []
        self.refusals: Counter[str] = Counter()
        self._address = host, port
        self._leaving = False
        self._threads: list[threading.Thread] = []

    def arrive(self, *names: str) -> None:
        for name in names:
            self._threads.append(threading.Thread(target=self._shop, args=[name], daemon=True))
            self._threads[-1].start()

    def leave(self) -> None:
        self._leaving = True

    def have_left(self) -> bool:
        return not any(thread.is_alive() for thread in self._threads)

    def _shop(self, name: str) -> None:
        for number in itertools.takewhile(lambda _: not self._leaving, itertools.count()):
            key = f"{name}{number}"
            try:
                while refusal := self._order(key):
                    self.refusals[refusal] += 1
                    time.sleep(0.2)
            except Exception as error:
                self.problems.append(f"order {key}: {error!r}")
                return
            self.served.append(key)

    def _order(self, key: str) -> str | None:
        """Returns the reason if the order must be repeated."""
        try:
            with closing(http.client.HTTPConnection(*self._address, timeout=HANG_SECONDS)) as connection:
                connection.request("POST", "/orders", json.dumps({"key": key, "seconds": 0.2}), {"Content-Type": "application/json"})
                response = connection.getresponse()
                text = response.read().decode()
        except ConnectionError as error:
            return type(error).__name__
        if response.status == 503:
            return f"503 {text}"
        assert response.status == 200 and json.loads(text) == result_of(key), f"{response.status} {text}"
        return None

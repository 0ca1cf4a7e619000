"""The worker of an agent, and the customers who talk to it."""

import asyncio
import inspect
import itertools
import json
import os
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import unibus
from scripted_model import Call, Reply, ScriptedModel, text_of

HANG_LIMIT = 300
WORKER_LOG = Path("worker.log")
_LOOPBACK = Path(__file__).resolve().with_name("loopback")
_orders = itertools.count(1000)


def expect(actual: object, expected: object) -> None:
    assert actual == expected, f"expected {expected!r:.2000}, but got {actual!r:.2000}"


def expect_in(part: str, text: str) -> None:
    assert part in text, f"expected {part!r} in {text!r:.2000}"


@dataclass
class Worker:
    """The process of an agent, with its queue and its model. It can reach only loopback."""

    command: list[str]
    queue: unibus.Room
    model: ScriptedModel
    busy_seconds: float
    _process: subprocess.Popen[bytes] = field(init=False)

    def start(self) -> None:
        self._launch(self.command)

    def _launch(self, command: list[str], pipe: int | None = None) -> None:
        environment = os.environ | {
            "OPENAI_API_KEY": "none",
            "OPENAI_BASE_URL": self.model.url,
            "no_proxy": "*",
            "PYTHONPATH": f"{_LOOPBACK}:{os.environ['PYTHONPATH']}",
            "NODE_OPTIONS": f"--import={(_LOOPBACK / 'preload.mjs').as_uri()}",
        }
        with WORKER_LOG.open("a") as log:
            self._process = subprocess.Popen(command, env=environment, stdin=pipe, stdout=pipe or log, stderr=log)

    def kill(self) -> None:
        self._process.kill()
        self._process.wait(HANG_LIMIT)

    def restart(self) -> None:
        self.kill()
        self.start()

    async def until(self, find: Callable[[], Any]) -> Any:
        """Returns the first true value of a function, which may be asynchronous."""
        end = time.monotonic() + HANG_LIMIT
        while True:
            found = find()
            is_request = inspect.isawaitable(found)
            if found := (await found if is_request else found):
                return found
            assert self._process.poll() is None, "the worker has ended"
            assert time.monotonic() < end, "the job does not go on"
            await asyncio.sleep(0.2 if is_request else 0.01)


class ForkedWorker(Worker):
    """A Python worker that restarts quickly, as a child of fork_server.py."""

    def start(self) -> None:
        interpreter, program = self.command
        self._launch([interpreter, str(_LOOPBACK.with_name("fork_server.py")), program], subprocess.PIPE)

    def kill(self) -> None:
        self._process.communicate(timeout=HANG_LIMIT)

    def restart(self) -> None:
        self._process.stdin.write(b"\n")
        self._process.stdin.flush()
        expect(self._process.stdout.readline(), b"killed\n")


class Customer:
    """Has an order and a conversation of its own, so that many can talk at once."""

    def __init__(self, worker: Worker) -> None:
        self.worker = worker
        self.until = worker.until
        self.order = next(_orders)
        self.conversation = worker.queue.conversation(f"customer-{self.order}")
        self.questions: list[str] = []

    def lookup(self, id: str | None = None) -> Call:
        return Call("lookup", json.dumps({"order": self.order}), id)

    def refund(self, amount: float = 48, id: str | None = None) -> Call:
        return Call("refund", json.dumps({"order": self.order, "amount": amount}), id)

    def set_order(self, text: str) -> None:
        Path(f"order-{self.order}.txt").write_text(text)

    def plan_fault(self, name: str) -> None:
        Path(f"{name}-{self.order}").touch()

    def effects(self) -> list[str]:
        """Returns what the shop has done, sorted, and without the keys of payments."""
        return sorted(" ".join(words[:2]) for words in self._effect_lines())

    def payment_keys(self) -> set[str]:
        return {words[2] for words in self._effect_lines() if words[0] == "refund"}

    def seen(self, role: str) -> list[str]:
        """Returns the texts of a role in the model's latest request."""
        return [text_of(message) for message in self.script.requests[-1] if message["role"] == role]

    async def send(self, *replies: Reply, attempts: int = 1) -> unibus.Job:
        self.script = self.worker.model.add(replies)
        return await self.worker.queue.submit("support", self.script.name, group=self.conversation.group, attempts=attempts)

    async def approve(self, job: unibus.Job) -> None:
        await job.answer("Approve", question=(await self.until(job.question)).id)

    async def result(self, job: unibus.Job, answer: str = "Approve") -> str:
        """Answers each question until the job has ended."""

        async def has_ended() -> bool:
            if question := await job.question():
                self.questions.append(question.text)
                await job.answer(answer, question=question.id)
            return (await job.info()).phase in ("done", "failed", "cancelled")

        await self.until(has_ended)
        return (await job.result()).text

    async def talk(self, *replies: Reply, answer: str = "Approve", attempts: int = 1) -> None:
        """Goes through a turn, which must end with the model's last text."""
        expect(await self.result(await self.send(*replies, attempts=attempts), answer), replies[-1].text)

    def _effect_lines(self) -> list[list[str]]:
        path = Path(f"effects-{self.order}")
        return [line.split() for line in path.read_text().splitlines()] if path.exists() else []

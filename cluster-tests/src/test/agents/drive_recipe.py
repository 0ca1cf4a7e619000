"""Runs a recipe of docs/guides/agents.md from its page: drive_recipe.py ci|full INTERPRETER FILE

A new node must have its data in the current directory. The scenes dictate each reply of the model, so a repeated request fails them.
The tools of the page print their calls, so the worker's output shows how often each has run.
"""

import os
import re
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TypeVar

import unibus.sync
from scripted_model import Completion, ScriptedModel

HERE = Path(__file__).resolve().parent
PAGE = (HERE / "../../../../docs/guides/agents.md").read_text()
TOOL_LOG = Path("tools.log")
HANG_LIMIT = 120

_T = TypeVar("_T")


def save_programs(page: str) -> None:
    for name, code in re.findall(r"(?s)```\w+\n(?:#|//) (\w+\.\w+)\n(.*?)```", page):
        Path(name).write_text(code)


def type_commands(text: str, before: str = "", after: str = "") -> str:
    """Runs the page's block of commands that contains a text, and returns its output."""
    block = next(block for block in re.findall(r"(?s)```sh\n(.*?)```", PAGE) if text in block)
    return subprocess.check_output(["bash", "-euo", "pipefail", "-c", f"{before}\n{block}{after}"], text=True, timeout=HANG_LIMIT)


def expect(actual: object, expected: object) -> None:
    assert actual == expected, f"expected {expected!r:.2000}, but got {actual!r:.2000}"


def lookup(order: int, content: str | None = None) -> tuple[str, dict[str, int]]:
    """Returns a call of the tool, which fails unless the order has a content."""
    if content:
        Path(f"order-{order}.txt").write_text(content)
    return "lookup", {"order": order}


def refund(order: int, amount: int) -> tuple[str, dict[str, int]]:
    return "refund", {"order": order, "amount": amount}


class Worker:
    """The process of a recipe, and its model."""

    def __init__(self, command: tuple[str, ...], model: ScriptedModel) -> None:
        self._command = command
        self._model = model

    def start(self) -> None:
        environment = os.environ | {
            "OPENAI_API_KEY": "none",
            "OPENAI_BASE_URL": self._model.url,
            "no_proxy": "*",
            "PYTHONPATH": f"{HERE / 'loopback'}:{os.environ['PYTHONPATH']}",
            "NODE_OPTIONS": f"--import={(HERE / 'loopback/preload.mjs').as_uri()}",
        }
        with TOOL_LOG.open("a") as log:
            self._process = subprocess.Popen(self._command, env=environment, stdout=log)

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        self._process.send_signal(how)
        try:
            self._process.wait(HANG_LIMIT)
        finally:
            self._process.kill()

    def until(self, find: Callable[[], _T | None]) -> _T:
        end = time.monotonic() + HANG_LIMIT
        while not (found := find()):
            assert self._process.poll() is None, "the worker has ended"
            assert time.monotonic() < end, "the job does not go on"
            time.sleep(0.01)
        return found

    def request(self) -> Completion:
        return self.until(self._model.poll)

    def conclude(self, job: unibus.sync.Job, *calls: str) -> Completion:
        """Lets the model end a job, checks which tools have run since the last one, and returns the last request."""
        last = self.request()
        last.say("All ", "done.").finish()
        expect(job.result(timeout=HANG_LIMIT).text, "All done.")
        expect(sorted(TOOL_LOG.read_text().splitlines()), sorted(calls))
        TOOL_LOG.write_text("")
        return last


def commands_of_the_page(room: unibus.sync.Room, worker: Worker) -> None:
    job = room.job(type_commands("job submit", after='echo "$id"').strip())
    worker.request().finish(lookup(17), refund(17, 48))
    worker.until(job.question)
    with ThreadPoolExecutor() as terminal:
        printed = terminal.submit(type_commands, "job answer", before=f"id={job.id}")
        worker.conclude(job, "lookup 17", "refund 17 48")
    assert re.search(r"(?s)Refund \*\*48 EUR\*\* for order 17\?.*All done\.", printed.result()), printed.result()

    job = room.submit("agent", "Once more", group="anna")
    worker.request().finish(refund(17, 48))
    worker.until(job.question)
    subprocess.run([sys.executable, "approve.py"], input=b"decline", stdout=subprocess.DEVNULL, check=True, timeout=HANG_LIMIT)
    expect(worker.conclude(job).contents("tool")[1:], ["Refunded.", "Declined. Checked by phone."])


def failing_tool_kill_two_questions_and_new_code(room: unibus.sync.Room, worker: Worker) -> None:
    job = room.submit("agent", "Refund both")
    worker.request().finish(lookup(1, "A lamp"), lookup(404))
    broken = worker.request().say("Let me ")
    with job.output() as parts:
        expect(next(part.text for part in parts if part.text), "Let me ")
    assert "order-404.txt" in broken.contents("tool")[1], broken.messages

    worker.stop(signal.SIGKILL)
    broken.close()
    worker.start()
    repeated = worker.request()
    expect(repeated.messages, broken.messages)
    repeated.say("I will ", "ask.").finish(refund(1, 48), lookup(2, "A desk"), refund(2, 480))
    first = worker.until(job.question)
    job.answer("Approve", question=first.id)
    second = worker.until(lambda: (question := job.question()) and question.id != first.id and question)
    expect({first.text, second.text}, {"Refund **48 EUR** for order 1?", "Refund **480 EUR** for order 2?"})

    worker.stop()
    save_programs(PAGE.replace("You settle complaints.", "Be brief.").replace("Refund **", "Repay **"))
    job.answer("Approve", question=second.id)
    worker.start()
    reworded = worker.until(job.question)
    expect(reworded.text, second.text.replace("Refund", "Repay"))
    job.answer("Decline", comment="Too late.", question=reworded.id)

    last = worker.conclude(job, "lookup 1", "lookup 404", "lookup 2", "refund 1 48" if "order 1" in first.text else "refund 2 480")
    expect(last.contents("system"), ["Be brief."])
    expect(last.contents("assistant"), ["", "I will ask."])
    expect(sorted(last.contents("tool")[2:]), ["A desk", "Declined. Too late.", "Refunded."])


def broken_stream_and_missing_argument(room: unibus.sync.Room, worker: Worker) -> None:
    job = room.submit("agent", "Refund something", backoff=0.01)
    worker.request().finish(lookup(1, "A lamp"), ("refund", {"order": 1}))
    worker.request().say("Half a ").close()
    last = worker.conclude(job, "lookup 1")
    expect(last.contents("assistant"), [""])
    assert "amount" in "".join(last.contents("tool")), last.messages


def hundred_turns_and_their_replay(room: unibus.sync.Room, worker: Worker) -> None:
    job = room.submit("agent", "Read all orders")
    for order in range(100):
        worker.request().finish(lookup(order, f"Item {order}"))
    worker.request().finish(refund(99, 5))
    job.answer("Approve", question=worker.until(job.question).id)
    last = worker.conclude(job, *(f"lookup {order}" for order in range(100)), "refund 99 5")
    expect(last.contents("tool"), [*(f"Item {order}" for order in range(100)), "Refunded."])


def conversation_of_a_megabyte(room: unibus.sync.Room, worker: Worker) -> None:
    texts = ["".join(f'{order} "lämp" 💡 {line:08}\n' for line in range(22_000)) for order in range(2)]
    assert len("".join(texts).encode()) > 1 << 20
    for order, text in enumerate(texts):
        job = room.submit("agent", f"Read {order}", group="long")
        worker.request().finish(lookup(order, text))
        worker.conclude(job, f"lookup {order}")
    last = worker.conclude(room.submit("agent", "Sum up", group="long"))
    expect(last.contents("user"), ["Read 0", "Read 1", "Sum up"])
    expect(last.contents("assistant"), ["", "All done."] * 2)
    expect(last.contents("tool"), texts)


SCENES = [
    failing_tool_kill_two_questions_and_new_code,
    broken_stream_and_missing_argument,
    hundred_turns_and_their_replay,
    conversation_of_a_megabyte,
]


def main(tier: str, *command: str) -> None:
    os.environ["XDG_CONFIG_HOME"] = str(Path("config").absolute())
    socket.setdefaulttimeout(HANG_LIMIT)
    save_programs(PAGE)
    type_commands("room create")
    with socket.create_server(("127.0.0.1", 0)) as server:
        worker = Worker(command, ScriptedModel(server))
        worker.start()
        try:
            with unibus.sync.connect() as bus:
                for scene in [commands_of_the_page, *SCENES] if tier == "full" else SCENES:
                    start = time.monotonic()
                    scene(bus.room("team.jobs"), worker)
                    print(f"{scene.__name__}: {time.monotonic() - start:.1f} s", flush=True)
        finally:
            worker.stop()


if __name__ == "__main__":
    main(*sys.argv[1:])

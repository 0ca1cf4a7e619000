"""Runs each agent of a program in law/ in its framework alone and as turns, and compares the outcome with the table in the guide.

The worker is killed whenever all open turns have parked at a question. The program has the argument `alone` or `turns`. For the row
number N, it appends each request to a model and each effect to the file N.alone or N.turns. The current directory takes those files.
"""

import argparse
import asyncio
import base64
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import unibus
from actors import HANG_LIMIT, WORKER_LOG, Worker
from run_trials import shared_gateway
from unibus.testing import TestBus

GUIDE = Path(__file__).resolve().parents[4] / "docs/guides/agent-frameworks.md"
VERDICTS = re.compile(r"same|warning|refused")


class LawWorker(Worker):
    def __init__(self, command: list[str]) -> None:
        self.command = command

    def start(self) -> None:
        Path("ready").unlink(missing_ok=True)
        with WORKER_LOG.open("a") as log:
            self._process = subprocess.Popen(self.command, stdout=log, stderr=log)


class Talk:
    """The turns of one row. A first turn that exceeds the recall has no second."""

    def __init__(self, number: str, row: dict[str, Any]) -> None:
        self.number = number
        self.row = row
        self.asking: unibus.Job | None = None
        self.goes_on = asyncio.Event()
        self.questions = 0
        self.results: list[str] = []

    async def run(self, queue: unibus.Room) -> None:
        file = self.row.get("file")
        first = unibus.Content(base64.b64decode(file[1]), file[0]) if file else "Refund 17, anna@example.com"
        for message in [first] if self.row.get("only_first") else [first, "Thanks"]:
            job = await queue.submit(f"row{self.number}", message, group="anna" + self.number, attempts=1, headers={"user": "Anna"})
            end = time.monotonic() + HANG_LIMIT
            while (phase := (await job.info()).phase) not in ("done", "failed"):
                assert time.monotonic() < end, f"{self.row['title']} does not go on"
                if phase == "delayed" and await job.question():
                    self.asking = job
                    await self.goes_on.wait()
                    self.goes_on.clear()
                await asyncio.sleep(0.5)
            try:
                self.results.append((await job.result()).text)
            except unibus.CallError as error:
                self.results.append(error.code if "fails" in self.row else f"{error.code}: {error.message}")

    def lines(self, mode: str) -> list[str]:
        path = Path(f"{self.number}.{mode}")
        return sorted(path.read_text().splitlines()) if path.exists() else []

    def verdict(self, log: str) -> str:
        said, keys = self.row.get("says"), [line.split() for line in self.lines("keys")]
        if said and re.search(f"agent-unsupported.*{said}|{said}.*agent-unsupported", "\n".join([*self.results, log])):
            return "refused"
        if said:
            return "warning" if re.search(said, log) else f"silent about {said!r}"
        if not len({call for call, _ in keys}) == len({key for _, key in keys}) == len(set(map(tuple, keys))):
            return f"keys that are shared or have changed: {keys}"
        if self.questions != self.row.get("questions", 1):
            return f"{self.questions} questions, and the results {self.results}"
        alone = [*self.lines("alone"), *map(comparable, self.row["results"])]
        turns = [*self.lines("turns"), *map(comparable, self.results)]
        differences = [f"\n  alone {a:.3000}\n  turns {b:.3000}" for a, b in zip(alone, turns, strict=False) if a != b]
        return (
            "same" if alone == turns else f"silently wrong, with {len(alone)} and {len(turns)} lines: {differences[:1] and differences[0]}"
        )


def comparable(result: str) -> str:
    return json.dumps(json.loads(result)) if result.startswith("{") else result


async def talk_with_kills(talks: list[Talk], first: list[str], later: list[str]) -> None:
    async with unibus.connect() as bus:
        queue = await bus.create_room("team.jobs", queue=True, history=unibus.Retention(max_bytes=256 << 20))
        (worker := LawWorker(first)).start()
        try:
            await worker.until(Path("ready").exists)
            served = json.loads(await asyncio.to_thread(Path("ready").read_text))
            tasks = {asyncio.create_task(talk.run(queue)): talk for talk in talks if talk.number in served}
            while True:
                await worker.until(lambda: all(task.done() or talk.asking for task, talk in tasks.items()))
                if all(task.done() for task in tasks):
                    break
                worker.kill()
                if worker.command != later:
                    WORKER_LOG.rename("first-worker.log")
                worker.command = later
                worker.start()
                for talk in filter(lambda each: each.asking, talks):
                    await talk.asking.answer("Approve", question=(await talk.asking.question()).id)
                    talk.questions += 1
                await worker.until(Path("ready").exists)
                for talk in filter(lambda each: each.asking, talks):
                    talk.asking = None
                    talk.goes_on.set()
            await asyncio.gather(*tasks)
        finally:
            worker.kill()


def promised(column: str) -> dict[str, str]:
    rows = [[cell.strip() for cell in line.split("|")[1:-1]] for line in GUIDE.read_text().splitlines() if line.startswith("|")]
    index = rows[0].index(column)
    return {row[0]: found[0] for row in rows if len(row) == len(rows[0]) and (found := VERDICTS.match(row[index]))}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("column", help="the framework, as the table names it")
    parser.add_argument("command", nargs="+")
    parser.add_argument("--only", default="", help="a pattern for the titles of rows")
    parser.add_argument(
        "--first", type=lambda words: words.split(":"), help="another worker until the first kill, with colons between its words"
    )
    options = parser.parse_args()
    os.environ["ONLY"] = options.only
    subprocess.run([*options.command, "alone"], check=True, timeout=HANG_LIMIT)
    talks = [Talk(number, row) for number, row in json.loads(Path("rows.json").read_text()).items()]
    with TestBus() as node:
        os.environ["UNIBUS_PROFILE"] = node.profile("admin")
        with shared_gateway():
            asyncio.run(talk_with_kills(talks, [*(options.first or options.command), "turns"], [*options.command, "turns"]))
    log = WORKER_LOG.read_text()
    found = {talk.row["title"]: talk.verdict(log) for talk in talks}
    expected = {title: verdict for title, verdict in promised(options.column).items() if re.search(options.only, title)}
    print(*(f"{talk.row['title']}: {found[talk.row['title']]}, {talk.questions} kills" for talk in talks), sep="\n")
    claimed = "|".join(["tried again|tries '.*' again", *(talk.row[key] for talk in talks for key in ("says", "logs") if key in talk.row)])
    unclaimed = [line for line in log.splitlines() if line and not re.search(claimed, line)]
    if found != expected or not found or unclaimed:
        wrong = sorted(title for title in {*found, *expected} if found.get(title) != expected.get(title))
        sys.exit("\n".join([f"These rows differ from the guide: {wrong}. No row expects these lines of the log:", *unclaimed[:80]]))


if __name__ == "__main__":
    main()

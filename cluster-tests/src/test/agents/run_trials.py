"""Takes an agent through its trials, on a node of its own, in the current directory. That must be empty but for `node_modules`."""

import argparse
import asyncio
import contextlib
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
import traceback
from collections.abc import Awaitable, Callable, Iterator
from pathlib import Path
from typing import TypeVar

import kill_trials
import trials
import unibus
from actors import WORKER_LOG, Customer, ForkedWorker, Worker
from scripted_model import ScriptedModel
from unibus.testing import TestBus

HERE = Path(__file__).resolve().parent
SDK = HERE.parents[3] / "sdk"
MISLEADING_WARNINGS = re.compile(r"waits after its step|in vain|without its stored step|uses the name|already waits|never retrieved")

_T = TypeVar("_T")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("interpreter")
    parser.add_argument("program", help="an example of either library")
    parser.add_argument("--tier", choices=["ci", "full"], default="ci", help="full has two minutes of 429, and cold restarts")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    parser.add_argument("--only", default="", help="a pattern for the names of trials")
    return parser.parse_args()


def copy_program(program: str) -> None:
    """Copies an example as it is, except for the functions that stand for a database and a bank."""
    shutil.copy(HERE / "backend.py", ".")
    if program.endswith(".ts"):
        shutil.copytree(SDK / "typescript/examples/agents", ".", dirs_exist_ok=True)
        shutil.copy(HERE / "shop.ts", ".")
    else:
        shutil.copytree(SDK / "python/examples/agents", ".", dirs_exist_ok=True)
        with open("shop.py", "a") as shop:
            shop.write("from backend import pay_back, read_order\n")


@contextlib.contextmanager
def shared_gateway() -> Iterator[None]:
    """Spares each new worker the start of Java. The gateway ends with the input of its command."""
    with tempfile.TemporaryDirectory(dir="/tmp") as directory:  # TMPDIR may be too long for a socket
        command = ["unibus", "gateway", "--socket", f"{directory}/socket", "--", "sh", "-c", "echo ready; exec cat"]
        with (
            subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=2) as log,  # ends with the gateway, which outlives its command
            subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log.stdin) as gateway,
        ):
            assert gateway.stdout.readline() == b"ready\n"
            os.environ["UNIBUS_GATEWAY"] = f"{directory}/socket"
            yield


async def passes(trial: Callable[[_T], Awaitable[None]], actor: _T) -> bool:
    start = time.monotonic()
    try:
        await trial(actor)
    except Exception:
        print(f"FAILED {trial.__name__}\n{traceback.format_exc()}", flush=True)
        return False
    print(f"passed {trial.__name__} in {time.monotonic() - start:.1f} s", flush=True)
    return True


async def all_pass(options: argparse.Namespace) -> bool:
    kind = ForkedWorker if options.tier == "ci" and Path(options.program).match("with_*.py") else Worker
    is_chosen = re.compile(options.only).search
    async with ScriptedModel() as model, unibus.connect() as bus:
        queue = await bus.create_room("team.jobs", queue=True)
        worker = kind([options.interpreter, options.program], queue, model, busy_seconds=120 if options.tier == "full" else 4)
        worker.start()
        try:
            verdicts = await asyncio.gather(*(passes(each, Customer(worker)) for each in trials.ALL if is_chosen(each.__name__)))
            verdicts += [await passes(each, worker) for each in kill_trials.ALL if is_chosen(each.__name__)]
        finally:
            worker.kill()
    return set(verdicts) == {True}


def main() -> None:
    options = parse_options()
    print(f"--seed {options.seed}", flush=True)
    random.seed(options.seed)
    copy_program(options.program)
    with TestBus() as node:
        os.environ["UNIBUS_PROFILE"] = node.profile("admin")
        with shared_gateway() if options.tier == "ci" else contextlib.nullcontext():
            has_passed = asyncio.run(all_pass(options))
    log = WORKER_LOG.read_text()
    if not has_passed:
        sys.exit(f"The worker's log ends with:\n{log[-20_000:]}")
    if warnings := [line for line in log.splitlines() if MISLEADING_WARNINGS.search(line)]:
        sys.exit("\n".join(["The worker has warned of a right program:", *warnings]))


if __name__ == "__main__":
    main()

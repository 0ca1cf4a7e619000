"""Runs `unibus work` for the tests."""

import asyncio
import contextlib
import os
import signal
import subprocess
import sys
from collections.abc import AsyncIterator
from dataclasses import dataclass

from tests import ROOT


@dataclass
class WorkerProcess:
    process: asyncio.subprocess.Process
    log: str = ""

    async def says(self, text: str) -> str:
        """Waits until the output has a text, and returns the rest of its line."""
        assert self.process.stdout
        while text not in self.log:
            line = await self.process.stdout.readline()
            assert line, f"the worker has ended without {text!r}:\n{self.log}"
            self.log += line.decode()
        return self.log.partition(text)[2].partition("\n")[0]


@contextlib.asynccontextmanager
async def work(*arguments: str, directory: str | os.PathLike[str] = ROOT, **variables: str) -> AsyncIterator[WorkerProcess]:
    process = await asyncio.create_subprocess_exec(
        sys.executable,
        *("-m", "unibus", "work", *arguments),
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        cwd=directory,
        env=os.environ | variables,
        start_new_session=True,
    )
    try:
        yield WorkerProcess(process)
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        await process.communicate()

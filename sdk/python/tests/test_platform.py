"""Tests the code for Windows that also runs elsewhere. WindowsBundlesIT runs the rest under Wine."""

import subprocess
import sys
import threading
from unittest import mock

import unibus
from tests.harness import TIMEOUT, Test, asynchronous, eventually, script

WITHOUT_FORK = """
import asyncio, concurrent.futures.thread, os, random, signal
del os.fork, os.register_at_fork, os.killpg, os.setsid, os.getuid, os.O_NONBLOCK, signal.SIGKILL, signal.SIGPIPE
import unibus, unibus.sync, unibus.testing
"""


class PlatformTest(Test):
    def test_import_needs_no_fork(self) -> None:
        subprocess.run([sys.executable, "-c", WITHOUT_FORK], check=True, timeout=TIMEOUT)

    @asynchronous
    async def test_threads_report_the_last_words(self) -> None:
        with self.assertLogs("unibus.gateway"), self.fails("gateway-lost", "status 78, after it wrote:\n  got {"):
            await self.connect_with_threads('read -r line; echo "got $line" >&2; exit 78', TIMEOUT)

    @asynchronous
    async def test_threads_end_with_a_killed_gateway(self) -> None:
        with self.fails("gateway-timeout"):
            await self.connect_with_threads("sleep 600", 0.1)

    async def connect_with_threads(self, gateway: str, timeout: float) -> None:
        try:
            with mock.patch("unibus._process.LOOPS_HAVE_PIPES", False):
                await unibus.connect("bot", executable=script(gateway), timeout=timeout)
        finally:
            await eventually(lambda: not any(thread.name.startswith("unibus gateway") for thread in threading.enumerate()))

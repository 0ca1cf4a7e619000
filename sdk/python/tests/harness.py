"""One node, two connected people and one event loop for all tests, each started when first needed."""

import asyncio
import atexit
import contextlib
import functools
import os
import signal
import subprocess
import sys
import tempfile
import unittest
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from pathlib import Path
from typing import Any, TypeVar
from unittest import mock

import unibus
from tests import ROOT
from unibus._bus import Connecting
from unibus.testing import TestBus

LAUNCHER = Path(os.environ.get("SDK_TEST_UNIBUS", ROOT / "../../bin/unibus")).absolute()
SHARED = bool(os.environ.get("SDK_TEST_SHARED"))
"""Whether each user has one shared gateway, through which all its buses and programs connect."""
TIMEOUT = 120
"""The seconds of each wait for something that must happen. This limit only ends a test that hangs."""
SMALL = unibus.Retention(max_bytes=16 << 20)
"""The size of most queues. All tests share one node, which holds only 27 of the default size."""

_T = TypeVar("_T")
_Test = TypeVar("_Test", bound=unittest.TestCase)

_cleanup = contextlib.ExitStack()
atexit.register(_cleanup.close)
HOME = Path(_cleanup.enter_context(tempfile.TemporaryDirectory(prefix="unibus-python-")))
_loop = _cleanup.enter_context(contextlib.closing(asyncio.new_event_loop()))
asyncio.set_event_loop(_loop)

for _name in ("UNIBUS_PROFILE", "UNIBUS_IDENTITY", "UNIBUS_URL", "UNIBUS_CONFIG", "UNIBUS_GATEWAY"):
    os.environ.pop(_name, None)
(HOME / "bin").mkdir()
(HOME / "bin/unibus").symlink_to(LAUNCHER)
os.environ.update(
    XDG_CONFIG_HOME=str(HOME / "config"),
    XDG_STATE_HOME=str(HOME / "state"),
    PATH=f"{HOME / 'bin'}{os.pathsep}{os.environ['PATH']}",
    PYTHONPATH=str(ROOT / "src"),
)


def run(coroutine: Coroutine[Any, Any, _T], seconds: float = TIMEOUT) -> _T:
    return _loop.run_until_complete(asyncio.wait_for(coroutine, seconds))


def asynchronous(test: Callable[[_Test], Coroutine[Any, Any, None]]) -> Callable[[_Test], None]:
    @functools.wraps(test)
    def blocking(self: _Test) -> None:
        run(test(self))

    return blocking


async def eventually(condition: Callable[[], object]) -> None:
    while not condition():  # noqa: ASYNC110 - other processes have no event to wait for
        await asyncio.sleep(0.01)


async def waiting(job: unibus.Job, awaited: str) -> unibus.JobInfo:
    """Returns the state of a job once it waits for ``children``, or for the signal of that name."""
    while True:
        info = await job.info()
        if awaited in (info.waits_for, info.awaited_signal):
            return info
        assert info.phase in ("waiting", "delayed", "running"), info
        await asyncio.sleep(0.02)


def needs_private_gateway(test: _T) -> _T | None:
    """Leaves out a test of the child process itself, if the gateways are shared."""
    return None if SHARED else test


def socket_path() -> str:
    return f"{_cleanup.enter_context(tempfile.TemporaryDirectory(dir='/tmp'))}/socket"  # TMPDIR may be too long for a socket


@contextlib.contextmanager
def shared_gateway(profile: str, socket: str, *options: str) -> Iterator[subprocess.Popen[bytes]]:
    """Runs a gateway, which ends with the input of its command, and so at the latest with this process."""
    command = ["unibus", "gateway", "--profile", profile, "--socket", socket, *options, "--", "sh", "-c", "echo ready; exec cat"]
    with (
        subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=2) as log,  # ends with the gateway, which outlives its command
        subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log.stdin) as gateway,
    ):
        assert gateway.stdout
        assert gateway.stdout.readline() == b"ready\n"
        yield gateway


class SuiteBus(TestBus):
    """A test bus whose clients follow `SHARED`."""

    def __init__(self) -> None:
        super().__init__()
        self._gateways = contextlib.ExitStack()
        self._sockets: dict[str, str] = {}

    def variables(self, name: str) -> dict[str, str]:
        """Returns the environment in which a program acts as this user."""
        profile = self.profile(name)
        if not SHARED:
            return {"UNIBUS_PROFILE": profile}
        if profile not in self._sockets:
            self._sockets[profile] = socket_path()
            self._gateways.enter_context(shared_gateway(profile, self._sockets[profile]))
            atexit.register(self._gateways.close)  # runs before the node stops
        return {"UNIBUS_PROFILE": profile, "UNIBUS_GATEWAY": self._sockets[profile]}

    def connect(self, name: str) -> Connecting:
        with mock.patch.dict(os.environ, self.variables(name)):
            return unibus.connect(executable="/absent") if SHARED else super().connect(name)

    def close(self) -> None:
        self._gateways.close()
        super().close()


users = SuiteBus()


def _connect(name: str) -> unibus.Bus:
    async def connect() -> unibus.Bus:
        return await users.connect(name)

    bus = run(connect())
    atexit.register(lambda: run(bus.aclose()))  # runs before the node stops
    return bus


@functools.cache
def people() -> tuple[unibus.Bus, unibus.Bus]:
    """Returns Alice, an admin, and Bob, whose profile programs use by default."""
    os.environ.update(users.variables("bob"))
    return _connect("admin"), _connect("bob")


class Test(unittest.TestCase):
    @contextlib.contextmanager
    def fails(self, code: str, text: str = "") -> Iterator[None]:
        with self.assertRaises(unibus.UnibusError) as caught:
            yield
        self.assertEqual(caught.exception.code, code, caught.exception)
        self.assertIn(text, caught.exception.message)


class BusTest(Test):
    alice: unibus.Bus
    bob: unibus.Bus

    @classmethod
    def setUpClass(cls) -> None:
        cls.alice, cls.bob = people()

    @classmethod
    async def shared_room(
        cls, subject: str | None = None, *, history: bool = False, queue: bool = False
    ) -> tuple[unibus.Room, unibus.Room]:
        """Returns a new room as Alice has it, and as Bob has it."""
        room = await cls.alice.create_room(subject, history=SMALL if queue else history, queue=queue, name="alice")
        await room.invite(cls.bob.endpoint, name="bob")
        return room, await cls.bob.room(room.id)


@contextlib.asynccontextmanager
async def program(*arguments: str | Path, **variables: str) -> AsyncIterator[asyncio.subprocess.Process]:
    """Runs Python in a process group of its own, and kills what is left of that."""
    pipe = subprocess.PIPE
    process = await asyncio.create_subprocess_exec(
        sys.executable, *arguments, stdin=pipe, stdout=pipe, start_new_session=True, cwd=HOME, env=os.environ | variables
    )
    try:
        yield process
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        await process.communicate(b"")


async def next_line(process: asyncio.subprocess.Process) -> str:
    assert process.stdout
    return (await process.stdout.readline()).decode().rstrip()


def script(body: str) -> Path:
    """Writes a shell script to use as `executable`."""
    path = Path(tempfile.mkdtemp(dir=HOME), "unibus")
    path.write_text(f"#!/bin/sh\n{body}\n")
    path.chmod(0o700)
    return path


def watched_launcher() -> tuple[Path, Callable[[], int]]:
    """Returns a launcher, and a function that gives the process id of its latest start."""
    path = script('echo $$ >"$0.pid"; exec unibus "$@"')
    return path, lambda: int(path.with_suffix(".pid").read_text())


def is_running(pid: int) -> bool:
    state = subprocess.run(["ps", "-o", "stat=", "-p", str(pid)], capture_output=True, text=True, check=False).stdout.strip()
    return bool(state) and not state.startswith("Z")

"""The gateway that several programs share, at the Unix socket that ``UNIBUS_GATEWAY`` names."""

from __future__ import annotations

import asyncio
import contextlib
import os
import re
import socket
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from . import _wire
from ._errors import GatewayError, UnibusError
from ._identity import naming_variable, seed_digest
from ._platform import require_posix
from ._transport import EXIT_SECONDS, Transport, keep_from_children, whole_lines
from ._wire import Json

_PATIENCE_SECONDS = 10
_RETRY_SECONDS = 0.05
_ADDRESS_BYTES = 103  # on macOS; Linux has 107
_PULSE = _wire.line({"method": "pulse", "params": {}})


class SharedGateway:
    """The socket of one bus, and the identity that each gateway there must have."""

    def __init__(self, path: str, environment: Mapping[str, str]) -> None:
        self.path = path
        self._environment = environment
        self._variable: str | None = None
        self._digest = ""
        self._endpoint = ""

    @staticmethod
    def chosen(named: Mapping[str, str], options: Sequence[str]) -> SharedGateway | None:
        """Returns nothing if these arguments of `connect` lead to a private gateway."""
        flags = {f"--{name}" for name in named} | {str(each).partition("=")[0] for each in options}
        path = _path_of(os.environ.get("UNIBUS_GATEWAY", ""))
        if not path or flags & {"--profile", "--identity"}:
            return None
        require_posix("bad-options", "UNIBUS_GATEWAY", "unset it to get a private gateway")
        if flags:
            raise UnibusError(
                "bad-options",
                f"connect() cannot set the {next(iter(named), 'options')} of the shared gateway in UNIBUS_GATEWAY: "
                "give that to `unibus gateway`, or name a profile to get a private gateway",
            )
        return SharedGateway(str(Path(path).absolute()), dict(os.environ))

    async def prepare(self) -> None:
        self._variable = naming_variable(self._environment)
        if self._variable and not self._digest:
            self._digest = await seed_digest(self._variable, self._environment)

    def check(self, hello: Json) -> None:
        actual = f"the gateway at {self.path} acts as {hello['endpoint']}"
        if self._endpoint not in ("", hello["endpoint"]):
            raise GatewayError("identity-mismatch", f"{actual}, but this bus as {self._endpoint}: start the gateway with that identity")
        if self._digest not in ("", hello.get("seed_sha256")):
            raise GatewayError("identity-mismatch", f"{actual}, but {self._variable} names another identity: unset it, or UNIBUS_GATEWAY")
        self._endpoint = hello["endpoint"]


class GatewaySocket(Transport, asyncio.Protocol):
    """One connection. It holds back all lines but ``hello`` until the gateway has shown the right identity."""

    recovery = "waiting for another gateway"
    holds_back = True

    def __init__(self, shared: SharedGateway, on_lines: Callable[[list[bytes]], None], on_end: Callable[[str], None]) -> None:
        super().__init__(on_lines, on_end)
        self._shared = shared
        self._socket: asyncio.Transport | None = None
        self._hello = b""
        self._partial = bytearray()
        self._pulse: asyncio.TimerHandle | None = None
        self._closed = asyncio.Event()

    def hello_params(self) -> Json:
        params: Json = {"pid": os.getpid(), "pulses": True}
        with contextlib.suppress(OSError):
            params["pid_space"] = os.readlink("/proc/self/ns/pid")
        return params

    def write_hello(self, line: bytes) -> None:
        self._hello = line

    async def start(self, wait_for_node: float) -> None:
        await self._shared.prepare()
        connected = await self._connect(self._loop.time() + _PATIENCE_SECONDS + wait_for_node)
        self.missing = None
        self._socket, _ = await self._loop.create_unix_connection(lambda: self, sock=connected)
        self._socket.write(self._hello)

    async def _connect(self, deadline: float) -> socket.socket:
        """Connects without asyncio, which takes a full backlog for a connection."""
        while True:
            attempt = socket.socket(socket.AF_UNIX)
            keep_from_children(attempt)
            attempt.setblocking(False)
            try:
                attempt.connect(_address(self._shared.path))
            except OSError as error:
                attempt.close()
                self.missing = _missing(self._shared.path, error)
                may_come = isinstance(error, FileNotFoundError | ConnectionRefusedError | BlockingIOError)
                if not may_come or self._loop.time() >= deadline:
                    raise self.missing from None
            else:
                return attempt
            await asyncio.sleep(_RETRY_SECONDS)

    def admit(self, hello: Json) -> None:
        self._shared.check(hello)
        self.holds_back = False
        self._input = self._socket
        self._flush()
        if "pulse_ms" in hello and not self._closed.is_set():
            self._beat(hello["pulse_ms"] / 1000)

    def _beat(self, seconds: float) -> None:
        self._pulse = self._loop.call_later(seconds, self._beat, seconds)
        self.write(_PULSE)

    async def stop(self) -> None:
        if self._socket is None:
            self.give_up(f"was not reached at {self._shared.path}")
            return
        self._flush()
        self._input = None
        with contextlib.suppress(OSError):  # the gateway has gone
            if not self._socket.is_closing():
                self._socket.write_eof()
        overdue = self._loop.call_later(EXIT_SECONDS, self.kill)
        await self._closed.wait()
        overdue.cancel()

    def kill(self) -> None:
        if self._socket and not self._closed.is_set():
            self._socket.abort()

    def data_received(self, data: bytes) -> None:
        self._on_lines(whole_lines(self._partial, data))

    def eof_received(self) -> None:
        self.kill()  # a close would wait until the gateway has read all

    def connection_lost(self, exc: Exception | None) -> None:
        self._closed.set()
        if self._pulse:
            self._pulse.cancel()
        self.give_up(f"closed the connection at {self._shared.path}")


def _path_of(typed: str) -> str:
    """Reads the variable as ``--socket`` reads its value, since no shell expands a file of variables."""
    with contextlib.suppress(OSError):
        if Path(typed).is_socket():
            return typed
    path = re.sub(r"""^(["'])(.*)\1$""", r"\2", typed.strip()).strip()
    path = re.sub(r"^unix:(//)?(?=.)", "", path)
    return re.sub(r"^(~|\$HOME|\$\{HOME\})/", lambda _: os.path.expanduser("~/"), path)


def _address(path: str) -> str:
    """A socket in a deep directory can be reached only by a relative path."""
    return path if len(os.fsencode(path)) <= _ADDRESS_BYTES else min(path, os.path.relpath(path), key=len)


def _missing(path: str, error: OSError) -> GatewayError:
    advice = f"start `unibus gateway --socket {path}`, or unset UNIBUS_GATEWAY to get a private gateway"
    if isinstance(error, PermissionError):
        advice = "run this program as the gateway's user, or in the group that its --socket-group names"
    return GatewayError("gateway-missing", f"cannot reach a gateway at {path} ({error.strerror or error}): {advice}")

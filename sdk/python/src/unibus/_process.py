"""The gateway as a child process that speaks in lines, and that ends when its standard input does."""

from __future__ import annotations

import asyncio
import contextlib
import logging
import os
import socket
import subprocess
from collections import deque
from collections.abc import Callable
from typing import cast

from ._errors import GatewayError
from ._launch import Launch
from ._platform import LOOPS_HAVE_PIPES, kill_tree
from ._threaded_child import ThreadedChild
from ._transport import EXIT_SECONDS, Transport, keep_from_children, whole_lines

_log = logging.getLogger("unibus.gateway")

_LAST_WORDS_SECONDS = 0.2
_SPAWN_SECONDS = 2.0
_STDOUT, _STDERR = 1, 2


class GatewayProcess(Transport, asyncio.SubprocessProtocol):
    """A private gateway. Its output that is not JSON is logged."""

    def __init__(self, launch: Launch, on_lines: Callable[[list[bytes]], None], on_end: Callable[[str], None]) -> None:
        super().__init__(on_lines, on_end)
        self._launch = launch
        self._child: asyncio.SubprocessTransport | None = None
        self._stdin: asyncio.WriteTransport | None = None
        self._partial = {_STDOUT: bytearray(), _STDERR: bytearray()}
        self._last_words: deque[str] = deque(maxlen=10)
        self._exited = asyncio.Event()
        self._ended = asyncio.Event()

    async def start(self, wait_for_node: float) -> None:
        command, environment = await self._launch.prepare(wait_for_node)
        try:
            if LOOPS_HAVE_PIPES:
                await self._start_on_loop(command, environment)
            else:
                self._stdin = ThreadedChild(self, command, environment).input
        except OSError as error:
            raise GatewayError(
                "gateway-missing",
                f"cannot run {command[0]!r}: {error.strerror}. This package needs the command `unibus`: install the bundled wheel, "
                "which contains it, or another package (docs/operation/install.md). "
                "Put it on the PATH, or give connect(executable=...) its path",
            ) from None
        self._input = self._stdin
        self._flush()

    async def _start_on_loop(self, command: list[str], environment: dict[str, str]) -> None:
        theirs, ours = socket.socketpair()
        keep_from_children(ours)
        with theirs:
            os.set_blocking(theirs.fileno(), True)  # which a socket of gevent is not
            self._stdin, _ = await self._loop.create_unix_connection(asyncio.Protocol, sock=ours)
            # In a session of its own the gateway gets no Ctrl-C from the terminal, so the program can still use it while it ends.
            spawn = self._loop.subprocess_exec(
                lambda: self,
                *command,
                stdin=theirs.fileno(),
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                start_new_session=True,
                env=environment,
            )
            spawning = self._loop.create_task(spawn, name="unibus gateway start")
            try:
                await asyncio.shield(spawning)
            except asyncio.CancelledError:  # asyncio would kill only the launcher, and then wait for the Java that has its pipes
                # If the end of `asyncio.run` has cancelled the spawn too, asyncio waits for pipes that it will never connect.
                self._loop.call_later(_SPAWN_SECONDS, spawning.cancel)
                await asyncio.wait([spawning])
                self.kill()
                raise

    async def stop(self) -> None:
        self._flush()
        self._input = None
        if self._stdin and not self._stdin.is_closing():
            with contextlib.suppress(OSError):  # the gateway has gone
                self._stdin.write_eof()  # unlike a close, this takes effect while a forked child has the socket too
        if self._child:
            overdue = self._loop.call_later(EXIT_SECONDS, self.kill)
            await self._ended.wait()
            overdue.cancel()
        else:
            self._drop_stdin()
            self.give_up("did not start")

    def kill(self) -> None:
        if self._child and not self._exited.is_set():
            kill_tree(self._child.get_pid())

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._child = cast("asyncio.SubprocessTransport", transport)

    def pipe_data_received(self, fd: int, data: bytes) -> None:
        messages = []
        for line in whole_lines(self._partial[fd], data):
            if fd == _STDOUT and line.startswith(b"{"):
                messages.append(line)
            else:
                self._report(line)
        self._on_lines(messages)

    def pipe_connection_lost(self, fd: int, exc: Exception | None) -> None:
        if fd == _STDOUT:
            self._loop.call_later(_LAST_WORDS_SECONDS, self._on_silence)

    def process_exited(self) -> None:
        self._exited.set()
        self._loop.call_later(_LAST_WORDS_SECONDS, self._end)  # a child of its own may hold the pipes open

    def connection_lost(self, exc: Exception | None) -> None:
        self._end()

    def _on_silence(self) -> None:
        if not self._exited.is_set():
            self.give_up("closed its output")

    def _report(self, line: bytes | bytearray) -> None:
        if text := line[:2000].decode(errors="replace").rstrip():
            self._last_words.append(text)
            _log.warning("%s", text)

    def _drop_stdin(self) -> None:
        if self._stdin and (not self._stdin.is_closing() or self._stdin.get_write_buffer_size()):
            self._stdin.abort()

    def _end(self) -> None:
        if self._ended.is_set():
            return
        self._ended.set()
        self._report(self._partial[_STDERR])
        status = None
        if self._child:
            status = self._child.get_returncode()
            self._child.close()
        self._drop_stdin()
        how = f"was killed by signal {-status}" if status and status < 0 else f"ended with status {status}"
        self.give_up("\n  ".join([f"{how}, after it wrote:", *self._last_words]) if self._last_words else how)

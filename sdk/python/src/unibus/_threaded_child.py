"""A child process for event loops that cannot serve pipes. Its threads end when it has ended and its input is closed."""

from __future__ import annotations

import asyncio
import contextlib
import io
import queue
import subprocess
import threading
from collections.abc import Callable
from typing import cast

from ._platform import OWN_CONSOLE

_READ_BYTES = 256 << 10
_READS_AHEAD = 16
_LOOK_SECONDS = 1.0


class ThreadedChild(asyncio.SubprocessTransport):
    """Starts a command, and tells a protocol on the running loop what the transport of `subprocess_exec` would."""

    def __init__(self, protocol: asyncio.SubprocessProtocol, command: list[str], environment: dict[str, str]) -> None:
        super().__init__()
        self._loop = asyncio.get_running_loop()
        self._protocol = protocol
        pipe = subprocess.PIPE
        self._process = subprocess.Popen(
            command, bufsize=0, stdin=pipe, stdout=pipe, stderr=pipe, env=environment, start_new_session=True, creationflags=OWN_CONSOLE
        )
        protocol.connection_made(self)
        self.input = _Input(cast("io.FileIO", self._process.stdin))
        self._readers = [_start("output", self._read, 1, self._process.stdout), _start("log", self._read, 2, self._process.stderr)]
        _start("exit", self._await_exit)

    def get_pid(self) -> int:
        return self._process.pid

    def get_returncode(self) -> int | None:
        return self._process.returncode

    def close(self) -> None:
        self.input.close()

    def _read(self, fd: int, pipe: io.FileIO) -> None:
        credit = threading.Semaphore(_READS_AHEAD)

        def deliver(data: bytes) -> None:
            credit.release()
            self._protocol.pipe_data_received(fd, data)

        with contextlib.suppress(OSError), pipe:
            while data := pipe.read(_READ_BYTES):
                while not (self._loop.is_closed() or credit.acquire(timeout=_LOOK_SECONDS)):
                    pass
                self._on_loop(deliver, data)
        self._on_loop(self._protocol.pipe_connection_lost, fd, None)

    def _await_exit(self) -> None:
        while self._process.returncode is None:
            try:
                self._process.wait(_LOOK_SECONDS)
            except subprocess.TimeoutExpired:
                if self._loop.is_closed():
                    self.close()
                elif self._loop.is_running():
                    self._on_loop(lambda: None)  # on Windows, a selector loop notices Ctrl-C only when it wakes
        self._on_loop(self._protocol.process_exited)
        for reader in self._readers:
            reader.join(_LOOK_SECONDS)
        self._on_loop(self._protocol.connection_lost, None)

    def _on_loop(self, callback: Callable[..., object], *arguments: object) -> None:
        try:
            self._loop.call_soon_threadsafe(callback, *arguments)
        except RuntimeError:  # the loop is closed
            self.close()


class _Input(asyncio.WriteTransport):
    """Only its thread closes the pipe, since on Windows a close waits for a write that is under way."""

    def __init__(self, pipe: io.FileIO) -> None:
        super().__init__()
        self._pending: queue.SimpleQueue[bytes | None] = queue.SimpleQueue()
        self._closing = False
        _start("input", self._write_all, pipe)

    def write(self, data: bytes | bytearray | memoryview) -> None:
        self._pending.put(bytes(data))

    def write_eof(self) -> None:
        self.close()

    def is_closing(self) -> bool:
        return self._closing

    def close(self) -> None:
        self._closing = True
        self._pending.put(None)

    def get_write_buffer_size(self) -> int:
        return 0  # there is never anything to abort, since the child's end fails the thread's write

    def _write_all(self, pipe: io.FileIO) -> None:
        with contextlib.suppress(OSError), pipe:  # the exit that follows says more than a broken pipe
            while (data := self._pending.get()) is not None:
                rest = memoryview(data)
                while rest:
                    rest = rest[pipe.write(rest) :]
        self._closing = True


def _start(name: str, work: Callable[..., None], *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=work, args=arguments, name=f"unibus gateway {name}", daemon=True)
    thread.start()
    return thread

"""The child ``unibus test-node``. It ends with its input, and so with this process, however that ends."""

from __future__ import annotations

import atexit
import contextlib
import io
import os
import re
import subprocess
import threading
from typing import cast

from .._errors import UnibusError
from .._launch import SECRET_VARIABLE
from .._platform import command_line, kill_tree, require_posix
from .._transport import keep_from_children

_ANSWER_SECONDS = 300  # in a checkout, the first start builds the jar
_EXIT_SECONDS = 20

_lock = threading.Lock()
_nodes: dict[tuple[int, str], _Node] = {}


def ask(executable: str, request: str) -> str:
    """Sends a request to the node of this process, which it starts if none runs, and returns the result."""
    require_posix("test-node", "a test bus", "use the fakes")
    key = os.getpid(), executable
    with _lock:
        if key not in _nodes or not _nodes[key].is_running():
            _nodes[key] = _Node(command_line(executable, "test-node"))
        return _nodes[key].ask(request)


class _Node:
    def __init__(self, command: list[str]) -> None:
        pipe = subprocess.PIPE
        env = {name: value for name, value in os.environ.items() if name != SECRET_VARIABLE}
        try:
            self._process = subprocess.Popen(
                command, bufsize=0, stdin=pipe, stdout=pipe, stderr=subprocess.STDOUT, start_new_session=True, env=env
            )
        except OSError as error:
            advice = "Install unibus (docs/operation/install.md) and put it on the PATH, or give TestBus(executable=...) its path"
            raise UnibusError("test-node", f"cannot run {command[0]!r}: {error.strerror}. {advice}") from None
        self._input = cast("io.FileIO", self._process.stdin)
        self._output = cast("io.FileIO", self._process.stdout)
        keep_from_children(self._input)
        atexit.register(self._stop)
        try:
            self._read_result()
        except UnibusError:
            self._stop()
            raise

    def is_running(self) -> bool:
        return self._process.poll() is None

    def ask(self, request: str) -> str:
        with contextlib.suppress(BrokenPipeError):  # its last words say more
            self._input.write(re.sub("[\r\n]", " ", request).encode() + b"\n")
        return self._read_result()

    def _read_result(self) -> str:
        overdue = threading.Timer(_ANSWER_SECONDS, self._kill)
        overdue.start()
        try:
            kind, _, text = self._read_answer().partition(" ")
        except BaseException:
            self._stop()  # or the next request would get this one's answer
            raise
        finally:
            overdue.cancel()
        if kind == "error":
            raise UnibusError("test-node", f"the test node reports: {text}")
        return text

    def _read_answer(self) -> str:
        failure = [f"the test node has ended or did not answer within {_ANSWER_SECONDS} s"]
        for data in self._output:
            line = data.decode(errors="replace").rstrip("\n")
            if line.startswith(("ok ", "error ")):
                return line
            failure.append(line)
        raise UnibusError("test-node", "\n  ".join(failure))

    def _stop(self) -> None:
        self._input.close()
        try:
            self._process.wait(_EXIT_SECONDS)
        except subprocess.TimeoutExpired:
            self._kill()
            self._process.wait(_EXIT_SECONDS)
        self._output.close()

    def _kill(self) -> None:
        kill_tree(self._process.pid)

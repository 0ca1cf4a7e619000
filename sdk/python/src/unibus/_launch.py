"""The command and the environment with which the gateways of one bus start."""

from __future__ import annotations

import asyncio
import math
import os
import stat
from collections.abc import Sequence

from ._errors import UnibusError
from ._platform import LOOPS_HAVE_PIPES, command_line

SECRET_VARIABLE = "UNIBUS_PROFILE_SECRET"

_PIPE_SECONDS = 30
_PIPE_BYTES = 100_000  # Linux allows a variable 128 KiB


class Launch:
    """Reads a profile from a pipe itself, since no gateway inherits the pipe, and a later one would find it empty."""

    def __init__(self, executable: str, named: dict[str, str], options: Sequence[str]) -> None:
        self._executable = executable
        self._named = named
        self._options = options
        self._piped = ""

    async def prepare(self, wait_for_node: float = 0) -> tuple[list[str], dict[str, str]]:
        named, environment = dict(self._named), {**os.environ, "GATEWAY_IGNORE_SIGNALS": "1"}
        chosen = named.get("profile", "" if environment.get("UNIBUS_IDENTITY") else environment.get("UNIBUS_PROFILE", ""))
        if not self._piped and "identity" not in named and is_pipe(chosen):
            self._piped = await read_pipe(chosen)
        if self._piped:
            environment |= {SECRET_VARIABLE: self._piped, "UNIBUS_PROFILE": ""}
            if named.pop("profile", None):  # as an option, it counts for more than these variables
                environment.pop("UNIBUS_URL", None)
                if environment.pop("UNIBUS_IDENTITY", None):
                    environment.pop("UNIBUS_STATE", None)
        if wait_for_node:
            named["wait-for-node"] = f"{math.ceil(wait_for_node)}s"
        given = [f"--{name}={value}" for name, value in named.items()]
        return command_line(self._executable, "gateway", "--stdio", *given, *self._options), environment


def is_pipe(profile: str) -> bool:
    """Leaves it to the gateway to refuse a pipe into which all users can write."""
    mode = os.stat(profile).st_mode if LOOPS_HAVE_PIPES and ("/" in profile or "." in profile) and os.path.exists(profile) else 0
    return stat.S_ISFIFO(mode) and not mode & stat.S_IWOTH


async def read_pipe(path: str) -> str:
    try:
        content = await asyncio.wait_for(_read_to_end(path), _PIPE_SECONDS)
    except asyncio.TimeoutError:
        reason = f"no program has written and closed the pipe within {_PIPE_SECONDS} s"
    except OSError as error:
        reason = str(error.strerror)
    else:
        if 0 < len(content) < _PIPE_BYTES and 0 not in content:
            return os.fsdecode(content)
        reason = "the pipe holds no profile in UTF-8" if content else "the pipe is empty: its writer has failed, or it was read before"
    raise UnibusError("no-identity", f"cannot use the profile {path}: {reason}")


async def _read_to_end(path: str) -> bytes:
    reader = asyncio.StreamReader()
    pipe = os.fdopen(os.open(path, os.O_RDONLY | os.O_NONBLOCK), "rb", 0)
    transport, _ = await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), pipe)
    try:
        return await reader.readexactly(_PIPE_BYTES)
    except asyncio.IncompleteReadError as end:
        return end.partial
    finally:
        transport.close()

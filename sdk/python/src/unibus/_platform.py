"""All that differs between POSIX systems and Windows."""

from __future__ import annotations

import base64
import contextlib
import os
import re
import signal
import subprocess
from collections.abc import Callable, Sequence

from ._errors import UnibusError

_WINDOWS = os.name == "nt"
_BUNDLE = os.path.abspath(os.path.join(__file__, "../../unibus_bundle"))
_JAVA_VARIABLES = ("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "UNIBUS_JAVA_OPTS")

LOOPS_HAVE_PIPES = not _WINDOWS
"""Whether each event loop can serve a pipe."""

STOP_SIGNAL: int = getattr(signal, "SIGBREAK", signal.SIGTERM)
"""The signal that asks a worker to drain. On Windows, no other process can send SIGTERM."""

OWN_CONSOLE: int = getattr(subprocess, "CREATE_NO_WINDOW", 0)
"""The `creationflags` that keep Ctrl-C from a child on Windows, as `start_new_session` does elsewhere."""

DIRECTORY_ENDINGS = ("/", "/.", os.sep, f"{os.sep}.")


def at_fork(**hooks: Callable[[], object]) -> None:
    if hasattr(os, "register_at_fork"):
        os.register_at_fork(**hooks)


def require_posix(code: str, feature: str, alternative: str) -> None:
    if _WINDOWS:
        raise UnibusError(code, f"{feature} does not work on Windows: {alternative}, or run this program in WSL")


def kill_tree(pid: int) -> None:
    """Kills a child that has a session of its own, and the Java that it may have started."""
    with contextlib.suppress(OSError):
        if _WINDOWS:
            os.kill(pid, signal.SIGTERM)  # the launchers there take Java with them
        else:
            os.killpg(pid, signal.SIGKILL)


def command_line(executable: str, *arguments: str) -> list[str]:
    """Returns the command of the bundled wheel in place of the plain name ``unibus``, and any other name or path as it is."""
    bundled = os.path.join(_BUNDLE, r"runtime\bin\java.exe" if _WINDOWS else "bin/unibus")
    if executable != "unibus" or not os.path.exists(bundled):
        return [executable, *arguments]
    return [bundled, *(_java_arguments(arguments) if _WINDOWS else arguments)]


def _java_arguments(arguments: Sequence[str]) -> list[str]:
    """Encodes the arguments, since java.exe expands wildcards, and loses the characters that its code page lacks."""
    encoded = base64.urlsafe_b64encode("".join(f"{each}\0" for each in arguments).encode(errors="surrogatepass"))
    has_collector = any(re.search(r"-XX:\+Use\w+GC\b", os.environ.get(name, "")) for name in _JAVA_VARIABLES)  # Java refuses two
    return [
        "@" + os.path.join(_BUNDLE, "lib", "java.options"),
        *([] if has_collector else ["-XX:+UseSerialGC"]),
        *os.environ.get("UNIBUS_JAVA_OPTS", "").split(),
        "-jar",
        os.environ.get("UNIBUS_JAR") or os.path.join(_BUNDLE, "lib", "unibus.jar"),
        f"--encoded-arguments={encoded.decode().rstrip('=')}",
    ]

"""The command ``unibus`` of the wheel for Windows, where no process can replace itself with another."""

import ctypes
import signal
import struct
import subprocess
import sys
from ctypes.wintypes import HANDLE

from unibus._platform import command_line
from unibus.tasks import _command

_EXTENDED_LIMIT_INFORMATION = 9
_LIMITS_LAYOUT = "16xI124x"  # JOBOBJECT_EXTENDED_LIMIT_INFORMATION on 64 bits, with only its LimitFlags
_KILL_ON_JOB_CLOSE, _SILENT_BREAKAWAY_OK = 0x2000, 0x1000
_PROCESS_TERMINATE, _PROCESS_SET_QUOTA = 0x1, 0x100


def main() -> int:
    """Runs Java, and returns its exit code. Python's tasks run in this interpreter, which has their packages."""
    if _command.runs_here(sys.argv[1:]):
        return _command.main(sys.argv[1:])
    signal.signal(signal.SIGINT, lambda *_: None)  # Java gets Ctrl-C too, and decides when to end
    command = command_line("unibus", *sys.argv[1:])
    if command[0] == "unibus":  # which would be this program again
        return _fail("the Java runtime of this package is missing: install unibus again")
    try:
        java = subprocess.Popen(command, close_fds=False)
    except OSError as error:
        return _fail(f"cannot start Java ({error.strerror}): shorten the arguments, or install unibus again")
    _end_with_this_process(java.pid)
    return java.wait()


def _fail(reason: str) -> int:
    print(f"unibus: {reason}", file=sys.stderr)
    return 78


def _end_with_this_process(pid: int) -> None:
    """Puts a process into a job whose only handle is ours. Its own children, such as a browser, stay outside."""
    kernel = ctypes.CDLL("kernel32")
    kernel.CreateJobObjectW.restype = kernel.OpenProcess.restype = HANDLE
    job = HANDLE(kernel.CreateJobObjectW(None, None))
    limits = struct.pack(_LIMITS_LAYOUT, _KILL_ON_JOB_CLOSE | _SILENT_BREAKAWAY_OK)
    kernel.SetInformationJobObject(job, _EXTENDED_LIMIT_INFORMATION, limits, len(limits))
    kernel.AssignProcessToJobObject(job, HANDLE(kernel.OpenProcess(_PROCESS_TERMINATE | _PROCESS_SET_QUOTA, False, pid)))

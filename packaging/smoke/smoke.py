"""Tries an installed package of unibus: joining, a message, a call, a job with a question, a file and a port.

By default, it tries the wheel that is installed for this Python, against a node with `enforce` and TLS that it starts on 127.0.0.1.
It prints a line for each step, and exits with 0 if all have passed. Its profile is temporary.
"""

import argparse
import contextlib
import os
import re
import shutil
import socket
import subprocess
import sys
import sysconfig
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

_HERE = Path(__file__).resolve().parent
_WORDS = ["日本語", "*.txt"]
_HANG_SECONDS = 600  # enough for an emulated processor


class Program:
    """Runs a program in a directory, which also holds the profile."""

    def __init__(self, command: list[str], directory: Path) -> None:
        self.directory = directory
        self._command = command
        kept = ("UNIBUS_JAR", "UNIBUS_JAVA_OPTS")
        self._environment = {name: value for name, value in os.environ.items() if name in kept or not name.startswith("UNIBUS_")}
        self._environment.update(XDG_CONFIG_HOME=str(directory / "config"), XDG_STATE_HOME=str(directory / "state"))

    def run(self, *arguments: str, given: bytes = b"") -> bytes:
        """Returns the output of a run that must succeed."""
        command = [*self._command, *arguments]
        done = subprocess.run(command, input=given, capture_output=True, cwd=self.directory, env=self._environment, timeout=_HANG_SECONDS)
        if done.returncode != 0:
            sys.exit(f"smoke: {command} exited with {done.returncode}:\n{(done.stdout + done.stderr).decode(errors='replace')}")
        return done.stdout

    @contextlib.contextmanager
    def running(self, *arguments: str, until: str) -> Iterator[re.Match[str]]:
        """Keeps the program running during a block, which begins when its output matches a pattern."""
        command = [*self._command, *arguments]
        with tempfile.NamedTemporaryFile(dir=self.directory, delete=False) as log:
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.directory, env=self._environment)
        try:
            deadline = time.monotonic() + _HANG_SECONDS
            while not (found := re.search(until, _read(log.name))):
                if process.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"smoke: {command} did not become ready")
                time.sleep(0.1)
            yield found
        except BaseException:
            print(f"smoke: {command} wrote:\n{_read(log.name)}", file=sys.stderr)
            raise
        finally:
            process.terminate()
            try:
                process.wait(_HANG_SECONDS)
            finally:
                process.kill()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--invitation", type=Path, metavar="FILE", help="join a running node with the invitation of an admin in this file")
    parser.add_argument("--npm", type=Path, metavar="DIR", help="try the npm package that is installed in this project")
    parser.add_argument("--command", type=os.path.abspath, metavar="PATH", help="the command unibus, if the package has none")
    args = parser.parse_args()
    project = args.npm and args.npm.absolute()
    with contextlib.ExitStack() as stack:
        # Node.js finds the package only from inside its project.
        work = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="smoke-", dir=project, ignore_cleanup_errors=True)))
        unibus = Program([args.command] if args.command else _installed_command(project), work)
        peer = Program(["node", str(shutil.copy(_HERE / "peer.mjs", work))] if project else [sys.executable, str(_HERE / "peer.py")], work)
        room = f"smoke.{os.urandom(4).hex()}"

        unibus.run("join", given=args.invitation.read_bytes() if args.invitation else stack.enter_context(_own_node(unibus)))
        print("ok join", flush=True)
        (work / "matches the wildcard.txt").touch()
        unibus.run("room", "create", room, "--history", "1h")
        unibus.run("send", room, *_WORDS)
        print(*peer.run(args.command or "unibus", room, " ".join(_WORDS)).decode().splitlines(), sep="\n", flush=True)
        _try_port(unibus, room)
        print("ok port", flush=True)


def _installed_command(npm_project: Path | None) -> list[str]:
    if npm_project:
        script = npm_project / "node_modules/unibus/bundle/bin/unibus.mjs"  # on Windows, it would outlive npm's batch file around it
        return ["node", str(script)] if script.exists() else [str(npm_project / "node_modules/.bin/unibus")]
    command = shutil.which("unibus", path=os.pathsep.join([sysconfig.get_path("scripts"), *os.get_exec_path()]))
    return [os.path.abspath(command or sys.exit("smoke: there is no command unibus: install a bundle, or give --command"))]


@contextlib.contextmanager
def _own_node(unibus: Program) -> Iterator[bytes]:
    """Runs a node, and gives an invitation to it."""
    data = f"--data-dir={unibus.directory / 'data'}"
    with unibus.running("node", data, "--http=127.0.0.1:0", "--nats=127.0.0.1:0", "--tls=auto", until="node ready"):
        yield unibus.run("invite", data, "--name=smoke", "--admin")


def _try_port(unibus: Program, room: str) -> None:
    socket.setdefaulttimeout(_HANG_SECONDS)
    content = bytes(range(256))
    with (
        socket.create_server(("127.0.0.1", 0)) as server,
        unibus.running("port", "expose", room, "db", f"127.0.0.1:{server.getsockname()[1]}", until="serving db"),
        unibus.running("port", "connect", room, "db", "--listen=127.0.0.1:0", until=r"listening on 127.0.0.1:(\d+)\s") as listening,
        socket.create_connection(("127.0.0.1", int(listening[1]))) as near,
        server.accept()[0] as far,
    ):
        for sender, receiver in (near, far), (far, near):
            sender.sendall(content)
            with receiver.makefile("rb") as received:
                assert received.read(len(content)) == content


def _read(log: str) -> str:
    return Path(log).read_text("utf-8", "replace")


if __name__ == "__main__":
    main()

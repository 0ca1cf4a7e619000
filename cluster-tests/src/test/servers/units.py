"""Starts, reloads and stops programs as their supervisors do. Each writes to a log in the working directory."""

import os
import shlex
import signal
import subprocess
import time
from collections.abc import Callable

HANG_SECONDS = 120


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + HANG_SECONDS
    while not condition():
        assert time.monotonic() < deadline, f"waited {HANG_SECONDS} s for {what}"
        time.sleep(0.1)


def run(command: str) -> None:
    with open("commands.log", "a") as log:
        subprocess.run(command, shell=True, stdin=subprocess.DEVNULL, stdout=log, stderr=log, timeout=HANG_SECONDS, check=True)


class ForegroundUnit:
    """A program that stays in the foreground. With `signals_group`, its children get SIGTERM too, as by default under systemd."""

    def __init__(self, name: str, command: str, *, signals_group: bool = False, exit_code: int = 0) -> None:
        self.name = name
        self._command = command
        self._kill = os.killpg if signals_group else os.kill
        self._exit_code = exit_code

    def start(self) -> None:
        words = shlex.split(os.path.expandvars(self._command))
        with open(f"{self.name}.log", "a") as log:
            self._process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def reload(self) -> None:
        self._process.send_signal(signal.SIGHUP)

    def kill(self) -> None:
        self._process.kill()
        self._process.wait(HANG_SECONDS)

    def stop(self) -> None:
        self.terminate()
        self.await_exit()

    def terminate(self) -> None:
        assert self._process.poll() is None, f"{self.name} has exited by itself with {self._process.returncode}"
        self._kill(self._process.pid, signal.SIGTERM)

    def await_exit(self) -> None:
        assert self._process.wait(HANG_SECONDS) == self._exit_code, f"{self.name} has exited with {self._process.returncode}"


class Pm2Unit:
    """The daemon of pm2 with the application of ecosystem.json."""

    name = "pm2"

    def start(self) -> None:
        # Without the last two, pm2 asks its maker's server for a newer version.
        os.environ.update(PM2_HOME=os.path.abspath("pm2"), PM2_DISCRETE_MODE="true", PM2_DISABLE_VERSION_CHECK="true")
        run("pm2 start ecosystem.json")

    def reload(self) -> None:
        run("pm2 reload all")

    def stop(self) -> None:
        run("pm2 kill")


Unit = ForegroundUnit | Pm2Unit

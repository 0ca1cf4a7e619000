"""Runs the application in site/ under a real server. Under load, it reloads the server, and restarts it twice with the node.

Every step must run once, no attempt may fail, and each request must get its result or be told to come again.
This needs Linux and `dev/install-test-tools --full`. For pm2, first run `npm install` in sdk/typescript.
"""

import argparse
import contextlib
import json
import os
import shlex
import shutil
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[3]
sys.path += [str(ROOT / "dev"), str(ROOT / "sdk/python/src")]

# ruff: noqa: E402
import unibus.sync
from child_processes import descendants, end_descendants, own_descendants
from customers import STEPS, Customers, result_of
from units import HANG_SECONDS, ForegroundUnit, Pm2Unit, Unit, run, wait_until

WEB_PORT = 18000
PROCESSES = 2
LONG_STEP_SECONDS = 7
"""Longer than the grace that a closing bus gives by default."""

NODE = "unibus node --data-dir unibus-data --http $WEB_HOST:18001 --nats $WEB_HOST:18002 --bus-auth enforce --tls auto"
GATEWAY = "unibus gateway --wait-for-node 60s"
GUNICORN = "gunicorn --no-control-socket flask_app:app"
UVICORN = "uvicorn --workers 2 --no-access-log --host $WEB_HOST --port $WEB_PORT fastapi_app:app"
UWSGI = "uwsgi --ini uwsgi.ini"


class Row(NamedTuple):
    server: Unit
    gateway: Unit | None = None
    """A shared gateway that runs beside the server."""


ROWS = {
    "gunicorn-private": Row(ForegroundUnit("gunicorn", GUNICORN, signals_group=True)),
    "gunicorn-shared": Row(ForegroundUnit("gunicorn", f"{GATEWAY} -- {GUNICORN}", signals_group=True)),
    "uvicorn-private": Row(ForegroundUnit("uvicorn", UVICORN, signals_group=True)),
    "uvicorn-shared": Row(ForegroundUnit("uvicorn", f"{GATEWAY} -- {UVICORN}", signals_group=True)),
    "uwsgi-private": Row(ForegroundUnit("uwsgi", UWSGI)),
    "uwsgi-shared": Row(ForegroundUnit("uwsgi", f"{GATEWAY} -- {UWSGI}")),
    "pm2-private": Row(Pm2Unit()),
    "pm2-shared": Row(Pm2Unit(), ForegroundUnit("gateway", f"{GATEWAY} --socket $UNIBUS_GATEWAY", exit_code=143)),
}


class Effect(NamedTuple):
    key: str
    step: str
    release: str
    pid: str


def effects() -> list[Effect]:
    return [Effect(*line.split()) for line in Path("effects.log").read_text().split("\n")[:-1]]


def workers_of(release: str) -> set[str]:
    return {effect.pid for effect in effects() if effect.release == release}


def install_release(name: str, *, concurrency: int, starts: int) -> None:
    Path("release.json").write_text(json.dumps({"name": name, "concurrency": concurrency, "starts": starts}))


def say(text: str) -> None:
    print(time.strftime("%T"), text, flush=True)


def restart(unit: Unit) -> None:
    unit.stop()
    say(f"{unit.name} has stopped")
    unit.start()


def side_by_side(actions: Iterable[Callable[[], None]]) -> None:
    with ThreadPoolExecutor() as pool:
        for future in [pool.submit(action) for action in actions]:
            future.result()


class Deployment:
    """The scenes of one row, and their checks."""

    def __init__(self, row: Row, node: Unit, queue: unibus.sync.Room, customers: Customers) -> None:
        self._server = row.server
        self._units = [unit for unit in (row.gateway, row.server) if unit]
        self._node = node
        self._queue = queue
        self._customers = customers
        self._long_jobs: dict[str, unibus.sync.Job] = {}

    def start(self) -> None:
        install_release("first", concurrency=4, starts=100)
        for unit in self._units:
            unit.start()
        self._customers.arrive(*"abcdef")
        self._await_release("first")

    def reload(self) -> None:
        self._begin_long_job("during-reload")
        install_release("second", concurrency=5, starts=200)
        before = self._customers.refusals.copy()
        self._server.reload()
        self._await("the end of the old workers", lambda: not any(Path("/proc", pid).exists() for pid in workers_of("first")))
        self._await_release("second")
        # A server may close a connection that it has accepted and not yet read.
        refusals = (self._customers.refusals.copy() - before).keys() - {"ConnectionResetError", "RemoteDisconnected", "BrokenPipeError"}
        assert not refusals, f"the reload has refused requests: {refusals}"

    def restart_with_node(self) -> None:
        """Stops all at the same moment, and starts each again when it has ended."""
        self._begin_long_job("during-restart")
        install_release("third", concurrency=4, starts=300)
        side_by_side(partial(restart, unit) for unit in [self._node, *self._units])
        self._await_release("third")

    def restart_after_node(self) -> None:
        """Stops the node first, so that the drain begins with requests, steps and results that wait for it."""
        install_release("fourth", concurrency=5, starts=400)
        self._node.stop()
        self._customers.arrive("late")  # all others may be waiting for results
        time.sleep(1)  # lets the outage last
        side_by_side([*(partial(restart, unit) for unit in self._units), self._node.start])
        self._await_release("fourth")

    def stop(self) -> None:
        self._customers.leave()
        self._await("the last responses", self._customers.have_left)
        for key, job in self._long_jobs.items():
            assert job.result(timeout=HANG_SECONDS).json() == result_of(key)
        for unit in reversed(self._units):
            unit.stop()

    def check(self) -> None:
        keys = [*self._customers.served, *self._long_jobs]
        counts = Counter((effect.key, effect.step) for effect in effects())
        wrong = {(key, step): counts[key, step] for key in keys for step in STEPS if counts[key, step] != 1}
        assert not wrong, f"these steps have not run once: {wrong}"
        jobs = self._queue.jobs("done", limit=len(keys) + 1)
        assert Counter(job.key for job in jobs) == Counter(keys), f"{len(jobs)} jobs are done for {len(keys)} orders"
        errors = {job.key: job.errors for job in jobs if job.errors}
        assert not errors, f"these attempts have failed: {errors}"
        workers = Counter(release for release, _ in {(effect.release, effect.pid) for effect in effects()})
        assert set(workers.values()) == {PROCESSES}, f"the server has replaced workers: {workers}"
        say(f"each step of {len(keys)} orders has run once; repeated requests: {dict(self._customers.refusals)}")

    def _begin_long_job(self, key: str) -> None:
        """No request waits for this job, so only the drain of the bus protects it."""
        self._long_jobs[key] = self._queue.submit("order", json={"key": key, "seconds": LONG_STEP_SECONDS}, key=key)
        self._await(f"the job {key}", lambda: any((effect.key, effect.step) == (key, "charge") for effect in effects()))

    def _await_release(self, name: str) -> None:
        self._await(f"the workers of the {name} release", lambda: len(workers_of(name)) >= PROCESSES)
        goal = len(self._customers.served) + 12
        self._await(f"responses of the {name} release", lambda: len(self._customers.served) >= goal)
        say(f"the {name} release serves")

    def _await(self, what: str, condition: Callable[[], bool]) -> None:
        wait_until(what, lambda: self._customers.problems or condition())
        assert not self._customers.problems, self._customers.problems


def prepare(directory: Path, host: str) -> None:
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    tools = Path(os.environ.get("SERVER_TEST_TOOLS") or cache / "unibus/server-tools").resolve()
    for name in [name for name in os.environ if name.startswith("UNIBUS_") and name not in ("UNIBUS_JAR", "UNIBUS_JAVA_OPTS")]:
        del os.environ[name]
    os.environ.update(
        PATH=f"{ROOT}/bin:{tools}/bin:{os.environ['PATH']}",
        PYTHONPATH=f"{ROOT}/sdk/python/src",
        XDG_CONFIG_HOME=f"{directory}/config",
        XDG_STATE_HOME=f"{directory}/state",
        WEB_HOST=host,
        WEB_PORT=str(WEB_PORT),
    )
    shutil.copytree(HERE / "site", directory, dirs_exist_ok=True)
    os.chdir(directory)
    Path("effects.log").touch()


def install_typescript_library() -> None:
    source = ROOT / "sdk/typescript"
    run(shlex.join([f"{source}/node_modules/.bin/tsc", "--project", str(source), "--noCheck", "--outDir", "node_modules/unibus/dist"]))
    shutil.copy(source / "package.json", "node_modules/unibus")


def have_all_ended() -> bool:
    with contextlib.suppress(ChildProcessError):
        os.waitpid(-1, os.WNOHANG)
    return not descendants()


def play(row: Row, host: str) -> None:
    if isinstance(row.server, Pm2Unit):
        install_typescript_library()
    node = ForegroundUnit("node", NODE)
    node.start()
    wait_until("the node", lambda: "node ready" in Path("node.log").read_text())
    run("unibus invite --name site --admin | unibus join && unibus room create team.jobs --queue")
    with unibus.sync.connect() as bus:
        if row.gateway:
            os.environ["UNIBUS_GATEWAY"] = os.path.abspath("gateway.sock")
        deployment = Deployment(row, node, bus.room("team.jobs"), Customers(host, WEB_PORT))
        deployment.start()
        deployment.reload()
        deployment.restart_with_node()
        deployment.restart_after_node()
        deployment.stop()
        deployment.check()
    node.stop()
    wait_until("the end of all gateways", have_all_ended)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("row", choices=ROWS)
    parser.add_argument("--host", default="127.0.0.1", help="a loopback address whose ports 18000 to 18002 are free")
    parser.add_argument("--keep", action="store_true", help="keep the logs also after a success")
    options = parser.parse_args()
    directory = Path(tempfile.mkdtemp(prefix=f"unibus-{options.row}-"))  # short enough for the paths of sockets
    say(f"the logs are in {directory}")
    prepare(directory, options.host)
    own_descendants()
    try:
        play(ROWS[options.row], options.host)
    finally:
        end_descendants()
    if not options.keep:
        shutil.rmtree(directory)


if __name__ == "__main__":
    main()

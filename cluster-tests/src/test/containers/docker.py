"""Replays commands of docker in namespaces, for ContainersIT. It refuses each option, instruction and key that it does not know.

This machine's files stand in for the base image, and the build context for the result of an earlier stage.
It runs below host.sh, whose namespaces take all mounts and processes with them when they end.
"""

import argparse
import json
import os
import re
import secrets
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

import yaml

STATE = Path(os.environ["REPLAY_STATE"])
LOGS = Path(os.environ["REPLAY_LOGS"])
HANG_LIMIT = float(os.environ["REPLAY_HANG_SECONDS"])
HOSTS = STATE / "hosts"
BASE_ENVIRONMENT = ["PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8", "HOME=/home/unibus"]


def call(*command: object) -> None:
    subprocess.run([str(word) for word in command], check=True)


def wait_for(what: str, condition: Callable[[], object]) -> None:
    end = time.monotonic() + HANG_LIMIT
    while not condition():
        if time.monotonic() > end:
            sys.exit(f"docker.py: waited in vain for {what}")
        time.sleep(0.5)


def bind(source: Path, target: Path, mode: str = "rw") -> None:
    if source.is_dir():
        target.mkdir(parents=True, exist_ok=True)
    else:
        target.touch()
    call("mount", "--bind", "-o", mode, source, target)


def mount_layer(lower: str) -> Path:
    """Returns a new root directory. What is written to it goes to its sibling `layer`."""
    place = STATE / secrets.token_hex(6)
    for name in ("layer", "work", "root"):
        (place / name).mkdir(parents=True)
    call("mount", "-t", "overlay", "-o", f"lowerdir={lower},upperdir={place}/layer,workdir={place}/work", "overlay", place / "root")
    bind(Path("/dev"), place / "root/dev")
    bind(HOSTS, place / "root/etc/hosts")
    return place / "root"


def entering(root: Path) -> list[str]:
    return ["unshare", "--pid", "--fork", "--uts", f"--root={root}", "--mount-proc"]


def address_of(hostname: str) -> str:
    """Returns the address of a container, and makes its name known to the others."""
    known = {name: address for address, name in map(str.split, HOSTS.read_text().splitlines())}
    if hostname not in known:
        known[hostname] = f"10.78.0.{len(known) + 1}"
        with HOSTS.open("a") as hosts:
            print(known[hostname], hostname, file=hosts)
    return known[hostname]


@dataclass
class Image:
    layer: str
    user: str = "0"
    environment: list[str] = field(default_factory=BASE_ENVIRONMENT.copy)
    entrypoint: list[str] = field(default_factory=list)
    command: list[str] = field(default_factory=list)
    health_check: list[str] = field(default_factory=list)


def build(tag: str, context: str, dockerfile: str) -> None:
    root = mount_layer("/")
    image = Image(str(root.with_name("layer")))
    last_stage = Path(context, dockerfile).read_text().replace("\\\n", "").split("\nFROM ")[-1]
    for instruction, text in re.findall(r"\n(\w+) (.*)", last_stage):
        match instruction:
            case "RUN" if packages := re.search(r"apt-get install (?:-\S+ )*([^&]+)", text):
                call("dpkg-query", "--show", *packages[1].split())
            case "RUN":
                call(*entering(root), "env", "-i", *image.environment, "sh", "-c", text)
            case "COPY":
                source, target = text.removeprefix("--from=build /src/").split()
                (root / target[1:]).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy2(Path(context, source), root / target[1:])
            case "USER":
                image.user = text
            case "ENV":
                image.environment += text.split()
            case "ENTRYPOINT":
                image.entrypoint = json.loads(text)
            case "CMD":
                image.command = json.loads(text)
            case "HEALTHCHECK":
                image.health_check = json.loads(text.partition(" CMD ")[2])
            case "VOLUME" | "EXPOSE":
                pass
            case _:
                sys.exit(f"docker.py: cannot replay {instruction}")
    call("umount", "--recursive", root)
    (STATE / f"{tag}.image").write_text(json.dumps(asdict(image)))


@dataclass
class Container:
    """A running container. `parent` is the parent of its first process, and `as_user` goes before each of its commands."""

    name: str
    parent: int
    forwarders: list[int]
    as_user: list[str]
    health_check: list[str]

    @staticmethod
    def load(name: str) -> "Container":
        return Container(**json.loads((STATE / f"{name}.container").read_text()))

    def first_process(self) -> str:
        return subprocess.run(["pgrep", "-P", str(self.parent)], stdout=subprocess.PIPE, text=True).stdout.strip()

    def execute(self, command: list[str]) -> int:
        first = self.first_process() or sys.exit(f"docker.py: {self.name} has ended: see {LOGS}")
        return subprocess.call(["nsenter", "--target", first, "--all", "--root", "--wd", *self.as_user, *command])

    def wait_until_healthy(self) -> None:
        wait_for(f"the health of {self.name}", lambda: self.execute(self.health_check) == 0)

    def remove(self) -> None:
        os.kill(int(self.first_process()), signal.SIGTERM)
        wait_for(f"the end of {self.name}", lambda: not self.first_process())
        for forwarder in self.forwarders:
            os.killpg(forwarder, signal.SIGKILL)
        call("ip", "link", "delete", f"to-{self.name}")
        call("ip", "netns", "delete", self.name)
        call("ip", "neighbour", "flush", "all")


@dataclass
class Service:
    """The settings of a container, by their names in a compose file."""

    name: str
    image: str
    hostname: str = field(default_factory=lambda: secrets.token_hex(6))
    command: list[str] = field(default_factory=list)
    environment: list[str] = field(default_factory=list)
    volumes: list[str] = field(default_factory=list)
    ports: list[str] = field(default_factory=list)
    read_only: bool = False
    tmpfs: str = ""
    cap_drop: list[str] = field(default_factory=list)
    security_opt: list[str] = field(default_factory=list)

    def start(self) -> Container:
        image = Image(**json.loads((STATE / f"{self.image}.image").read_text()))
        root = self.mount(image)
        self.connect()
        user, _, group = image.user.partition(":")
        as_user = ["setpriv", f"--reuid={user}", f"--regid={group or user}", "--clear-groups"]
        as_user += [f"--bounding-set=-{capability.lower()}" for capability in self.cap_drop]
        as_user += [{"no-new-privileges:true": "--no-new-privs"}[option] for option in self.security_opt]
        as_user += ["env", "-i", f"UNIBUS_JAVA_OPTS={os.environ['UNIBUS_JAVA_OPTS']}", *image.environment, *self.environment]
        inside = ["ip", "netns", "exec", self.name, *entering(root), "sh", "-c", 'hostname "$0" && exec "$@"', self.hostname]
        parent = self.spawn(*inside, *as_user, *image.entrypoint, *(self.command or image.command))
        container = Container(self.name, parent, [self.forward(port) for port in self.ports], as_user, image.health_check)
        wait_for(f"the start of {self.name}", container.first_process)
        (STATE / f"{self.name}.container").write_text(json.dumps(asdict(container)))
        return container

    def mount(self, image: Image) -> Path:
        root = mount_layer(f"{image.layer}:/")
        for volume in self.volumes:
            name, target, *mode = volume.split(":")
            source = Path(name) if "/" in name else STATE / f"{name}.volume"
            if "/" not in name and not source.exists():
                call("cp", "--archive", root / target[1:], source)  # a new volume gets its owner and mode from the image
            bind(source, root / target[1:], *mode)
        if self.tmpfs:
            call("mount", "-t", "tmpfs", "-o", "noexec,nosuid,nodev", "tmpfs", root / self.tmpfs[1:])
        if self.read_only:
            call("mount", "-o", "remount,bind,ro", root)
        return root

    def connect(self) -> None:
        call("ip", "netns", "add", self.name)
        call("ip", "link", "add", f"to-{self.name}", "up", "master", "containers", "type", "veth", "peer", "eth0", "netns", self.name)
        call("ip", "-n", self.name, "address", "add", f"{address_of(self.hostname)}/24", "dev", "eth0")
        for device in ("lo", "eth0"):
            call("ip", "-n", self.name, "link", "set", device, "up")

    def forward(self, port: str) -> int:
        host, outer, inner = port.split(":")
        return self.spawn("socat", f"TCP4-LISTEN:{outer},bind={host},fork,reuseaddr", f"TCP4:{address_of(self.hostname)}:{inner}")

    def spawn(self, *command: str) -> int:
        with (LOGS / f"container-{self.name}.log").open("a") as log:
            return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True).pid


def run(arguments: list[str]) -> None:
    parser = argparse.ArgumentParser(prog="docker run")
    parser.add_argument("--name", required=True)
    parser.add_argument("--stop-timeout")
    for flag, key in (("-e", "environment"), ("-v", "volumes"), ("-p", "ports")):
        parser.add_argument(flag, dest=key, action="append", default=[])
    parser.add_argument("image")
    parser.add_argument("command", nargs=argparse.REMAINDER)
    settings = vars(parser.parse_args(arguments))
    del settings["stop_timeout"]
    Service(**settings).start()


def compose_up(file: Path) -> None:
    definitions: dict[str, dict[str, Any]] = yaml.safe_load(file.read_text())["services"]
    os.chdir(file.parent)
    for tag, source in {keys["image"]: keys.pop("build") for keys in definitions.values() if "build" in keys}.items():
        build(tag, **source)
    for keys in definitions.values():
        for without_effect in ("pull_policy", "restart", "stop_grace_period"):
            keys.pop(without_effect, None)
        keys["environment"] = [f"{name}={value}" for name, value in keys["environment"].items()]
        address_of(keys["hostname"])
    for container in [Service(name, **keys).start() for name, keys in definitions.items()]:
        container.wait_until_healthy()


def main() -> None:
    match sys.argv[1:]:
        case ["build", "-f", dockerfile, "-t", tag, "."]:
            build(tag, ".", dockerfile)
        case ["run", "-d", *arguments]:
            run(arguments)
        case ["compose", "-f", file, "up", "--build", "--wait"]:
            compose_up(Path(file))
        case ["exec", name, *command] | ["compose", "-f", _, "exec", "-T", name, *command]:
            sys.exit(Container.load(name).execute(command))
        # docker needs several commands for each of these two.
        case ["wait-until-healthy", name]:
            Container.load(name).wait_until_healthy()
        case ["stop-and-remove", *names]:
            for name in names:
                Container.load(name).remove()
        case unknown:
            sys.exit(f"docker.py: cannot replay {unknown}")


if __name__ == "__main__":
    main()

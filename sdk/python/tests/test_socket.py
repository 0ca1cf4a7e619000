"""Tests the library's rules for ``UNIBUS_GATEWAY`` against a scripted gateway."""

import asyncio
import base64
import contextlib
import errno
import hashlib
import io
import json
import os
import tempfile
import zlib
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any
from unittest import mock

import unibus
from tests.harness import HOME, Test, asynchronous, eventually, next_line, program, socket_path

SEED = "SU" + "A" * 56
OTHER_SEED = "SU" + "B" * 56
PROFILE = f"# seed={OTHER_SEED}\nversion=1\nseed={SEED}\n"

PARTS = ["a" * (256 << 10), "b" * (256 << 10), "c"]
ROOM = {"room_id": "r", "subject": "r", "role": "owner", "encrypted": True}
RESULTS = {
    "rooms.list": {"rooms": []},
    "rooms.join": ROOM,
    "rooms.upgrade": {**ROOM, "flows": True},
    "jobs.get": {"id": "j", "service": "s"},
    "jobs.wait": {"type": "text/plain", "text": "done", "worker": "w", "attempt": 1},
    "files.get": {"id": "f", "size": len("".join(PARTS)), "safe_name": "report"},
}
LEFTOVER = f".unibus-{hashlib.sha256(b'f/report').hexdigest()[:32]}.part"

FORKING_PROGRAM = """
import ctypes, os, sys, time, unibus.sync

sys.setswitchinterval(600)  # or the fork may find a thread that asks for the GIL
bus = unibus.sync.connect()
if eval(sys.argv[1]).fork() == 0:
    print(bus.rooms(), flush=True)
time.sleep(600)
"""


class ScriptedTest(Test):
    def setUp(self) -> None:
        self.path = socket_path()
        self.methods: list[str] = []
        self.connections: list[asyncio.StreamWriter] = []
        self.held_methods = {"files.read"}
        self.held: asyncio.Queue[dict[str, Any]] = asyncio.Queue()
        limits = dict.fromkeys(
            ("line_bytes", "requests", "request_bytes", "streams", "waiting_results", "waiting_calls", "waiting_bytes"), 4096
        )
        digest = hashlib.sha256(SEED.encode()).hexdigest()
        self.hello: dict[str, Any] = {"protocol": 1, "version": "0.8.0", "endpoint": "first", "seed_sha256": digest, "limits": limits}
        variables = mock.patch.dict(os.environ, UNIBUS_GATEWAY=self.path)
        variables.start()
        os.environ.pop("UNIBUS_PROFILE", None)
        self.addCleanup(variables.stop)

    @contextlib.asynccontextmanager
    async def gateway(self) -> AsyncIterator[None]:
        async with await asyncio.start_unix_server(self.answer, self.path, limit=1 << 22):
            yield
            await eventually(lambda: all(each.is_closing() for each in self.connections))

    async def answer(self, lines: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.connections.append(writer)
        with contextlib.closing(writer):
            async for line in lines:
                request = json.loads(line)
                self.methods.append(request["method"])
                if request["method"] in self.held_methods:
                    self.held.put_nowait(request)
                elif "id" in request:
                    result = self.hello if request["method"] == "hello" else RESULTS[request["method"]]
                    writer.write(json.dumps({"id": request["id"], "result": result}).encode() + b"\n")

    def say(self, **message: object) -> None:
        self.connections[-1].write(json.dumps(message).encode() + b"\n")


class SocketTest(ScriptedTest):
    def send_parts(self, read: dict[str, Any], *numbers: int) -> None:
        self.say(method="open", params={"stream": read["id"]})
        for number in numbers:
            self.say(method="item", params={"stream": read["id"], "value": {"text": PARTS[number], "offset": number << 18}})
        if len(PARTS) - 1 in numbers:
            self.say(id=read["id"], result={})

    @asynchronous
    async def test_only_an_identity_in_the_arguments_gives_a_private_gateway(self) -> None:
        with self.fails("gateway-missing", "cannot run"):
            await unibus.connect("bot", state=HOME, executable="/absent")
        with self.fails("gateway-missing", "cannot run"):
            await unibus.connect(options=["--identity=seed"], executable="/absent")
        with self.fails("bad-options", "state"):
            await unibus.connect(state=HOME)
        with self.fails("gateway-missing", f"unibus gateway --socket {self.path}"):
            await unibus.connect(timeout=0.1)

    @asynchronous
    async def test_old_gateway_is_refused_with_its_version(self) -> None:
        async with self.gateway():
            for version in "0.7.0", "0.7.12-SNAPSHOT", "0.2.0":
                self.hello["version"] = version
                with self.fails("gateway-version", f"unibus {version}, and this package needs 0.8.0 or later: upgrade the gateway"):
                    await unibus.connect()
            for version in "0.8.0", "0.8.0-SNAPSHOT", "0.10.0", "1.0.0":
                self.hello["version"] = version
                async with unibus.connect() as bus:
                    self.assertEqual(bus.version, version)

    @asynchronous
    async def test_old_queue_gains_flows(self) -> None:
        async with self.gateway(), unibus.connect() as bus:
            old = await bus.room("r")
            self.assertFalse(old.info.flows)
            await old.upgrade()
            self.assertTrue(old.info.flows)

    @asynchronous
    async def test_late_gateway_is_awaited_and_gets_pulses(self) -> None:
        self.hello["pulse_ms"] = 5
        connecting = asyncio.ensure_future(unibus.connect(wait_for_node=60))
        await asyncio.sleep(0.02)  # lets the socket be missing
        async with self.gateway():
            bus = await connecting
            await eventually(lambda: self.methods[:3] == ["hello", "pulse", "pulse"])
            await bus.aclose()

    @asynchronous
    async def test_identity_of_the_environment_must_be_that_of_the_gateway(self) -> None:
        (HOME / "config/unibus").mkdir(parents=True, exist_ok=True)
        (HOME / "config/unibus/named").write_text(PROFILE, encoding="utf-8-sig")
        (HOME / "other.seed").write_text(OTHER_SEED)
        exported = base64.urlsafe_b64encode(zlib.compress(PROFILE.encode())).decode().rstrip("=")
        async with self.gateway():
            os.environ["UNIBUS_PROFILE_SECRET"] = ""
            with self.fails("no-identity", "UNIBUS_PROFILE_SECRET is set but empty"):
                await unibus.connect()
            os.environ["UNIBUS_PROFILE"] = ""
            os.environ["UNIBUS_PROFILE_SECRET"] = f"'unibus-profile-{exported}'"
            await (await unibus.connect()).aclose()
            os.environ["UNIBUS_PROFILE"] = "named"
            await (await unibus.connect()).aclose()
            for encoding, comment in ("utf-16", ""), ("utf-16-le", ""), ("latin-1", "# Büro\n"):
                (HOME / "config/unibus/named").write_text(comment + PROFILE, encoding=encoding)
                with self.fails("no-identity", "save it as UTF-8"):
                    await unibus.connect()
            os.environ["UNIBUS_PROFILE"] = "nobody"
            with self.fails("no-identity", f"UNIBUS_PROFILE in {HOME}/config/unibus/nobody"):
                await unibus.connect()
            for secret in SEED, SEED[:30], PROFILE, f"unibus-profile-{exported}", exported:
                os.environ["UNIBUS_PROFILE"] = secret
                with self.assertRaisesRegex(unibus.UnibusError, "looks like a secret") as caught:
                    await unibus.connect()
                self.assertNotIn(secret, str(caught.exception))
            os.environ["UNIBUS_IDENTITY"] = str(HOME / "other.seed")
            with self.fails("identity-mismatch", "UNIBUS_IDENTITY"):
                await unibus.connect()

    @asynchronous
    async def test_next_gateway_gets_requests_only_if_it_has_the_same_identity(self) -> None:
        async def cut() -> None:
            with self.assertLogs("unibus") as logs:
                self.connections[-1].close()
                while not logs.output:  # noqa: ASYNC110 - the next request must come before the next hello
                    await asyncio.sleep(0)

        async with self.gateway(), unibus.connect() as bus:
            await cut()
            await bus.rooms()
            self.hello["endpoint"] = "second"
            await cut()
            for wait in bus.rooms, bus.run:
                with self.fails("identity-mismatch", "second"):
                    await wait()
        self.assertEqual(self.methods, ["hello", "hello", "rooms.list", "hello"])

    @asynchronous
    async def test_request_that_reached_no_gateway_has_had_no_effect(self) -> None:
        async with self.gateway(), unibus.connect() as bus:
            os.unlink(self.path)
            with mock.patch("unibus._socket._PATIENCE_SECONDS", 0), self.assertLogs("unibus") as logs:
                self.connections[-1].close()
                await eventually(lambda: bool(logs.output))
                with self.fails("gateway-lost", "not reached"):
                    await bus.rooms()

    @asynchronous
    async def test_forked_child_connects_itself_and_does_not_keep_the_socket_of_its_parent(self) -> None:
        for forker in "os", "ctypes.PyDLL(None)":
            self.connections.clear()
            async with self.gateway(), program("-W", "ignore", "-c", FORKING_PROGRAM, forker) as parent:
                self.assertEqual(await next_line(parent), "[]")
                parent.kill()
                await eventually(lambda: [each.is_closing() for each in self.connections] == [True, False])

    @asynchronous
    async def test_variable_is_read_as_people_type_it(self) -> None:
        folder = os.environ["HOME"] = os.path.dirname(self.path)
        self.addCleanup(os.chdir, Path.cwd())
        os.symlink(self.path, f"{folder}/unix:literal")
        os.makedirs(deep := f"{folder}/{'deep' * 30}")
        typed = "socket", f" {self.path}\r", f"'unix://{self.path}'", "unix:socket", '"~/socket" ', "$HOME/socket", "unix:literal"
        async with self.gateway():
            for os.environ["UNIBUS_GATEWAY"] in (*typed, f"{deep}/../socket"):
                os.chdir(folder)
                connecting = unibus.connect()
                os.chdir(deep)
                await (await connecting).aclose()

    @asynchronous
    async def test_reads_go_on_at_the_next_gateway_and_writes_do_not(self) -> None:
        async with self.gateway(), unibus.connect() as bus:
            job = await (await bus.room("r")).job("j")
            self.held_methods = {"jobs.wait", "rooms.list", "jobs.cancel"}
            outcomes = asyncio.gather(job.result(), bus.rooms())
            change = asyncio.ensure_future(job.cancel())
            await eventually(lambda: self.held.qsize() == 3)
            self.held_methods.clear()
            with self.assertLogs("unibus"), self.fails("outcome-unknown"):
                self.connections[-1].close()
                await change
            result, rooms = await outcomes
        self.assertEqual((result.text, rooms, self.methods.count("jobs.cancel")), ("done", [], 1))

    @asynchronous
    async def test_wait_without_a_gateway_ends_only_with_its_timeout_or_its_bus(self) -> None:
        async with self.gateway(), unibus.connect() as bus:
            job = await (await bus.room("r")).job("j")
            self.held_methods = {"jobs.wait"}
            timed, endless = (asyncio.ensure_future(job.result(timeout=each)) for each in (0.05, None))
            await eventually(lambda: self.held.qsize() == 2)
            os.unlink(self.path)
            with mock.patch("unibus._socket._PATIENCE_SECONDS", 0), self.assertLogs("unibus") as logs, self.fails("deadline"):
                self.connections[-1].close()
                await eventually(lambda: "not reached" in str(logs.output))
                await timed
        with self.fails("closed"):
            await endless

    @asynchronous
    async def test_download_resumes_at_each_next_gateway(self) -> None:
        folder = Path(tempfile.mkdtemp(dir=HOME))
        async with self.gateway(), unibus.connect() as bus:
            saving = asyncio.ensure_future((await bus.room("r")).files.get("f", folder))
            self.send_parts(await self.held.get(), 0)
            await eventually(lambda: "ack" in self.methods)
            with self.assertLogs("unibus"):
                self.connections[-1].close()
                await self.held.get()
                self.connections[-1].close()
                self.send_parts(read := await self.held.get(), 1, 2)
            self.assertEqual(base64.urlsafe_b64decode(read["params"]["kept"] + "="), hashlib.sha256(PARTS[0].encode()).digest())
            self.assertEqual((await saving).read_text(), "".join(PARTS))
        self.assertEqual(os.listdir(folder), ["report"])

    @asynchronous
    async def test_download_that_ends_while_it_copies_keeps_the_leftover(self) -> None:
        folder = Path(tempfile.mkdtemp(dir=HOME))
        (folder / LEFTOVER).write_text(PARTS[0] + PARTS[1])
        (folder / LEFTOVER).with_suffix(".copy.part").write_text("of a killed program")

        class Cancelling(io.FileIO):
            def write(self, data: Any) -> int:
                saving.cancel()
                return super().write(data)

        async with self.gateway(), unibus.connect() as bus:
            saving = asyncio.ensure_future((await bus.room("r")).files.get("f", folder))
            with mock.patch("os.fdopen", Cancelling), self.assertRaises(asyncio.CancelledError):
                await saving
        self.assertEqual((os.listdir(folder), (folder / LEFTOVER).stat().st_size), ([LEFTOVER], 512 << 10))

    @asynchronous
    async def test_download_goes_on_if_the_copy_fills_the_disk(self) -> None:
        folder = Path(tempfile.mkdtemp(dir=HOME))
        (folder / LEFTOVER).write_text(PARTS[0] + PARTS[1])

        class OnSmallDisk(io.FileIO):
            def write(self, data: Any) -> int:
                if (free := 900_000 - sum(each.stat().st_size for each in folder.iterdir())) <= 0:
                    raise OSError(errno.ENOSPC, "full")
                return super().write(data[:free])

        async with self.gateway(), unibus.connect() as bus:
            with mock.patch("os.fdopen", lambda descriptor, _: io.BufferedRandom(OnSmallDisk(descriptor, "r+"))):
                saving = asyncio.ensure_future((await bus.room("r")).files.get("f", folder))
                self.send_parts(read := await self.held.get(), 1, 2)
                self.assertEqual((await saving).read_text(), "".join(PARTS))
        self.assertEqual(base64.urlsafe_b64decode(read["params"]["kept"] + "="), hashlib.sha256(PARTS[0].encode()).digest())

    @asynchronous
    async def test_download_does_not_deliver_the_file_of_a_later_one(self) -> None:
        folder = Path(tempfile.mkdtemp(dir=HOME))
        async with self.gateway(), unibus.connect() as bus:
            files = (await bus.room("r")).files
            first, second = (asyncio.ensure_future(files.get("f", folder / "report")) for _ in range(2))
            earlier, later = await self.held.get(), await self.held.get()
            self.send_parts(later, 0)
            self.send_parts(earlier, 0, 1, 2)
            self.assertEqual((await first).read_text(), "".join(PARTS))
            self.say(id=later["id"], error={"message": "", "data": {"code": "file-not-found", "status": 404}})
            with self.fails("file-not-found"):
                await second
        self.assertEqual(os.listdir(folder), ["report"])

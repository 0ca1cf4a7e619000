"""The users and rooms of one test."""

from __future__ import annotations

import asyncio
import os
from collections.abc import AsyncIterator, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractAsyncContextManager, AbstractContextManager, ExitStack, asynccontextmanager, contextmanager

from .. import sync
from .._bus import Bus, Connecting, connect
from .._data import Retention
from .._room import Room
from . import _node

_HISTORY = Retention(max_age=24 * 3600, max_bytes=64 << 20)


class TestBus:
    """The users and rooms of one test, on a real node that admits only its users. Use it with ``with``, or call `close`.

    All instances in a process share that node, which starts at first use and ends with the process. If it fails or refuses a name,
    methods raise `UnibusError` with the code ``test-node``.
    """

    __test__ = False  # pytest would collect it by its name

    def __init__(self, *, executable: str | os.PathLike[str] = "unibus") -> None:
        self._executable = os.fspath(executable)
        self._profiles: dict[str, str] = {}

    def __enter__(self) -> TestBus:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def profile(self, name: str) -> str:
        """Returns the file of a user's profile, and adds the user if the name is new. Only the user ``admin`` is an admin."""
        if name not in self._profiles:
            self._profiles[name] = _node.ask(self._executable, f"user {name}")
        return self._profiles[name]

    def connect(self, name: str) -> Connecting:
        """Connects a new client of a user, like `unibus.connect`. Use it with ``async with``."""
        profile = self.profile(name)
        return connect(profile, state=f"{profile}.state", executable=self._executable)

    def room(self, subject: str, owner: str, *members: str) -> AbstractAsyncContextManager[tuple[Room, ...]]:
        """Creates an encrypted room with a history. ``async with`` gives it as a new client of each user has it, and closes the clients."""
        return self._create(subject, owner, members, queue=False)

    def queue(self, subject: str, owner: str, *members: str) -> AbstractAsyncContextManager[tuple[Room, ...]]:
        """Creates a queue for jobs, like `room`."""
        return self._create(subject, owner, members, queue=True)

    @asynccontextmanager
    async def _create(self, subject: str, owner: str, members: tuple[str, ...], *, queue: bool) -> AsyncIterator[tuple[Room, ...]]:
        connecting = [self.connect(name) for name in (owner, *members)]
        starts = [asyncio.ensure_future(each) for each in connecting]
        try:
            host, *guests = await asyncio.gather(*starts)
            room = await host.create_room(subject, history=_HISTORY, queue=queue, name=owner)
            for name, guest in zip(members, guests, strict=True):
                await room.invite(guest.endpoint, name=name)
            yield room, *await asyncio.gather(*(guest.room(room.id) for guest in guests))
        finally:
            for start in starts:
                start.cancel()
            started = await asyncio.gather(*starts, return_exceptions=True)
            await asyncio.gather(*(bus.aclose() for bus in started if isinstance(bus, Bus)))

    async def restart(self) -> None:
        """Restarts the shared node with the same ports and data, and waits until it serves. Clients reconnect by themselves."""
        await asyncio.to_thread(self.restart_sync)

    def connect_sync(self, name: str) -> sync.Bus:
        """Connects a new blocking client of a user. Use it with ``with``."""
        return sync.Bus(self.connect(name))

    def room_sync(self, subject: str, owner: str, *members: str) -> AbstractContextManager[tuple[sync.Room, ...]]:
        """Creates a room like `room`, with blocking clients. Use it with ``with``."""
        return self._create_sync(subject, owner, members, queue=False)

    def queue_sync(self, subject: str, owner: str, *members: str) -> AbstractContextManager[tuple[sync.Room, ...]]:
        """Creates a queue like `queue`, with blocking clients. Use it with ``with``."""
        return self._create_sync(subject, owner, members, queue=True)

    @contextmanager
    def _create_sync(self, subject: str, owner: str, members: tuple[str, ...], *, queue: bool) -> Iterator[tuple[sync.Room, ...]]:
        connecting = [self.connect(name) for name in (owner, *members)]
        with ExitStack() as clients:
            with ThreadPoolExecutor() as pool:
                host, *guests = pool.map(lambda each: clients.enter_context(sync.Bus(each)), connecting)
            room = host.create_room(subject, history=_HISTORY, queue=queue, name=owner)
            for name, guest in zip(members, guests, strict=True):
                room.invite(guest.endpoint, name=name)
            yield room, *(guest.room(room.id) for guest in guests)

    def restart_sync(self) -> None:
        """Restarts the shared node like `restart`, from a blocking test."""
        _node.ask(self._executable, "restart node")

    def close(self) -> None:
        """Deletes the rooms that the users own. After that, each name stands for a new user."""
        profiles, self._profiles = self._profiles, {}
        for profile in profiles.values():
            _node.ask(self._executable, f"release {profile}")

"""Carries out the requests that name local files, for a shared gateway, which takes no path."""

from __future__ import annotations

import asyncio
import base64
import contextlib
import time
from collections.abc import Awaitable

from . import _wire
from ._errors import UnibusError, error_of
from ._exchange import Exchange
from ._gateway import Gateway
from ._local_files import PART_BYTES, SaveTarget, check_slash, reading
from ._streams import Stream
from ._wire import Json

_UPLOADS = 16  # each has at most 1,000 files, and the gateway holds 16,384
_SAVES = 8
_OVERLOAD_SECONDS = 60
_RETRY_SECONDS = 0.1
_LISTS = {"jobs.submit_all": "jobs", "children.spawn": "children"}


class Transfers:
    """The uploads and saves of one bus, which take turns."""

    def __init__(self, gateway: Gateway) -> None:
        self._gateway = gateway
        self._uploads = asyncio.Semaphore(_UPLOADS)
        self._saves = asyncio.Semaphore(_SAVES)

    def translate(self, method: str, params: Json) -> Awaitable[Json] | None:
        """Returns the result of a request that names a path, and nothing for any other."""
        if "path" in params or (method in _LISTS and any("path" in each for each in params[_LISTS[method]])):
            self._gateway.home.check()
            return self._save_in_time(params) if method == "files.get" else self._upload(method, params)
        return None

    async def _upload(self, method: str, params: Json) -> Json:
        stages: list[Exchange] = []
        # A result or a step may wait for space for long, and the slots of its service bound those.
        async with contextlib.nullcontext() if method in ("reply", "steps.store") else self._uploads:
            try:
                if name := _LISTS.get(method):
                    params = params | {name: [await self._staged(each, stages) for each in params[name]]}
                else:
                    params = await self._staged(params, stages)
                for stage in stages:
                    stage.check()  # a gateway that follows a lost one does not have its copies
                return await self._gateway.request(method, params)
            finally:
                for stage in stages:
                    self._gateway.cancel(stage)

    async def _staged(self, params: Json, stages: list[Exchange]) -> Json:
        if "path" not in params:
            return params
        params = dict(params)
        with reading(params.pop("path")) as file:
            stages.append(stage := self._gateway.begin("stage", {}))
            await self._gateway.until_open(stage)
            while part := file.read(PART_BYTES):
                stage.check()
                await self._gateway.request("send", {"stream": stage.id, **_wire.payload(part)})
        return params | {"staged": stage.id}

    async def _save_in_time(self, params: Json) -> Json:
        seconds = params["timeout_ms"] / 1000 if params.get("timeout_ms") else None
        try:
            return await asyncio.wait_for(self._save(params["room"], params["name"], params["path"]), seconds)
        except asyncio.TimeoutError:
            message = "the file was not downloaded within the time-out: give a longer one"
            raise error_of({"message": message, "data": {"code": "deadline", "ran": "unknown"}}) from None

    async def _save(self, room: str, name: str, path: str) -> Json:
        check_slash(path)
        async with self._saves:
            stored = await self._gateway.request("files.get", {"room": room, "name": name})
            target = SaveTarget(path, stored)
            async with target.writing() as (file, kept), await self._read(room, stored["id"], kept) as parts:
                async for part in parts:
                    file.seek(part["offset"])
                    file.write(_wire.chunk(part))
        return stored | {"path": str(target.path)}

    async def _read(self, room: str, id: str, kept: bytes) -> Stream[Json]:
        """Waits while the program's own streams take all that the gateway allows."""
        params = {"room": room, "name": id, "kept": base64.urlsafe_b64encode(kept).decode().rstrip("=")}
        deadline = time.monotonic() + _OVERLOAD_SECONDS
        while True:
            try:
                return await Stream(self._gateway, self._gateway.begin("files.read", params), dict)
            except UnibusError as error:
                if error.code != "overloaded" or time.monotonic() > deadline:
                    raise
            await asyncio.sleep(_RETRY_SECONDS)

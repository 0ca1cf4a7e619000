"""The named values that the members of a queue share."""

from __future__ import annotations

import builtins
from collections.abc import Callable

from . import _wire
from ._data import ABSENT, Payload, SharedValue, ValueChange, ValueInfo
from ._files import RoomRequest
from ._streams import Stream


class RoomValues:
    """The named values of a queue. Each read sees all writes that were acknowledged before it began.

    A value has at most 64 KiB, and stays until it is deleted. A name has 1 to 256 characters. A write needs the right ``send``.
    """

    def __init__(self, request: RoomRequest, watch: Callable[[str], Stream[ValueChange]]) -> None:
        self._request = request
        self._watch = watch

    async def get(self, name: str) -> SharedValue | None:
        """Returns the value of a name, or `None` if it has none."""
        return _wire.shared_value(await self._request("values.get", {"name": name}))

    async def put(self, name: str, content: Payload | None = None, *, json: object = ABSENT, if_version: int | None = None) -> int:
        """Stores a value, and returns its version.

        With `if_version`, it raises `ValueChangedError` unless the name has that version. A name without a value has version 0.
        """
        body = _wire.payload(content, json)
        return int((await self._request("values.put", {"name": name, "if_version": if_version, **body}))["version"])

    async def delete(self, name: str, *, if_version: int | None = None) -> bool:
        """Deletes a value, and returns false if there is none. `if_version` is that of `put`."""
        return bool((await self._request("values.delete", {"name": name, "if_version": if_version}))["changed"])

    async def list(self, prefix: str = "") -> builtins.list[ValueInfo]:
        """Lists the values whose names begin with a prefix, sorted by name."""
        found: builtins.list[ValueInfo] = []
        while True:
            page = await self._request("values.list", {"prefix": prefix, "after": found[-1].name if found else None})
            found += map(_wire.value_info, page["values"])
            if not page["more"]:
                return found

    def watch(self, prefix: str = "") -> Stream[ValueChange]:
        """Gives the present values with a prefix, and then their changes. A reader that falls behind gets only each name's latest state."""
        return self._watch(prefix)

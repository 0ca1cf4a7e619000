"""A room and its queue of jobs."""

from __future__ import annotations

from collections.abc import Awaitable, Iterable, Mapping
from typing import Literal

from . import _wire
from ._gateway import Exchange, Gateway
from ._services import CallHandler, IncomingCall, JobHandler, Service, answer
from ._streams import Call, ReplyStream, Stream
from ._values import Instance, JobInfo, JobResult, Member, Message, Page, Payload, PresenceEvent, Receipt, Reply, Role, RoomInfo
from ._wire import Json


class Room:
    """A joined room, from `Bus.room` or `Bus.create_room`. Durations are seconds."""

    def __init__(self, gateway: Gateway, services: set[Service], info: RoomInfo) -> None:
        self.info = info
        self.id = info.id
        self.subject = info.subject
        self._gateway = gateway
        self._services = services

    def __repr__(self) -> str:
        return f"<Room {self.subject} {self.id}>"

    async def publish(self, content: Payload, *, type: str | None = None) -> Receipt:
        """Publishes a message and waits for its receipt. Concurrent publishes keep the order in which they began."""
        result = await self._request("publish", _wire.payload(content) | ({"type": type} if type else {}))
        return Receipt(stored=result["stored"], position=result.get("position"))

    def subscribe(
        self,
        *,
        start: Literal["now", "beginning"] | None = None,
        after: str | int | None = None,
        ago: float | None = None,
        saved: str | None = None,
        max_age: float | None = None,
    ) -> Stream[Message]:
        """Reads messages from now on, or, in a room with history, from `start`, `after` a cursor or position, or from some time `ago`.

        With `saved`, reading goes on after the last message that was confirmed under this name, if there is one. A message is confirmed
        when the next is asked for, or when the stream's ``async with`` block is left without an exception.
        """
        exchange = self._begin("subscribe", _start(start, after, ago, saved, max_age))
        return Stream(self._gateway, exchange, _wire.message, confirming=saved is not None)

    def history(
        self,
        *,
        after: str | int | None = None,
        ago: float | None = None,
        saved: str | None = None,
        max_age: float | None = None,
        limit: int | None = None,
    ) -> Stream[Message]:
        """Reads the stored messages up to now, by default from the beginning. A `saved` position does not move."""
        return Stream(self._gateway, self._begin("history", _start(None, after, ago, saved, max_age) | {"limit": limit}), _wire.message)

    async def page(self, *, before: str | None = None, limit: int = 50) -> Page:
        """Returns the last stored messages, or the last `before` a cursor."""
        result = await self._request("page", {"before": before, "limit": limit})
        return Page(messages=tuple(map(_wire.message, result["messages"])), more=result["more"])

    async def request(
        self,
        service: str,
        content: Payload | None = None,
        *,
        timeout: float | None = 30.0,
        headers: Mapping[str, str] | None = None,
        workers: Iterable[str] | None = None,
        idempotent: bool = False,
    ) -> Reply:
        """Calls a service and waits for the whole reply. Any member may offer any service: `workers` names those that may see the call.

        An `idempotent` call may run again when its worker seems lost. Cancelling the task cancels the call.
        """
        return _wire.reply(await self._request("request", _target(service, content, timeout, headers, workers, idempotent)))

    def stream(
        self,
        service: str,
        content: Payload | None = None,
        *,
        timeout: float | None = None,
        headers: Mapping[str, str] | None = None,
        workers: Iterable[str] | None = None,
        idempotent: bool = False,
    ) -> ReplyStream:
        """Calls a service like `request`, and gives the parts of its reply as they come."""
        return ReplyStream(self._gateway, self._begin("call", _target(service, content, timeout, headers, workers, idempotent)))

    def call(
        self,
        service: str,
        content: Payload | None = None,
        *,
        timeout: float | None = None,
        headers: Mapping[str, str] | None = None,
        workers: Iterable[str] | None = None,
    ) -> Call:
        """Begins a call in which both sides send parts. It carries bodies of any size."""
        target = _target(service, content, timeout, headers, workers, idempotent=False)
        return Call(self._gateway, self._begin("call", target | {"two_way": True}))

    def serve(
        self,
        service: str,
        handler: CallHandler,
        *,
        description: str | None = None,
        concurrency: int = 16,
        allow: Iterable[str] | None = None,
    ) -> Service:
        """Offers a service to all members, or to the endpoints of `allow`. Calls beyond `concurrency` are refused as ``busy``."""

        def handle(exchange: Exchange, item: Json) -> Awaitable[Payload | None]:
            return answer(handler, IncomingCall(self._gateway, exchange, item))

        return Service(self._gateway, "serve", self._offer(service, description, concurrency, allow), handle, self._services)

    async def present(self) -> list[Instance]:
        """Lists who is in the room now, with their services."""
        return [_wire.instance(each) for each in (await self._request("present", {}))["instances"]]

    def presence(self) -> Stream[PresenceEvent]:
        """Reports who comes, changes and goes."""
        return Stream(self._gateway, self._begin("presence", {}), _wire.presence)

    async def submit(
        self,
        service: str,
        content: Payload | None = None,
        *,
        key: str | None = None,
        lease: float | None = None,
        attempts: int | None = None,
    ) -> Job:
        """Stores a job in the room's history. If there is one with this `key`, returns that."""
        params = {"service": service, "key": key, "lease_ms": _wire.millis(lease), "attempts": attempts, **_wire.payload(content)}
        return Job(self, (await self._request("jobs.submit", params))["id"])

    async def job(self, id: str) -> Job:
        """Finds a job, or fails with ``job-not-found``."""
        job = Job(self, id)
        await job.info()
        return job

    async def jobs(self) -> list[JobInfo]:
        """Lists the jobs in the room's history."""
        return [_wire.job(each) for each in (await self._request("jobs.list", {}))["jobs"]]

    def work(
        self,
        service: str,
        handler: JobHandler,
        *,
        description: str | None = None,
        concurrency: int = 16,
        allow: Iterable[str] | None = None,
    ) -> Service:
        """Takes jobs. An exception of the handler fails its job for good; a job whose handler is cancelled is tried again."""
        offer = self._offer(service, description, concurrency, allow)
        return Service(self._gateway, "work", offer, lambda _, item: handler(_wire.incoming_job(item)), self._services)

    async def members(self) -> list[Member]:
        """Lists the members; in an encrypted room, as its owners have signed them."""
        return [_wire.member(each) for each in (await self._request("members.list", {}))["members"]]

    async def fingerprint(self) -> str | None:
        """Returns the fingerprint of an encrypted room's members, to compare by voice."""
        fingerprint: str | None = (await self._request("members.list", {})).get("fingerprint")
        return fingerprint

    async def invite(self, endpoint: str, *, name: str | None = None, role: Role = "member") -> Member:
        """Adds a member. For owners."""
        return _wire.member(await self._request("members.invite", {"endpoint": endpoint, "name": name, "role": role}))

    async def remove(self, endpoint: str) -> list[str]:
        """Removes a member and replaces the key. For owners. Returns the recently active members that have not confirmed it."""
        return list((await self._request("members.remove", {"endpoint": endpoint}))["unconfirmed"])

    async def rekey(self) -> None:
        """Replaces the key. For owners."""
        await self._request("rooms.rekey", {})

    async def leave(self) -> None:
        """Ends this identity's membership."""
        await self._request("rooms.leave", {})

    async def delete(self) -> None:
        """Deletes the room and its history. For owners."""
        await self._request("rooms.delete", {})

    async def _request(self, method: str, params: Json) -> Json:
        return await self._gateway.request(method, {"room": self.id, **params})

    def _begin(self, method: str, params: Json) -> Exchange:
        return self._gateway.begin(method, {"room": self.id, **params})

    def _offer(self, service: str, description: str | None, concurrency: int, allow: Iterable[str] | None) -> Json:
        return {"room": self.id, "service": service, "description": description, "concurrency": concurrency, "allow": _wire.strings(allow)}


class Job:
    """A submitted job. It outlives this program."""

    def __init__(self, room: Room, id: str) -> None:
        self.id = id
        self._room = room

    def __repr__(self) -> str:
        return f"<Job {self.id}>"

    async def info(self) -> JobInfo:
        """Returns the job's present state."""
        return _wire.job(await self._room._request("jobs.get", {"id": self.id}))

    async def result(self, *, timeout: float | None = None) -> JobResult:
        """Waits for the result, or raises the job's `CallError`. A time-out or a cancelled task ends only the wait."""
        return _wire.job_result(await self._room._request("jobs.wait", {"id": self.id, "timeout_ms": _wire.timeout(timeout)}))


def _start(start: str | None, after: str | int | None, ago: float | None, saved: str | None, max_age: float | None) -> Json:
    return {"from": start, "after": after, "ago_ms": _wire.millis(ago), "saved": saved, "max_age_ms": _wire.millis(max_age)}


def _target(
    service: str,
    content: Payload | None,
    timeout: float | None,
    headers: Mapping[str, str] | None,
    workers: Iterable[str] | None,
    idempotent: bool,
) -> Json:
    return {
        "service": service,
        "timeout_ms": _wire.timeout(timeout) or 0,
        "headers": dict(headers) if headers else None,
        "workers": _wire.strings(workers),
        "idempotent": idempotent,
        **_wire.payload(content),
    }

"""Converts between values and the JSON of the gateway's protocol."""

from __future__ import annotations

import base64
import json
import math
import numbers
import os
import re
from collections.abc import Iterable, Mapping
from datetime import datetime, timezone
from types import MappingProxyType
from typing import Any, TypeVar
from uuid import UUID

from . import _data as data
from ._typed import refusing

Json = dict[str, Any]

# Before Python 3.11, fromisoformat takes neither "Z" nor nanoseconds.
_TIME = re.compile(r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)")
_encode = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"), allow_nan=False).encode

_MAX_INSTANCES = 256
_instances: dict[str, tuple[Json, data.Instance]] = {}


_T = TypeVar("_T")


def line(message: Json) -> bytes:
    return (_encode({"jsonrpc": "2.0", **message}) + "\n").encode()


def sendable(content: object) -> data.Payload | None:
    if content is None or isinstance(content, data.Payload):
        return content
    raise TypeError(f"cannot send a {type(content).__name__}: give str, bytes or unibus.Content, or unibus.json_content(value) for JSON")


def replyable(reply: object) -> data.Payload | None:
    """Returns what a handler has returned or yielded, as JSON unless it can be sent as it is."""
    with refusing("the handler must return text, bytes or a JSON value"):
        if isinstance(reply, str) and not reply.isascii():
            reply.encode()
        return reply if reply is None or isinstance(reply, data.Payload) else data.json_content(reply)


def returnable(result: object) -> data.JobPayload | None:
    return result if isinstance(result, os.PathLike) else replyable(result)


def either(content: _T, json: object) -> _T | data.Content:
    """Returns what a method was given to send."""
    if json is data.ABSENT:
        return content
    if content is not None:
        raise TypeError("give either content or json=, not both")
    return data.json_content(json)


def payload(content: data.Payload | None, json: object = data.ABSENT) -> Json:
    content = sendable(either(content, json))
    if content is None:
        return {}
    if isinstance(content, str):
        return {"text": content}
    if isinstance(content, data.Content):
        return {"type": content.type, **payload(content.data)}
    return {"data": base64.b64encode(content).decode()}


def _number(seconds: float) -> float:
    if not hasattr(seconds, "__float__"):
        raise TypeError(f"a duration is a number of seconds, such as 600, not {seconds!r}")
    return seconds


def millis(seconds: float | None) -> int | None:
    if seconds is None:
        return None
    if not 0 <= _number(seconds) < math.inf:
        raise ValueError(f"a duration is a finite number of seconds from 0 on, not {seconds}")
    return math.ceil(seconds * 1000)


def timeout(seconds: float | None) -> int | None:
    """Converts a time-out, which the gateway would take for none if it were 0."""
    return None if seconds is None else millis(max(_number(seconds), 0.001))


def strings(items: Iterable[str] | None) -> list[str] | None:
    """Lists endpoints or URLs. The gateway takes an empty list for no restriction, which is not what an empty `allow` means."""
    if items is None:
        return None
    listed = [items] if isinstance(items, str) else list(items)
    if not listed:
        raise ValueError("the list is empty: name at least one, or give None")
    return listed


def time(text: str) -> datetime:
    """Parses RFC 3339. A sender's clock may be beyond the years that Python has, which must not stop a reader."""
    match = _TIME.fullmatch(text)
    if not match or text.startswith("0000"):
        return (datetime.min if text.startswith(("-", "0000")) else datetime.max).replace(tzinfo=timezone.utc)
    seconds, fraction, zone = match.groups("")
    return datetime.fromisoformat(f"{seconds}.{fraction[:6]:0<6}{zone.replace('Z', '+00:00')}")


def optional_time(text: str | None) -> datetime | None:
    return None if text is None else time(text)


def _seconds(milliseconds: int | None) -> float | None:
    return None if milliseconds is None else milliseconds / 1000


def instant(name: str, moment: datetime | None) -> str | None:
    if moment is None:
        return None
    if not isinstance(moment, datetime) or moment.utcoffset() is None:
        raise ValueError(f"`{name}` must be a datetime with a time zone, such as datetime.now().astimezone(), not {moment!r}")
    return moment.astimezone(timezone.utc).isoformat()


def label(what: str, value: object) -> str:
    if isinstance(value, str):
        return str.__str__(value)  # the value of an enum, not its name
    if isinstance(value, numbers.Integral) and not isinstance(value, bool):
        return str(int(value))
    if isinstance(value, UUID):
        return str(value)
    raise TypeError(f"{what} must be a string, an integer or a UUID, not a {type(value).__name__}")


def labels(tenant: data.JobLabel | None, tags: Mapping[str, data.JobLabel] | None) -> Json:
    """Returns the tenant and the tags that are given, as texts."""
    given: Json = {} if tenant is None else {"tenant": label("a tenant", tenant)}
    if tags is not None and not (isinstance(tags, Mapping) and all(isinstance(name, str) for name in tags)):
        raise TypeError('tags are a mapping from names to values, such as {"order": 4711}')
    return given | {"tags": {name: label(f"the tag {name!r}", value) for name, value in tags.items()}} if tags else given


def rate(name: str, limit: tuple[int, float] | None) -> tuple[int | None, int | None]:
    """Returns the starts and the milliseconds of a rate limit."""
    if limit is None:
        return None, None
    if not isinstance(limit, tuple | list) or len(limit) != 2:
        raise TypeError(f"`{name}` is a number of starts and a number of seconds, such as (10, 60), not {limit!r}")
    return limit[0], millis(limit[1])


def _data(wire: Json) -> bytes:
    text: str | None = wire.get("text")
    return base64.urlsafe_b64decode(wire.get("data", "") + "==") if text is None else text.encode()


def content(wire: Json) -> data.Content:
    return data.Content(_data(wire), wire["type"])


def message(wire: Json) -> data.Message:
    return data.Message(
        _data(wire),
        wire["type"],
        room_id=wire["room_id"],
        subject=wire["subject"],
        id=wire["id"],
        sender=wire.get("sender"),
        sender_name=wire.get("sender_name"),
        mine=wire["mine"],
        sent_at=time(wire["sent_at"]),
        replay=wire["replay"],
        position=wire.get("position"),
        index=wire.get("index"),
        cursor=wire.get("cursor"),
        after_loss=wire.get("after_loss", False),
        file=_notice(wire["file"]) if "file" in wire else None,
    )


def reference(wire: Json) -> data.FileReference | None:
    return data.FileReference(id=wire["file"]["id"], size=wire["file"]["size"]) if "file" in wire else None


def _notice(wire: Json) -> data.FileNotice:
    return data.FileNotice(id=wire["id"], size=wire["size"], name=wire["name"], type=wire["type"])


def file(wire: Json) -> data.StoredFile:
    return data.StoredFile(
        id=wire["id"],
        size=wire["size"],
        name=wire["name"],
        type=wire["type"],
        sender=wire["sender"],
        sender_name=wire.get("sender_name"),
        sent_at=time(wire["sent_at"]),
        expires_at=optional_time(wire.get("expires_at")),
        kind=wire.get("kind", "file"),
    )


def chunk(wire: Json) -> bytes:
    return _data(wire)


def room(wire: Json) -> data.RoomInfo:
    kept = wire.get("history")
    history = data.Retention(max_age=kept["max_age_ms"] / 1000, max_bytes=kept["max_bytes"]) if kept else None
    return data.RoomInfo(
        id=wire["room_id"],
        subject=wire["subject"],
        role=wire["role"],
        encrypted=wire["encrypted"],
        history=history,
        queue=wire.get("queue", False),
        flows=wire.get("flows", False),
    )


def member(wire: Json) -> data.Member:
    revoked = bool(wire.get("revoked"))
    return data.Member(endpoint=wire["endpoint"], role=wire["role"], name=wire.get("name"), revoked=revoked, may=wire.get("may"))


def invitation(wire: Json) -> data.Invitation:
    members = tuple(map(member, wire["members"]))
    return data.Invitation(room_id=wire["room_id"], subject=wire["subject"], author=wire.get("author"), members=members)


def invitation_string(wire: Json) -> data.InvitationString:
    return data.InvitationString(
        id=wire["id"],
        state=wire["state"],
        name=wire.get("name"),
        room_id=wire.get("room_id"),
        uses=wire["uses"],
        expires_at=time(wire["expires_at"]),
        joined=tuple(wire["joined"]),
        string=wire.get("string"),
    )


def _service(wire: Json) -> data.ServiceInfo:
    return data.ServiceInfo(name=wire["name"], description=wire["description"], capacity=wire["capacity"], takes_jobs=wire["takes_jobs"])


def instance(wire: Json) -> data.Instance:
    """Reuses the value while an instance stays the same, since each call and reply describes one."""
    known = _instances.get(wire["id"])
    if known is None or known[0] != wire:
        if len(_instances) >= _MAX_INSTANCES:
            _instances.clear()
        known = _instances[wire["id"]] = wire, _instance(wire)
    return known[1]


def _instance(wire: Json) -> data.Instance:
    services = tuple(map(_service, wire["services"]))
    return data.Instance(id=wire["id"], endpoint=wire["endpoint"], name=wire.get("name"), mine=wire["mine"], services=services)


def presence(wire: Json) -> data.PresenceEvent:
    return data.PresenceEvent(kind=wire["kind"], instance=instance(wire["instance"]))


def event(wire: Json) -> data.Event:
    details = {name: value for name, value in wire.items() if name not in ("kind", "room_id")}
    return data.Event(kind=wire["kind"], room_id=wire.get("room_id"), details=MappingProxyType(details))


def reply(wire: Json) -> data.Reply:
    return data.Reply(_data(wire), wire["type"], worker=instance(wire["worker"]))


def job(wire: Json) -> data.JobInfo:
    return data.JobInfo(
        id=wire["id"],
        service=wire["service"],
        key=wire.get("key"),
        state=wire["state"],
        attempts=wire["attempts"],
        max_attempts=wire["max_attempts"],
        submitted_at=time(wire["submitted_at"]),
        submitter=wire["submitter"],
        submitter_name=wire.get("submitter_name"),
        worker=wire.get("worker"),
        worker_name=wire.get("worker_name"),
        error=wire.get("error"),
        phase=wire.get("phase"),
        priority=wire.get("priority", 0),
        group=wire.get("group"),
        schedule=wire.get("schedule"),
        due_at=optional_time(wire.get("due_at")),
        ended_at=optional_time(wire.get("ended_at")),
        cancelling=wire.get("cancelling", False),
        progress=wire.get("progress"),
        steps=tuple(wire.get("steps", ())),
        errors=tuple(map(_failed_attempt, wire.get("errors", ()))),
        parent=wire.get("parent"),
        children=tuple(map(_child_info, wire.get("children", ()))),
        signals=tuple(map(_signal_info, wire.get("signals", ()))),
        waits_for=wire.get("waits_for"),
        awaited_signal=wire.get("awaited_signal"),
        stuck=wire.get("stuck"),
        tenant=wire.get("tenant"),
        tags=wire.get("tags", {}),
        tick=optional_time(wire.get("tick")),
        cancelled_by=wire.get("cancelled_by"),
        cancelled_by_name=wire.get("cancelled_by_name"),
        replaced_by=wire.get("replaced_by"),
        undo=wire.get("undo"),
        child_counts=_child_counts(wire["child_counts"]) if "child_counts" in wire else data.ChildCounts(),
        retry_until=optional_time(wire.get("retry_until")),
    )


def child(wire: Json) -> data.ChildJob:
    return data.ChildJob(name=wire["name"], id=wire["id"])


def _child_info(wire: Json) -> data.ChildInfo:
    return data.ChildInfo(name=wire["name"], id=wire["id"], phase=wire["phase"], error=wire.get("error"))


def _child_counts(wire: Json) -> data.ChildCounts:
    return data.ChildCounts(open=wire["open"], done=wire["done"], failed=wire["failed"], total=wire["total"])


def _signal_info(wire: Json) -> data.SignalInfo:
    return data.SignalInfo(name=wire["name"], sender=wire["sender"], sender_name=wire.get("sender_name"))


def signal(wire: Json) -> data.JobSignal:
    return data.JobSignal(_data(wire), wire["type"], name=wire["name"], sender=wire["sender"], sender_name=wire.get("sender_name"))


def question(wire: Json) -> data.JobQuestion:
    return data.JobQuestion(
        id=wire["id"],
        job=wire["job"],
        service=wire["service"],
        name=wire["name"],
        text=wire["text"],
        choices=tuple(wire["choices"]),
        allow=tuple(wire["allow"]),
        asked_at=time(wire["asked_at"]),
        due_at=optional_time(wire.get("due_at")),
        may_answer=wire["may_answer"],
    )


def answer(wire: Json) -> data.JobAnswer:
    return data.JobAnswer(text=wire["text"], comment=wire.get("comment"), sender=wire["sender"], sender_name=wire.get("sender_name"))


def output_part(wire: Json) -> data.OutputPart:
    return data.OutputPart(_data(wire), wire["type"], attempt=wire["attempt"], restarted=wire["restarted"], gap=wire["gap"])


def _failed_attempt(wire: Json) -> data.FailedAttempt:
    return data.FailedAttempt(attempt=wire["attempt"], failed_at=time(wire["failed_at"]), code=wire["code"], message=wire["message"])


def job_options(request: data.JobRequest) -> Json:
    if not isinstance(request, data.JobRequest):
        raise TypeError(f"cannot submit a {type(request).__name__}: give unibus.JobRequest(service, content)")
    options = {
        "service": request.service,
        "key": request.key,
        "rerun_expired": request.rerun_expired or None,
        "lease_ms": millis(request.lease),
        "attempts": request.attempts,
        "delay_ms": millis(request.delay),
        "at": instant("at", request.at),
        "priority": request.priority,
        "group": request.group,
        "time_limit_ms": millis(request.time_limit),
        "backoff_ms": millis(request.backoff),
        "inline_limit": request.inline_limit,
        "headers": dict(request.headers) if request.headers else None,
        "if_busy": request.if_busy,
        "debounce_ms": millis(request.debounce),
        "max_delay_ms": millis(request.max_delay),
        **labels(request.tenant, request.tags),
    }
    return {name: value for name, value in options.items() if value is not None}


def job_content(wire: Json) -> data.JobContent:
    return data.JobContent(
        _data(wire),
        wire["type"],
        headers=wire["headers"],
        lease=wire["lease_ms"] / 1000,
        time_limit=_seconds(wire.get("time_limit_ms")),
        backoff=_seconds(wire.get("backoff_ms")),
    )


def job_result(wire: Json) -> data.JobResult:
    return data.JobResult(_data(wire), wire["type"], worker=wire["worker"], attempt=wire["attempt"])


def schedule(wire: Json) -> data.JobSchedule:
    return data.JobSchedule(
        name=wire["name"],
        cron=wire["cron"],
        zone=wire["zone"],
        service=wire["service"],
        next_at=time(wire["next_at"]),
        submitter=wire["submitter"],
        submitter_name=wire.get("submitter_name"),
        tags=wire.get("tags", {}),
    )


def _service_stats(wire: Json) -> data.ServiceStats:
    return data.ServiceStats(
        service=wire["service"],
        waiting=wire["waiting"],
        delayed=wire["delayed"],
        running=wire["running"],
        failed=wire["failed"],
        done_total=wire["done_total"],
        failed_total=wire["failed_total"],
        cancelled_total=wire["cancelled_total"],
        oldest_waiting_at=optional_time(wire.get("oldest_waiting_at")),
        stuck=wire.get("stuck", 0),
        pause=_pause(wire["pause"]) if "pause" in wire else None,
    )


def _pause(wire: Json) -> data.ServicePause:
    return data.ServicePause(member=wire["member"], member_name=wire.get("member_name"), since=time(wire["since"]))


def _retention(wire: Json) -> data.QueueRetention:
    return data.QueueRetention(
        archive_fullness=wire["archive_fullness"],
        key_fullness=wire["key_fullness"],
        jobs_lost_until=optional_time(wire.get("jobs_lost_until")),
        values_lost_until=optional_time(wire.get("values_lost_until")),
        warnings=tuple(wire["warnings"]),
    )


def stats(wire: Json) -> data.QueueStats:
    return data.QueueStats(
        services=tuple(map(_service_stats, wire["services"])),
        fullness=wire["fullness"],
        retention=_retention(wire["retention"]),
        upgrade_advice=wire.get("upgrade_advice"),
    )


def value_info(wire: Json) -> data.ValueInfo:
    return data.ValueInfo(name=wire["name"], version=wire["version"], writer=wire["writer"], writer_name=wire.get("writer_name"))


def shared_value(holder: Json) -> data.SharedValue | None:
    if (wire := holder.get("value")) is None:
        return None
    return data.SharedValue(
        _data(wire), wire["type"], name=wire["name"], version=wire["version"], writer=wire["writer"], writer_name=wire.get("writer_name")
    )


def value_change(wire: Json) -> data.ValueChange:
    return data.ValueChange(name=wire["name"], value=shared_value(wire))

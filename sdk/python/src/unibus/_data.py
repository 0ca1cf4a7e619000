"""Immutable data classes. Names, texts and descriptions come from other members: escape them before they reach a terminal."""

from __future__ import annotations

import builtins
import enum
import json
import os
from collections.abc import AsyncIterator, Mapping
from dataclasses import KW_ONLY, dataclass, field, fields
from datetime import datetime
from typing import TYPE_CHECKING, Any, Literal, SupportsIndex, TypeVar, overload
from uuid import UUID

from . import _typed
from ._chunks import Chunks, ChunkSource
from ._errors import CallError

_T = TypeVar("_T")

Role = Literal["owner", "member"]

JobPhase = Literal["waiting", "delayed", "running", "done", "failed", "cancelled"]
"""The state of a job in a queue. A ``delayed`` job waits for its delay, a backoff, a sleep, or what `JobInfo.waits_for` says."""

IfBusy = Literal["wait", "skip", "replace"]
"""What a submission does if its group has an open job: queue behind it, return it, or take its place if it has not started."""

JobLabel = str | int | UUID
"""A tenant, or the value of a tag. It is stored as text, so ``7`` and ``"7"`` are the same."""


@dataclass(frozen=True, slots=True)
class Content:
    """Bytes and their media type."""

    data: bytes
    type: str = "application/octet-stream"

    @property
    def text(self) -> str:
        """The data as UTF-8, with U+FFFD for bytes that are not."""
        return self.data.decode(errors="replace")

    @overload
    def json(self, type: builtins.type[_T]) -> _T: ...

    @overload
    def json(self, type: object = None) -> Any: ...

    def json(self, type: object = None) -> Any:
        """Parses the data as JSON, or as a `type` such as a dataclass. Raises `ValueError` if it is not JSON, or does not fit."""
        return json.loads(self.data) if type is None else _typed.parse(self.data, type)


def json_content(value: object) -> Content:
    """Encodes a value as ``application/json``, for a handler to return or yield. Methods that send take ``json=value``."""
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"), allow_nan=False, default=_typed.plain)
    return Content(text.encode(errors="backslashreplace"), "application/json")


class _Absent(enum.Enum):
    ABSENT = enum.auto()

    def __repr__(self) -> str:
        return self.name


ABSENT = _Absent.ABSENT
"""The default of ``json=``, where `None` is a value."""


Payload = str | bytes | bytearray | memoryview | Content
"""What can be sent: a string as ``text/plain``, bytes as ``application/octet-stream``, a `Content` as its type."""


JobPayload = Payload | os.PathLike[str]
"""The content of a job or a result. A `pathlib.Path` stands for the content of that file."""


@dataclass(frozen=True, slots=True, kw_only=True)
class FileReference:
    """A stored file, which `Room.files` reads by its `id`."""

    id: str
    size: int


@dataclass(frozen=True, slots=True, kw_only=True)
class FileNotice(FileReference):
    """A file as its sender describes it. Never use `name` as a path."""

    name: str
    type: str


@dataclass(frozen=True, slots=True, kw_only=True)
class StoredFile(FileNotice):
    """A file whose signature is verified. An unfinished or unreadable one has an empty name, and only the node vouches for it."""

    sender: str
    sender_name: str | None
    sent_at: datetime
    expires_at: datetime | None
    kind: Literal["file", "job", "unfinished", "unreadable"] = "file"


class _JobData(Content):
    """A content of any size. Beyond 16 MiB its slot `data` is empty, and its file stands for that in comparisons, repr and pickles."""

    __slots__ = ("_file", "_source")
    _file: FileReference
    _source: ChunkSource

    @property
    def file(self) -> FileReference | None:
        """The stored file that holds a content of more than 896 KiB."""
        return getattr(self, "_file", None)

    def chunks(self) -> Chunks:
        """Returns the content piece by piece, whatever its size. Beyond 16 MiB, `data`, `text` and `json` raise ``too-large``."""
        return Chunks(getattr(self, "_source", self._whole))

    async def _whole(self) -> AsyncIterator[bytes]:
        yield self.data

    def _set_file(self, file: FileReference, data: bytes | None) -> None:
        object.__setattr__(self, "_file", file)
        if data is None:
            object.__delattr__(self, "data")
        else:
            object.__setattr__(self, "data", data)

    def _read_with(self, source: ChunkSource) -> None:
        object.__setattr__(self, "_source", source)

    def _loaded(self) -> bytes | None:
        try:
            return self.data
        except CallError:
            return None

    def _values(self) -> dict[str, Any]:
        data = self._loaded()
        return {"data": self.file if data is None else data} | {each.name: getattr(self, each.name) for each in fields(self)[1:]}

    def __eq__(self, other: object) -> bool:
        return self._values() == other._values() if isinstance(other, _JobData) and type(other) is type(self) else NotImplemented

    def __hash__(self) -> int:
        values = self._values()
        return hash(tuple(values[each.name] for each in fields(self) if each.hash is not False))

    def __repr__(self) -> str:
        values = self._values()
        return f"{type(self).__qualname__}({', '.join(f'{each.name}={values[each.name]!r}' for each in fields(self) if each.repr)})"

    def __reduce_ex__(self, protocol: SupportsIndex) -> str | tuple[Any, ...]:
        return (self._restore, (self._values(), self.file, self._loaded())) if self.file else super().__reduce_ex__(protocol)

    @classmethod
    def _restore(cls, values: dict[str, Any], file: FileReference, data: bytes | None) -> _JobData:
        content = object.__new__(cls)
        for name, value in values.items():
            object.__setattr__(content, name, value)
        content._set_file(file, data)
        return content

    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> object:
            if name == "data" and self.file:
                reader = "chunks()" if hasattr(self, "_source") else f"room.files.read({self.file.id!r})"
                raise CallError("too-large", f"the content has more than 16 MiB: read it with {reader}")
            return object.__getattribute__(self, name)


@dataclass(frozen=True, slots=True, kw_only=True)
class Message(Content):
    """A message of a room. Only rooms with history give `position`, `index` and `cursor`."""

    room_id: str
    subject: str
    id: str
    sender: str | None
    sender_name: str | None
    mine: bool
    sent_at: datetime
    replay: bool
    position: int | None
    index: int | None
    cursor: str | None
    after_loss: bool = False
    """True if messages before this one have expired unread, or were lost by a damaged disk."""
    file: FileNotice | None = None
    """The file that this message announces."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Receipt:
    """The confirmation of a published message."""

    stored: bool
    position: int | None


@dataclass(frozen=True, slots=True, kw_only=True)
class Page:
    """Messages of a history, oldest first; `more` says that there are older ones."""

    messages: tuple[Message, ...]
    more: bool


@dataclass(frozen=True, slots=True, kw_only=True)
class Retention:
    """The limits of a history, in seconds and bytes. `None` asks for the default."""

    max_age: float | None = None
    max_bytes: int | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class RoomInfo:
    """A room, and this identity's role in it."""

    id: str
    subject: str
    role: Role
    encrypted: bool
    history: Retention | None
    queue: bool = False
    flows: bool = False
    """True for a queue, unless it needs `Room.upgrade`. `Bus.rooms` does not know it, and gives false."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Member:
    """A member of a room, with the name that its inviter signed. `Room.members` gives its rights as `may` once anybody is limited."""

    endpoint: str
    role: Role
    name: str | None
    revoked: bool
    may: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Invitation:
    """A room that this identity was invited to and has not joined."""

    room_id: str
    subject: str
    author: str | None
    members: tuple[Member, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class InvitationString:
    """An invitation for ``unibus join``. Only a new one has `string`, the secret to hand over."""

    id: str
    state: Literal["open", "used", "expired", "revoked", "void"]
    name: str | None
    room_id: str | None
    uses: int
    expires_at: datetime
    joined: tuple[str, ...]
    string: str | None = field(repr=False)


@dataclass(frozen=True, slots=True, kw_only=True)
class ServiceInfo:
    """A service that an instance offers."""

    name: str
    description: str
    capacity: int
    takes_jobs: bool


@dataclass(frozen=True, slots=True, kw_only=True)
class Instance:
    """One run of a client in a room. Several can share an endpoint."""

    id: str
    endpoint: str
    name: str | None
    mine: bool
    services: tuple[ServiceInfo, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class PresenceEvent:
    """A change of who is present in a room."""

    kind: Literal["came", "changed", "went"]
    instance: Instance


@dataclass(frozen=True, slots=True, kw_only=True)
class Event:
    """An event of the client, such as ``member-joined`` or ``loss``. The gateway's protocol lists the kinds and their `details`."""

    kind: str
    room_id: str | None
    details: Mapping[str, Any] = field(hash=False)


@dataclass(frozen=True, slots=True, kw_only=True)
class Reply(Content):
    """The whole reply to a request."""

    worker: Instance


@dataclass(frozen=True, slots=True)
class JobRequest:
    """One job for `Room.submit_all` or `IncomingJob.spawn_all`, with the arguments of `Room.submit`."""

    service: str
    content: JobPayload | None = None
    _: KW_ONLY
    json: object = field(default=ABSENT, hash=False)
    key: str | None = None
    lease: float | None = None
    attempts: int | None = None
    delay: float | None = None
    at: datetime | None = None
    priority: int | None = None
    group: str | None = None
    time_limit: float | None = None
    backoff: float | None = None
    headers: Mapping[str, str] | None = field(default=None, hash=False, repr=False)
    inline_limit: int | None = None
    rerun_expired: bool = False
    tenant: JobLabel | None = None
    tags: Mapping[str, JobLabel] | None = field(default=None, hash=False)
    if_busy: IfBusy | None = None
    debounce: float | None = None
    max_delay: float | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class FailedAttempt:
    """The error of one attempt at a job."""

    attempt: int
    failed_at: datetime
    code: str
    message: str


@dataclass(frozen=True, slots=True, kw_only=True)
class ChildJob:
    """A job that a handler has spawned, and the name under which its parent has stored it."""

    name: str
    id: str


@dataclass(frozen=True, slots=True, kw_only=True)
class ChildInfo(ChildJob):
    """The state of a child. `error` is the code of one that has failed or was cancelled."""

    phase: JobPhase
    error: str | None


@dataclass(frozen=True, slots=True, kw_only=True)
class ChildCounts:
    """How far all children of a job are. `failed` includes those that were cancelled."""

    open: int = 0
    done: int = 0
    failed: int = 0
    total: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class SignalInfo:
    """A signal that is stored in a job, whether or not its handler accepts that sender."""

    name: str
    sender: str
    sender_name: str | None


@dataclass(frozen=True, slots=True, kw_only=True)
class JobSignal(Content):
    """A signal that a job has received, and the endpoint that signed it."""

    name: str
    sender: str
    sender_name: str | None


@dataclass(frozen=True, slots=True, kw_only=True)
class JobQuestion:
    """A question for whose answer a job waits."""

    id: str
    """Changes when the question does. Give it to `Job.answer`."""
    job: str
    service: str
    name: str
    text: str
    choices: tuple[str, ...]
    """Is empty if the answer is free text."""
    allow: tuple[str, ...]
    """The members who are accepted. It is empty if these are the owners."""
    asked_at: datetime
    due_at: datetime | None
    may_answer: bool
    """True if this member would be accepted."""


@dataclass(frozen=True, slots=True, kw_only=True)
class JobAnswer:
    """The answer to a question, and the endpoint that signed it."""

    text: str
    """The choice as the handler has spelled it, or the free text."""
    comment: str | None
    sender: str
    sender_name: str | None


@dataclass(frozen=True, slots=True, kw_only=True)
class OutputPart(Content):
    """What a handler has emitted at once."""

    attempt: int
    restarted: bool
    """True if the output begins anew with this part, because an attempt or a step is repeated: clear your text."""
    gap: bool
    """True if parts before this one were lost, because the follower came late or was too slow."""


@dataclass(frozen=True, slots=True, kw_only=True)
class JobInfo:
    """The state of a job at one moment. An expired job lacks `phase` and the fields after it."""

    id: str
    service: str
    key: str | None
    state: Literal["waiting", "running", "done", "failed", "expired"]
    attempts: int
    max_attempts: int
    submitted_at: datetime
    submitter: str
    submitter_name: str | None
    worker: str | None
    worker_name: str | None
    error: str | None
    phase: JobPhase | None = None
    priority: int = 0
    group: str | None = None
    schedule: str | None = None
    """The name of the schedule that has made this job."""
    due_at: datetime | None = None
    ended_at: datetime | None = None
    cancelling: bool = False
    """True if the job was cancelled, and has not stopped or undone its steps yet."""
    progress: str | None = None
    steps: tuple[str, ...] = ()
    """The names of the stored steps and sleeps."""
    errors: tuple[FailedAttempt, ...] = ()
    parent: str | None = None
    """The id of the job that has spawned this one."""
    children: tuple[ChildInfo, ...] = ()
    """Up to 1,000 children. Of more, the failed ones get a place first, and then the open ones."""
    signals: tuple[SignalInfo, ...] = ()
    waits_for: Literal["signal", "children", "space"] | None = None
    """What a delayed job waits for. Its `due_at` is then the time-out, if the wait has one."""
    awaited_signal: str | None = None
    stuck: str | None = None
    """Why its last replay has diverged. Such a job uses up no attempts, and goes on once its handler fits its past."""
    tenant: str | None = None
    tags: Mapping[str, str] = field(default_factory=dict, hash=False)
    tick: datetime | None = None
    """The time for which a schedule has made this job."""
    cancelled_by: str | None = None
    """The endpoint of the member who has cancelled it."""
    cancelled_by_name: str | None = None
    replaced_by: str | None = None
    """The id of the job that has taken its place."""
    undo: Literal["undoing", "undone", "failed", "skipped"] | None = None
    """How far the undos of its steps are, once they have begun or a forced cancel has skipped them."""
    child_counts: ChildCounts = ChildCounts()
    retry_until: datetime | None = None
    """The time of the last attempt at a failing job, if only its worker's ``retry_for`` bounds its attempts."""


@dataclass(frozen=True, slots=True, kw_only=True, eq=False, repr=False)
class JobContent(_JobData):
    """What was submitted as a job, with the options that `JobInfo` lacks."""

    headers: Mapping[str, str] = field(hash=False, repr=False)
    lease: float
    time_limit: float | None
    backoff: float | None


@dataclass(frozen=True, slots=True, kw_only=True, eq=False, repr=False)
class JobResult(_JobData):
    """The result of a job, and the endpoint that signed it."""

    worker: str
    attempt: int


@dataclass(frozen=True, slots=True, kw_only=True)
class JobSchedule:
    """A schedule of a queue. `next_at` lies in the past while no worker of the service runs."""

    name: str
    cron: str
    zone: str
    service: str
    next_at: datetime
    submitter: str
    submitter_name: str | None
    tags: Mapping[str, str] = field(default_factory=dict, hash=False)


@dataclass(frozen=True, slots=True, kw_only=True)
class ServicePause:
    """Who has paused a service, and when."""

    member: str
    member_name: str | None
    since: datetime


@dataclass(frozen=True, slots=True, kw_only=True)
class ServiceStats:
    """The counts of one service's jobs. `failed` counts those that the queue still has."""

    service: str
    waiting: int
    delayed: int
    running: int
    failed: int
    done_total: int
    failed_total: int
    cancelled_total: int
    oldest_waiting_at: datetime | None
    stuck: int = 0
    """How many of the waiting and delayed jobs are stuck, since their replays diverge."""
    pause: ServicePause | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class QueueRetention:
    """How well a queue keeps its ended jobs and their keys. A fullness of 1 means that the space for them is used up."""

    archive_fullness: float = 0.0
    key_fullness: float = 0.0
    jobs_lost_until: datetime | None = None
    """Jobs that ended up to this time may be gone, although they are younger than the queue's age."""
    values_lost_until: datetime | None = None
    """Jobs that ended up to this time may lack their large contents, steps and results."""
    warnings: tuple[str, ...] = ()
    """What runs short or was lost, each with the command that cures it."""


@dataclass(frozen=True, slots=True, kw_only=True)
class QueueStats:
    """The counts of a queue. At a `fullness` of 1 and above, it refuses new jobs as ``queue-full``."""

    services: tuple[ServiceStats, ...]
    fullness: float
    retention: QueueRetention = QueueRetention()
    upgrade_advice: str | None = None
    """What an old queue lacks until `Room.upgrade`."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ValueInfo:
    """A shared value without its content."""

    name: str
    version: int
    writer: str
    writer_name: str | None


@dataclass(frozen=True, slots=True, kw_only=True)
class SharedValue(Content):
    """One version of a named value, and the endpoint that signed it. A queue never uses a version again."""

    name: str
    version: int
    writer: str
    writer_name: str | None


@dataclass(frozen=True, slots=True, kw_only=True)
class ValueChange:
    """The new state of a name. Its `value` is `None` if it was deleted."""

    name: str
    value: SharedValue | None

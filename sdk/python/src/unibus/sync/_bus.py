"""The blocking twins of a bus, and of its rooms, services and jobs."""

from __future__ import annotations

import inspect
from collections.abc import Iterable
from types import TracebackType
from typing import TypeVar, cast

from .. import _bus, _conversations, _files, _job_search, _jobs, _metrics, _room, _room_values, _services, _streams
from .._data import Event, JobInfo, JobRequest, Message, OutputPart, PresenceEvent, RoomInfo, ValueChange, _JobData
from .._services import GRACE_SECONDS
from ._handlers import ValueCallHandler, ValueJobHandler, in_thread
from ._link import BlockingLink
from ._streams import Call, ReplyStream, Stream
from ._twins import _LoopBound, _Twinned, blocking, converted, forwarded, run_here
from ._waits import this_thread

_DataT = TypeVar("_DataT", bound=_JobData)


def _with_blocking_chunks(content: _DataT) -> _DataT:
    data = content._loaded()
    if data is None:
        source = content._source
        content._read_with(lambda: Stream(cast("_streams.Stream[bytes]", source())))
    else:
        content._read_with(lambda: [data])
    return content


class Job(_Twinned[_jobs.Job]):
    """A submitted job. It outlives this program. Only its submitter and the members who manage its service may change it."""

    def __init__(self, twin: _jobs.Job) -> None:
        self._twin = twin
        self.id: str = twin.id
        self.duplicate: bool = twin.duplicate
        """True if the submission has found an earlier job with its key, or was skipped for this one."""

    def __repr__(self) -> str:
        return repr(self._twin)

    info = blocking(_jobs.Job.info)
    result = converted(blocking(_jobs.Job.result), _with_blocking_chunks)
    save_result = blocking(_jobs.Job.save_result)
    content = converted(blocking(_jobs.Job.content), _with_blocking_chunks)
    cancel = blocking(_jobs.Job.cancel)
    run_now = blocking(_jobs.Job.run_now)
    accept_new_path = blocking(_jobs.Job.accept_new_path)
    retry = blocking(_jobs.Job.retry)
    forget = blocking(_jobs.Job.forget)
    signal = blocking(_jobs.Job.signal)
    question = blocking(_jobs.Job.question)
    answer = blocking(_jobs.Job.answer)
    ask_again = blocking(_jobs.Job.ask_again)
    step_value = blocking(_jobs.Job.step_value)
    output = converted(forwarded(_jobs.Job.output), Stream[OutputPart])


class JobSearch(_Twinned[_job_search.JobSearch]):
    """The jobs that `Room.search_jobs` finds, newest first, for one reader. It reads on only as you iterate, and needs no closing."""

    def __init__(self, twin: _job_search.JobSearch) -> None:
        self._twin = twin

    @property
    def cursor(self) -> str | None:
        """The place of the last job that you got. Give it to a search with the same filters as `after`, to go on from there."""
        return self._twin.cursor

    @property
    def loss(self) -> str | None:
        """Read it after the loop. It says so if the queue has lost jobs early that this search might have found."""
        return self._twin.loss

    def __iter__(self) -> JobSearch:
        return self

    def __next__(self) -> JobInfo:
        try:
            return self._run(self._twin.__anext__)
        except StopAsyncIteration:
            raise StopIteration from None


class BulkSubmitError(_jobs.BulkSubmitError):
    """The `unibus.BulkSubmitError` of a blocking room, whose `accepted` jobs block too."""

    accepted: list[Job]  # type: ignore[assignment]  # a subclass, so that either name catches it

    @staticmethod
    def _of(error: _jobs.BulkSubmitError, accepted: list[Job]) -> BulkSubmitError:
        failure = BulkSubmitError(error.code, error.message)
        failure.accepted, failure.status, failure.may_be_stored = accepted, error.status, error.may_be_stored
        return failure


class Service(_LoopBound[_services.Service]):
    """An offer that is in effect until it or its bus is closed. Each call or job has a thread, and keeps its slot until that ends."""

    def __init__(self, twin: _services.Service) -> None:
        super().__init__(twin, twin._gateway.home)
        self.name: str = twin.name
        self._run(lambda: twin)

    def __enter__(self) -> Service:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None) -> None:
        self.close()

    run = blocking(_services.Service.run)

    def close(self, grace: float = GRACE_SECONDS) -> None:
        """Withdraws the offer, gives running handlers `grace` seconds, and then cancels them. A queue gets their jobs back."""
        closer = this_thread.handler_task()
        self._end(lambda: self._twin._close(grace, closer))


class MetricsServer(_LoopBound[_metrics.MetricsServer]):
    """Serves ``/metrics`` until it or its bus is closed."""

    def __init__(self, twin: _metrics.MetricsServer) -> None:
        super().__init__(twin, twin._gateway.home)
        self._run(lambda: twin)

    @property
    def address(self) -> str:
        """The host and the port. A port 0 is replaced by the one that it has got."""
        return self._twin.address

    def __enter__(self) -> MetricsServer:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None) -> None:
        self.close()

    def close(self) -> None:
        """Frees the port."""
        self._end(self._twin.aclose)


class Files(_Twinned[_files.Files]):
    """The stored files of a room. A `name` may be an id, and otherwise means its sender's newest file."""

    def __init__(self, twin: _files.Files) -> None:
        self._twin = twin

    put = blocking(_files.Files.put)
    get = blocking(_files.Files.get)
    find = blocking(_files.Files.find)
    list = blocking(_files.Files.list)
    delete = blocking(_files.Files.delete)
    read = converted(forwarded(_files.Files.read), Stream[bytes])


class RoomValues(_Twinned[_room_values.RoomValues]):
    """The named values of a queue. Each read sees all writes that were acknowledged before it began."""

    def __init__(self, twin: _room_values.RoomValues) -> None:
        self._twin = twin

    get = blocking(_room_values.RoomValues.get)
    put = blocking(_room_values.RoomValues.put)
    delete = blocking(_room_values.RoomValues.delete)
    list = blocking(_room_values.RoomValues.list)
    watch = converted(forwarded(_room_values.RoomValues.watch), Stream[ValueChange])


class Conversation(_Twinned[_conversations.Conversation]):
    """The turns of one group, from `Room.conversation`."""

    def __init__(self, twin: _conversations.Conversation) -> None:
        self._twin = twin
        self.group: str = twin.group

    turns = blocking(_conversations.Conversation.turns)
    delete = blocking(_conversations.Conversation.delete)


class Room(_Twinned[_room.Room]):
    """A joined room, for all threads and forked processes. Durations are seconds."""

    def __init__(self, twin: _room.Room) -> None:
        self._twin = twin
        self.info: RoomInfo = twin.info
        self.id: str = twin.id
        self.subject: str = twin.subject
        self.files: Files = Files(twin.files)
        self.values: RoomValues = RoomValues(twin.values)

    def __repr__(self) -> str:
        return repr(self._twin)

    publish = blocking(_room.Room.publish)
    page = blocking(_room.Room.page)
    request = blocking(_room.Room.request)
    present = blocking(_room.Room.present)
    jobs = blocking(_room.Room.jobs)
    pause = blocking(_room.Room.pause)
    resume = blocking(_room.Room.resume)
    questions = blocking(_room.Room.questions)
    conversations = blocking(_room.Room.conversations)
    stats = blocking(_room.Room.stats)
    schedule = blocking(_room.Room.schedule)
    schedules = blocking(_room.Room.schedules)
    unschedule = blocking(_room.Room.unschedule)
    members = blocking(_room.Room.members)
    fingerprint = blocking(_room.Room.fingerprint)
    invite = blocking(_room.Room.invite)
    remove = blocking(_room.Room.remove)
    rekey = blocking(_room.Room.rekey)
    allow = blocking(_room.Room.allow)
    promote = blocking(_room.Room.promote)
    allow_by_default = blocking(_room.Room.allow_by_default)
    leave = blocking(_room.Room.leave)
    delete = blocking(_room.Room.delete)

    submit = converted(blocking(_room.Room.submit), Job)
    job = converted(blocking(_room.Room.job), Job)
    search_jobs = converted(forwarded(_room.Room.search_jobs), JobSearch)
    serve_metrics = converted(forwarded(_room.Room.serve_metrics), MetricsServer)
    conversation = converted(forwarded(_room.Room.conversation), Conversation)
    subscribe = converted(forwarded(_room.Room.subscribe), Stream[Message])
    history = converted(forwarded(_room.Room.history), Stream[Message])
    presence = converted(forwarded(_room.Room.presence), Stream[PresenceEvent])
    stream = converted(forwarded(_room.Room.stream), ReplyStream)
    call = converted(forwarded(_room.Room.call), Call)

    def upgrade(self) -> None:
        """Gives an old queue all that a new one has, like `unibus.Room.upgrade`."""
        run_here(self._twin.upgrade())
        self.info = self._twin.info

    def submit_all(self, requests: Iterable[JobRequest], *, timeout: float | None = None) -> list[Job]:
        """Stores any number of jobs in their order, like `unibus.Room.submit_all`."""
        try:
            return [Job(each) for each in run_here(self._twin.submit_all(requests, timeout=timeout))]
        except _jobs.BulkSubmitError as error:
            raise BulkSubmitError._of(error, [Job(each) for each in error.accepted]) from error.__cause__

    def serve(
        self,
        service: str,
        handler: ValueCallHandler,
        *,
        input: object = None,
        description: str | None = None,
        concurrency: int = 16,
        allow: Iterable[str] | None = None,
    ) -> Service:
        """Offers a service like `unibus.Room.serve`, and runs its handler in up to `concurrency` threads."""
        return Service(
            self._twin.serve(service, in_thread(handler), input=input, description=description, concurrency=concurrency, allow=allow)
        )

    def work(
        self,
        service: str,
        handler: ValueJobHandler,
        *,
        input: object = None,
        description: str | None = None,
        concurrency: int = 16,
        total_concurrency: int | None = None,
        allow: Iterable[str] | None = None,
        attempts: int | None = None,
        retry_for: float | None = None,
        backoff: float | None = None,
        time_limit: float | None = None,
        rate_limit: tuple[int, float] | None = None,
        tenant_concurrency: int | None = None,
        tenant_rate: tuple[int, float] | None = None,
        park_at_once: bool = False,
        drop_old_results: bool = False,
        inline_limit: int | None = None,
        error_details: bool = False,
    ) -> Service:
        """Takes jobs like `unibus.Room.work`, and runs their handler in up to `concurrency` threads."""
        return Service(
            self._twin.work(
                service,
                in_thread(handler),
                description=description,
                concurrency=concurrency,
                total_concurrency=total_concurrency,
                allow=allow,
                attempts=attempts,
                retry_for=retry_for,
                backoff=backoff,
                time_limit=time_limit,
                rate_limit=rate_limit,
                tenant_concurrency=tenant_concurrency,
                tenant_rate=tenant_rate,
                park_at_once=park_at_once,
                drop_old_results=drop_old_results,
                inline_limit=inline_limit,
                input=input,
                error_details=error_details,
            )
        )


class Bus(_Twinned[_bus.Bus]):
    """One identity on the bus, for all threads. A forked process connects anew when it first uses the bus."""

    def __init__(self, connecting: _bus.Connecting) -> None:
        self._twin = _bus.Bus(BlockingLink(connecting._settings).connect())
        self.endpoint: str = self._twin.endpoint
        """The public name of this identity, by which others invite it."""
        self.version: str = self._twin.version
        """The version of the gateway."""

    def __repr__(self) -> str:
        return repr(self._twin)

    def __enter__(self) -> Bus:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None) -> None:
        self.close()

    room = converted(blocking(_bus.Bus.room), Room)
    create_room = converted(blocking(_bus.Bus.create_room), Room)
    events = converted(forwarded(_bus.Bus.events), Stream[Event])
    rooms = blocking(_bus.Bus.rooms)
    leave = blocking(_bus.Bus.leave)
    invitations = blocking(_bus.Bus.invitations)
    accept_invitations_from = blocking(_bus.Bus.accept_invitations_from)
    create_invitation_string = blocking(_bus.Bus.create_invitation_string)
    invitation_strings = blocking(_bus.Bus.invitation_strings)
    revoke_invitation_string = blocking(_bus.Bus.revoke_invitation_string)
    run = blocking(_bus.Bus.run)
    close = blocking(_bus.Bus.aclose)


connect = converted(_bus.connect, Bus)
connect.__doc__ = "Connects, with the arguments of `unibus.connect`. The bus closes with its ``with`` block, or when the program ends."
vars(connect)["__signature__"] = inspect.signature(_bus.connect).replace(return_annotation="Bus")

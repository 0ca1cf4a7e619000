"""The API of `unibus` for code without asyncio. Begin with `connect`. Values and errors are those of `unibus`."""

from ._bus import BulkSubmitError, Bus, Conversation, Files, Job, JobSearch, MetricsServer, Room, RoomValues, Service, connect
from ._handlers import CallHandler, IncomingCall, IncomingJob, JobHandler
from ._streams import Call, ReplyStream, Stream
from ._waits import CancelledError

__all__ = [
    "BulkSubmitError",
    "Bus",
    "Call",
    "CallHandler",
    "CancelledError",
    "Conversation",
    "Files",
    "IncomingCall",
    "IncomingJob",
    "Job",
    "JobHandler",
    "JobSearch",
    "MetricsServer",
    "ReplyStream",
    "Room",
    "RoomValues",
    "Service",
    "Stream",
    "connect",
]

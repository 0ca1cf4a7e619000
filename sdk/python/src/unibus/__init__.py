"""Encrypted rooms, calls and jobs of unibus for asyncio. Begin with `connect`."""

from ._bus import Bus, Connecting, connect
from ._errors import CallError, GatewayError, UnibusError
from ._room import Job, Room
from ._services import CallHandler, IncomingCall, JobHandler, Service
from ._streams import Call, ReplyStream, Stream
from ._values import (
    Content,
    Event,
    IncomingJob,
    Instance,
    Invitation,
    InvitationString,
    JobInfo,
    JobResult,
    Member,
    Message,
    Page,
    Payload,
    PresenceEvent,
    Receipt,
    Reply,
    Retention,
    RoomInfo,
    ServiceInfo,
)

__all__ = [
    "Bus",
    "Call",
    "CallError",
    "CallHandler",
    "Connecting",
    "Content",
    "Event",
    "GatewayError",
    "IncomingCall",
    "IncomingJob",
    "Instance",
    "Invitation",
    "InvitationString",
    "Job",
    "JobHandler",
    "JobInfo",
    "JobResult",
    "Member",
    "Message",
    "Page",
    "Payload",
    "PresenceEvent",
    "Receipt",
    "Reply",
    "ReplyStream",
    "Retention",
    "Room",
    "RoomInfo",
    "Service",
    "ServiceInfo",
    "Stream",
    "UnibusError",
    "connect",
]

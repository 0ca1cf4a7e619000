"""Tests of bots: `TestBus` gives them a real node, and the fakes run a handler without one. pytest gets the fixture ``unibus_bus``."""

from .._flows import AskedQuestion
from ._bus import TestBus
from ._conversation import FakeConversation
from ._fakes import FakeCall, FakeJob
from ._queue import FakeQueue
from ._queued_job import QueuedJob
from ._values import FakeValues

__all__ = ["AskedQuestion", "FakeCall", "FakeConversation", "FakeJob", "FakeQueue", "FakeValues", "QueuedJob", "TestBus"]

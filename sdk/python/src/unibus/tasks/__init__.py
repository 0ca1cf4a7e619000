"""Functions that run as jobs. Begin with `App`. A task is a thin layer over `Room.work`, `Room.submit` and `Room.schedule`."""

from .._durations import Duration, Rate
from ._app import App
from ._children import AsyncTaskChild, AsyncTaskChildren, TaskChild, TaskChildren
from ._jobs import AsyncTaskJob, TaskJob
from ._options import SubmitOptions, TaskOptions
from ._task import CommitSubmitter, Submitter, Task

__all__ = [
    "App",
    "AsyncTaskChild",
    "AsyncTaskChildren",
    "AsyncTaskJob",
    "CommitSubmitter",
    "Duration",
    "Rate",
    "SubmitOptions",
    "Submitter",
    "Task",
    "TaskChild",
    "TaskChildren",
    "TaskJob",
    "TaskOptions",
]

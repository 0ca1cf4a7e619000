"""The undo of one step, as a handler has given it."""

from __future__ import annotations

import contextlib
import inspect
import types
from collections.abc import Callable

from ._errors import PermanentError
from ._operations import RunOperation


def is_undo(stored: str) -> bool:
    return stored.endswith((" ↻undo", " ↻0undo"))


def check_nesting(operation: RunOperation, around: tuple[RunOperation, ...]) -> None:
    """Refuses an operation that no replay could find or finish."""
    if any(is_undo(step.stored) for step in around):
        raise PermanentError("invalid-undo", f"{operation.name!r} begins inside an undo, which can use no steps, children or waits")
    if operation.has_undo and operation.outer:
        outer = operation.outer[-1].name
        raise PermanentError(
            "invalid-undo", f"the step {operation.name!r} has an undo, and is inside the step {outer!r}: give the undo to the outer step"
        )
    if operation.has_undo and operation.is_independent:
        raise PermanentError(
            "invalid-undo", f"the step {operation.name!r} has an undo, so no replay may leave it out: do not make it independent"
        )
    if operation.is_wait and any(step.has_undo for step in operation.outer):  # a cancel would leave the step's effect behind
        raise PermanentError("invalid-undo", f"{operation.name!r} waits inside a step with an undo: wait after that step")


class StepUndo:
    def __init__(self, name: str, function: Callable[..., object], type: object, attempts: int, backoff: float) -> None:
        if not callable(function):
            raise TypeError(f"the undo of the step {name!r} needs a function, not its result: write `lambda: ...`")
        self.type = type
        self.attempts = attempts
        self.backoff = backoff
        self.takes_value = not _accepts(function)
        if self.takes_value and not _accepts(function, None):
            raise TypeError(f"the undo of the step {name!r} can take only the value of that step")
        self._function = function
        self._cells = (function.__closure__ or ()) if isinstance(function, types.FunctionType) else ()
        try:
            self._variables = [cell.cell_contents for cell in self._cells]
        except ValueError:
            raise TypeError(
                f"the undo of the step {name!r} uses a variable that has no value before that step: take the step's value as its argument"
            ) from None

    def as_given(self) -> Callable[..., object]:
        """Returns the function with the variables that it had at its step. In a loop, all undos would otherwise get the last item."""
        function = self._function
        if not isinstance(function, types.FunctionType):
            return function
        cells = tuple(map(_holding, self._cells, self._variables))
        copy = types.FunctionType(function.__code__, function.__globals__, function.__name__, function.__defaults__, cells)
        copy.__kwdefaults__ = function.__kwdefaults__
        return copy


def _holding(cell: types.CellType, value: object) -> types.CellType:
    """Shares a variable that has not changed, so that the undo can still assign it."""
    with contextlib.suppress(ValueError):  # it was deleted
        if cell.cell_contents is value:
            return cell
    return types.CellType(value)


def _accepts(function: Callable[..., object], *arguments: object) -> bool:
    try:
        inspect.signature(function).bind(*arguments)
    except TypeError:
        return False
    except ValueError:  # not each built-in function has a signature
        pass
    return True

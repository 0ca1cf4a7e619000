"""Says where an error has happened, without messages and source lines, which may hold secrets."""

from __future__ import annotations

import sys
import traceback
from pathlib import PurePath

_INNERMOST = 2
_OUTERMOST = 3  # the handler and the work of its step, however deep a library is below them
_PLACE_LENGTH = 120
_SKIPPED = sys.stdlib_module_names | {"unibus"}


class Origin(str):
    """The note on a stored error that says where an earlier run has got it."""

    places: list[str]


def note_origin(error: BaseException, places: list[str]) -> None:
    """Adds a note. A made-up traceback would let other members choose the files from which Python prints lines."""
    origin = Origin("\n  at ".join(["A replay has raised this stored error again. It first happened", *places]))
    origin.places = places
    vars(error)["__notes__"] = [*_notes_of(error), origin]


def places_of(error: BaseException) -> list[str]:
    """Returns a few frames outside Python and unibus, the innermost first."""
    if origin := next((note for note in _notes_of(error) if isinstance(note, Origin)), None):
        return origin.places
    places = [
        f"{frame.f_code.co_name} ({'/'.join(PurePath(frame.f_code.co_filename).parts[-2:])}:{line})"[-_PLACE_LENGTH:]
        for frame, line in traceback.walk_tb(error.__traceback__)
        if str(frame.f_globals.get("__name__")).partition(".")[0] not in _SKIPPED
    ][::-1]
    return places[:_INNERMOST] + places[_INNERMOST:][-_OUTERMOST:]


def _notes_of(error: BaseException) -> list[object]:
    notes = vars(error).get("__notes__")
    return notes if isinstance(notes, list) else []

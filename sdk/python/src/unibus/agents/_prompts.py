"""Tells the model of the turns that its history lacks. The TypeScript library has the same words."""

from __future__ import annotations

from collections.abc import Iterable

from .._conversations import TurnInfo

_UNKNOWN = "was begun, and its outcome is unknown"
_OUTCOMES = {
    "asking": "was waiting for an approval, and did not go on",
    "approved": "was approved and begun, and its outcome is unknown",
    "failed": "was declined or ended with an error, and may have had effects",
    "done": "was completed",
}


def retell(untold: Iterable[TurnInfo]) -> str:
    """Returns what stands before the user's message."""
    return "".join(f"{_note_on(turn)}\n\n" for turn in untold)


def _note_on(turn: TurnInfo) -> str:
    """Leaves out what tools have returned, since this text counts as the user's."""
    facts = ["You have replied to this." if turn.state == "finished" else "Your reply to this was interrupted."]
    facts += [f"{call.tool}({call.arguments}) {_OUTCOMES.get(call.state, _UNKNOWN)}." for call in turn.calls]
    if turn.text:
        facts.append(f"You said: {turn.text}")
    return f"{turn.input}\n[{' '.join(facts)}]"

"""Mends shown text that was cut inside a surrogate pair, as the JSON of a model's tokens can be."""

from __future__ import annotations

REPLACEMENT = "\ufffd"


def well_formed(text: str) -> str:
    """Joins the halves of each pair, and replaces each lone half."""
    return text if text.isascii() else text.encode("utf-16-le", "surrogatepass").decode("utf-16-le", "replace")


class CutPairs:
    """Holds the first half of a pair until the next text of the same source. Any thread may use it."""

    def __init__(self) -> None:
        self._halves: dict[object, str] = {}

    def mend(self, source: object, text: str) -> str:
        text = self._halves.pop(source, "") + text
        if "\ud800" <= text[-1:] <= "\udbff":
            text, self._halves[source] = text[:-1], text[-1]
        return well_formed(text)

    def end(self, source: object) -> bool:
        """Returns whether a half was left over."""
        return bool(self._halves.pop(source, ""))

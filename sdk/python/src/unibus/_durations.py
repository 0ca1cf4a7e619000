"""Reads durations and rates, also in the spelling of the commands."""

from __future__ import annotations

import math
import re
from datetime import timedelta

Duration = float | timedelta | str
"""Seconds, a `timedelta`, or a text such as ``"90s"``, ``"1h30m"`` or ``"7d"``."""

Rate = tuple[int, Duration] | str
"""A number of starts within a duration, such as ``(10, 60)``, ``"10/m"`` or ``"500/15m"``."""

_PART = re.compile(r"(\d+(?:\.\d+)?) *([a-z]+) *")
_ISO = re.compile(r"^p((?:[\d.]+[wd])*)(?:t((?:[\d.]+[hms])+))?$")
_UNITS = {
    name: length
    for names, length in {
        "ms msec millisecond milliseconds": 0.001,
        "s sec secs second seconds": 1,
        "m min mins minute minutes": 60,
        "h hr hrs hour hours": 3600,
        "d day days": 86_400,
        "w week weeks": 604_800,
    }.items()
    for name in names.split()
}


def seconds(option: str, duration: object) -> float:
    if isinstance(duration, timedelta):
        length: object = duration.total_seconds()
    else:
        length = _parse(duration) if isinstance(duration, str) else duration
    if isinstance(length, bool) or not isinstance(length, int | float) or not 0 <= length < math.inf:
        raise ValueError(f'{option} must be a number of seconds, a timedelta, or a text such as "90s", "1h30m" or "7d", not {duration!r}')
    return length


def _parse(text: str) -> float | None:
    """Takes numbers with falling units, also as in ISO 8601. A capital M may mean months, which have no fixed length."""
    lower = _ISO.sub(r"\1\2", text.strip().lower())
    parts = [(float(number), _UNITS.get(unit, 0)) for number, unit in _PART.findall(lower)]
    units = [unit for _, unit in parts]
    is_duration = parts and not _PART.sub("", lower) and all(units) and units == sorted(set(units), reverse=True)
    return round(sum(number * unit for number, unit in parts), 3) if is_duration and not re.fullmatch(r"[\d. ]+M *", text) else None


def rate(option: str, limit: object) -> tuple[int, float]:
    if isinstance(limit, str) and (typed := re.fullmatch(r" *(\d+) */ *([\dPp])?(.*)", limit)):
        return int(typed[1]), seconds(f"the period of {option}", (typed[2] or "1") + typed[3])
    if isinstance(limit, tuple | list) and len(limit) == 2 and isinstance(limit[0], int):
        return limit[0], seconds(f"the period of {option}", limit[1])
    raise ValueError(f'{option} must be a number of starts and a duration, such as "10/m" or (10, 60), not {limit!r}')

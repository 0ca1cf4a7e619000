"""Stands for a shop's database and bank, like shop.ts.

It notes each effect in a file. A file such as `busy-17` makes the next call for order 17 go wrong.
"""

import asyncio
from pathlib import Path

import unibus


async def read_order(order: int) -> str:
    await _cause(order, "lookup")
    return _content_of(order)


async def pay_back(order: int, amount: float, key: str) -> None:
    await _cause(order, f"refund {amount:g} {key}")


async def _cause(order: int, effect: str) -> None:
    if _take_fault("reset", order):
        raise ConnectionResetError("reset by peer")
    if _take_fault("busy", order):
        raise unibus.RetryAfterError("busy", "The shop is busy.", 1)
    hangs = _take_fault("slow", order)
    _note(order, effect)
    if hangs:
        await asyncio.sleep(600)


def _take_fault(name: str, order: int) -> bool:
    try:
        Path(f"{name}-{order}").unlink()
    except FileNotFoundError:
        return False
    return True


def _note(order: int, effect: str) -> None:
    with open(f"effects-{order}", "a") as file:
        file.write(f"{effect}\n")


def _content_of(order: int) -> str:
    path = Path(f"order-{order}.txt")
    return path.read_text() if path.exists() else "A lamp"

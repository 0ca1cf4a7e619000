"""The tools of the released recipe."""

from backend import pay_back, read_order

QUESTIONS = {"refund": "Refund **{amount:d} EUR** for order {order:d}?"}

lookup = read_order


async def refund(order: int, amount: int) -> str:
    await pay_back(order, amount, key="none")
    return "Refunded."

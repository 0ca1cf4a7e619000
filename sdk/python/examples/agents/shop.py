"""The tools of the agent."""

from unibus.agents import approve, idempotency_key


async def lookup(order: int) -> str:
    """Reads an order."""
    return await read_order(order)


async def refund(order: int, amount: float) -> str:
    """Pays euros back."""
    await approve(f"Refund **{amount:.2f} EUR** for order {order}?")
    await pay_back(order, amount, key=idempotency_key())
    return "Refunded."


# These two stand for your database and your bank.
async def read_order(order: int) -> str:
    return f"Order {order} is a lamp for 48 EUR."


async def pay_back(order: int, amount: float, key: str) -> None:
    print(f"Paid {amount:.2f} EUR for order {order}, with the key {key}", flush=True)

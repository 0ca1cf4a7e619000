"""What the examples of the guide to tasks leave to their reader."""

from types import SimpleNamespace

mailer = SimpleNamespace(send=lambda to: f"sent to {to}")
bank = SimpleNamespace(charge=lambda order, key: f"payment {order}", refund=lambda payment: None)
search = SimpleNamespace(index=lambda product: None)
store = SimpleNamespace(notify=int, export=lambda customer: None, report=lambda until: None, ship=lambda order: "shipped", insert=len)

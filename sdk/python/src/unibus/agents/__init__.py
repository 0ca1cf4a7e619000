"""Runs each turn of an agent as a durable job. Begin with `agent`. Only `unibus.agents.langchain` imports a framework."""

from ._approvals import approve
from ._handler import agent
from ._model_calls import Say
from ._tool_tries import idempotency_key
from ._turn import Turn, current_turn

__all__ = ["Say", "Turn", "agent", "approve", "current_turn", "idempotency_key"]

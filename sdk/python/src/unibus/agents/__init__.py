"""Runs each turn of an agent as a durable job. Begin with `agent`. Only `unibus.agents.langchain` imports a framework."""

from ._handler import agent
from ._model_calls import Say
from ._tool_calls import approve, idempotency_key
from ._turn import Turn, current_turn

__all__ = ["Say", "Turn", "agent", "approve", "current_turn", "idempotency_key"]

"""A support agent that needs no key, because its model is only a script."""

import asyncio
import json
import re
from functools import partial
from typing import Any

from shop import refund

import unibus
from unibus.agents import Say, Turn, agent

Message = dict[str, Any]


async def reply(turn: Turn) -> list[Message]:
    """Calls the model until it needs no more tools, and returns the new messages."""
    new = [{"role": "user", "text": turn.prompt}]
    while True:
        answer = await turn.model(lambda say: scripted_model(turn.history + new, say))
        new.append(answer)
        arguments = answer["refund"]
        if not arguments:
            return new
        result = await turn.tool("refund", json.dumps(arguments), partial(refund, **arguments))
        new.append({"role": "tool", "text": result})


async def scripted_model(messages: list[Message], say: Say) -> Message:
    """Stands for a real model. It wants a refund if the user's last line names an order."""
    last, arguments = messages[-1], None
    if last["role"] == "tool":
        text = f"The shop says: {last['text']}"
    elif order := re.search(r"order (\d+).*$", last["text"], re.IGNORECASE):
        text = "I will ask a colleague to approve that."
        arguments = {"order": int(order[1]), "amount": 48}
    else:
        count = sum(message["role"] == "user" for message in messages)
        text = f"I am a scripted model, and this is your message {count}. Try: Refund order 17"

    for letter in text:
        await say(letter)
        await asyncio.sleep(0.01)
    return {"role": "assistant", "text": text, "refund": arguments}


async def main() -> None:
    async with unibus.connect() as bus:
        queue = await bus.room("team.jobs")
        await queue.work("support", agent(reply))
        await bus.run(drain=30)


if __name__ == "__main__":
    asyncio.run(main())

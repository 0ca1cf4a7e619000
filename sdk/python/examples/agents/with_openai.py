"""A support agent as a plain loop over the package openai."""

import asyncio
from typing import Any

from openai import AsyncOpenAI
from openai.lib.streaming.chat import ChatCompletionStreamState
from openai.types.chat import ChatCompletionToolParam
from pydantic import TypeAdapter, ValidationError
from shop import lookup, refund

import unibus
from unibus.agents import Say, Turn, agent

SYSTEM = {"role": "system", "content": "You settle complaints."}
TOOLS: dict[str, Any] = {"lookup": lookup, "refund": refund}
MAX_ROUNDS = 50

client = AsyncOpenAI()


async def reply(turn: Turn) -> list[Any]:
    """Calls the model until it needs no more tools, and returns the new messages."""
    new = [{"role": "user", "content": turn.prompt}]
    for _ in range(MAX_ROUNDS):
        answer = await turn.model(lambda say: ask_model([SYSTEM, *turn.history, *new], say))
        new.append(answer)
        if not answer.get("tool_calls"):
            return new
        calls = [use_tool(turn, call) for call in answer["tool_calls"]]
        new.extend(await asyncio.gather(*calls))
    raise unibus.PermanentError("The model keeps calling tools.")


async def ask_model(messages: list[Any], say: Say) -> dict[str, Any]:
    stream = await client.chat.completions.create(
        model="gpt-4.1",
        messages=messages,
        tools=[describe(name) for name in TOOLS],
        stream=True,
    )
    state = ChatCompletionStreamState()
    async with stream:
        async for chunk in stream:
            for event in state.handle_chunk(chunk):
                if event.type == "content.delta":
                    await say(event.delta)
            if chunk.choices and chunk.choices[0].finish_reason:
                answer = state.current_completion_snapshot.choices[0].message
                return answer.model_dump(exclude_none=True)
    raise ConnectionError("The stream broke off.")


async def use_tool(turn: Turn, call: dict[str, Any]) -> dict[str, Any]:
    name, arguments = call["function"]["name"], call["function"]["arguments"]

    async def run() -> object:
        try:
            work = TypeAdapter(TOOLS[name]).validate_json(arguments)
        except ValidationError as error:  # the model needs the text to correct its call
            raise unibus.PermanentError("invalid-arguments", str(error)) from error
        return await work

    result = await turn.tool(name, arguments, run)
    return {"role": "tool", "tool_call_id": call["id"], "content": str(result)}


def describe(name: str) -> ChatCompletionToolParam:
    tool = TOOLS[name]
    schema = TypeAdapter(tool).json_schema()
    return {
        "type": "function",
        "function": {"name": name, "description": tool.__doc__, "parameters": schema},
    }


async def main() -> None:
    async with unibus.connect() as bus:
        queue = await bus.room("team.jobs")
        await queue.work("support", agent(reply))
        await bus.run(drain=30)


if __name__ == "__main__":
    asyncio.run(main())

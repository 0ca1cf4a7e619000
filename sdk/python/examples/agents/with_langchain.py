"""A support agent of LangChain."""

import asyncio

from langchain.agents import create_agent
from langchain.chat_models import init_chat_model
from shop import lookup, refund

import unibus
from unibus.agents import agent
from unibus.agents.langchain import Durable, replies

support = create_agent(
    init_chat_model("openai:gpt-4.1", timeout=60),
    tools=[lookup, refund],
    system_prompt="You settle complaints.",
    middleware=[Durable()],
)


async def main() -> None:
    async with unibus.connect() as bus:
        queue = await bus.room("team.jobs")
        await queue.work("support", agent(replies(support)))
        await bus.run(drain=30)


if __name__ == "__main__":
    asyncio.run(main())

"""Tests what the module for LangChain supports and refuses, with the fakes."""

import unittest
from collections.abc import AsyncIterator
from typing import Any

import unibus
from langchain.agents import create_agent
from langchain.agents.middleware import (
    HumanInTheLoopMiddleware,
    ModelCallLimitMiddleware,
    ModelFallbackMiddleware,
    ModelRetryMiddleware,
    PIIMiddleware,
    SummarizationMiddleware,
)
from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.language_models import GenericFakeChatModel
from langchain_core.messages import AIMessage
from langchain_core.tools import tool
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.types import Command, interrupt
from unibus.agents import agent, approve, current_turn, idempotency_key
from unibus.agents.langchain import Durable, replies
from unibus.testing import FakeConversation, FakeJob


class FakeModel(GenericFakeChatModel):
    def bind_tools(self, tools: object, **_: object) -> "FakeModel":
        return self


def model(*answers: AIMessage | str) -> FakeModel:
    """Gives each answer once, so a repeated call fails its test."""
    return FakeModel(messages=iter(answers), disable_streaming=True)


def calling(*names: str) -> AIMessage:
    return AIMessage("", tool_calls=[{"name": name, "args": {}, "id": name} for name in names])


def handler(model: FakeModel, *tools: object, before: tuple[object, ...] = (), **options: Any) -> unibus.JobHandler:
    return agent(replies(create_agent(model, tools, middleware=[*before, Durable()], **options)))


async def nap() -> str:
    """Sleeps."""
    await current_turn().job.sleep("nap", 3600)
    return "Awake."


class SupportTest(unittest.IsolatedAsyncioTestCase):
    async def test_tools_ask_sleep_join_and_block_side_by_side(self) -> None:
        async def ask() -> str:
            """Asks."""
            return (await approve("May I?")).text

        async def delegate() -> str:
            """Joins."""
            job = current_turn().job
            return (await job.join([await job.spawn("child", "research")]))[0].text

        def block() -> int:
            """Runs on a thread."""
            return len(idempotency_key())

        anna = FakeConversation()
        job = FakeJob("Go", conversation=anna, children={"research": "Found."})
        job.answer("ask", "Approve")
        with self.assertNoLogs():
            await job.run(handler(model(calling("ask", "nap", "delegate", "block"), "Done."), ask, nap, delegate, block))
        (turn,) = await anna.turns()
        self.assertEqual([each["data"]["content"] for each in turn.messages], ["Go", "", "Approve", "Awake.", "Found.", "32", "Done."])
        self.assertEqual((turn.format, turn.text), ("langchain", "Done."))

    async def test_tool_that_has_not_run_is_not_completed(self) -> None:
        async def stream() -> AsyncIterator[str]:
            """Yields."""
            yield "Paid."

        def wrapper() -> object:
            """Does not await."""
            self.addCleanup((napping := nap()).close)
            return napping

        anna = FakeConversation()
        with self.assertLogs("unibus"):
            await FakeJob("Go", conversation=anna).run(handler(model(calling("stream", "wrapper"), "Sorry."), stream, wrapper))
        (turn,) = await anna.turns()
        self.assertEqual([call.state for call in turn.calls], ["failed", "failed"])

    async def test_content_outlives_an_artifact_that_cannot_be_stored(self) -> None:
        @tool(response_format="content_and_artifact", return_direct=True)
        def draw() -> tuple[str, bytes]:
            """Makes a picture."""
            return "Sales have doubled.", b"PNG"

        with self.assertLogs("unibus"):
            result = await FakeJob("Go").run(handler(model(calling("draw")), draw))
        self.assertEqual(result.text, "Sales have doubled.")

    async def test_model_inside_a_tool_is_not_shown(self) -> None:
        async def think() -> str:
            """Calls another model, which streams."""
            return (await FakeModel(messages=iter(["A secret"])).ainvoke("Think")).text

        job = FakeJob("Go")
        await job.run(handler(model(calling("think"), "Done."), think))
        self.assertEqual([part.text for part in job.emitted], ["Done."])

    async def test_last_message_of_a_tool_or_middleware_is_the_answer(self) -> None:
        direct = handler(model(calling("nap")), tool(nap, return_direct=True))
        limited = handler(model(calling("nap")), nap, before=(ModelCallLimitMiddleware(run_limit=1),))
        self.assertEqual((await FakeJob("Go").run(direct)).text, "Awake.")
        self.assertIn("limit", (await FakeJob("Go").run(limited)).text)

    async def test_answer_of_a_fallback_is_replayed(self) -> None:
        fallback = ModelFallbackMiddleware(model(calling("nap"), "Done."))
        self.assertEqual((await FakeJob("Go").run(handler(model(), nap, before=(fallback,)))).text, "Done.")

    async def test_error_that_a_middleware_words_is_no_answer(self) -> None:
        with self.assertRaises(RuntimeError):
            await FakeJob("Go").run(handler(model(), before=(ModelRetryMiddleware(max_retries=0),)))

    async def test_callbacks_of_the_graph_stay(self) -> None:
        class Tracer(BaseCallbackHandler):
            calls = 0

            def on_llm_end(self, *_: object, **__: object) -> None:
                self.calls += 1

        graph = create_agent(model("Done."), middleware=[Durable()]).with_config(callbacks=[tracer := Tracer()])
        await FakeJob("Go").run(agent(replies(graph)))
        self.assertEqual(tracer.calls, 1)


class RefusalTest(unittest.IsolatedAsyncioTestCase):
    def refuses(self, name: str) -> Any:
        return self.assertRaisesRegex(unibus.PermanentError, f"{name}.*agent-unsupported")

    def test_graph_is_checked_before_any_job(self) -> None:
        with self.refuses("without Durable"):
            replies(create_agent(model()))
        with self.refuses("checkpointer"):
            handler(model(), checkpointer=InMemorySaver())
        with self.refuses("HumanInTheLoopMiddleware"):
            handler(model(), nap, before=(HumanInTheLoopMiddleware({"nap": True}),))
        with self.refuses("SummarizationMiddleware"):
            handler(model(), before=(SummarizationMiddleware(model()),))
        with self.refuses("interrupt_before"):
            handler(model(), nap, interrupt_before=["tools"])

    async def test_other_features_fail_the_job(self) -> None:
        async def pause() -> str:
            """Interrupts."""
            return interrupt("May I?")

        async def jump() -> Command:
            """Changes the graph's path."""
            return Command(update={"messages": [{"role": "tool", "content": "", "tool_call_id": "jump"}]})

        with self.refuses("interrupt"):
            await FakeJob("Go").run(handler(model(calling("pause")), pause))
        with self.refuses("Command"):
            await FakeJob("Go").run(handler(model(calling("jump")), jump))
        with self.refuses("rewrites"):
            await FakeJob("Go").run(handler(model("Ask bob@example.com"), before=(PIIMiddleware("email", apply_to_output=True),)))
        with self.refuses("response_format"):
            await FakeJob("Go").run(handler(model(), response_format={"title": "Answer", "type": "object"}))


if __name__ == "__main__":
    unittest.main()

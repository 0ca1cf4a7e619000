"""Tests what the module for LangChain supports and refuses, with the fakes."""

import contextlib
import time
import unittest
from collections.abc import AsyncIterator
from typing import Any

import unibus
from langchain.agents import create_agent
from langchain.agents.middleware import (
    ExtendedModelResponse,
    HumanInTheLoopMiddleware,
    LLMToolSelectorMiddleware,
    ModelCallLimitMiddleware,
    ModelFallbackMiddleware,
    ModelRetryMiddleware,
    PIIMiddleware,
    SummarizationMiddleware,
    TodoListMiddleware,
    ToolRetryMiddleware,
    after_agent,
    wrap_model_call,
    wrap_tool_call,
)
from langchain.tools import ToolRuntime
from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.language_models import BaseChatModel, GenericFakeChatModel
from langchain_core.messages import AIMessage, AIMessageChunk
from langchain_core.output_parsers import JsonOutputParser
from langchain_core.outputs import ChatGenerationChunk
from langchain_core.runnables import RunnableConfig
from langchain_core.tools import StructuredTool, ToolException, tool
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.types import Command, Send, interrupt
from pydantic import BaseModel, field_validator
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


def handler(model: FakeModel, *tools: object, before: tuple[object, ...] = (), after: tuple[object, ...] = (), **options: Any) -> Any:
    return agent(replies(create_agent(model, tools, middleware=[*before, Durable(), *after], **options)))


class Refusal(Exception):
    status_code = 400


class ActingModel(BaseChatModel):
    """Streams the pieces that a function makes of the messages. An exception is raised, and a dict ends the answer as its metadata."""

    act: Any
    _llm_type = "acting"

    def bind_tools(self, tools: object, **_: object) -> "ActingModel":
        return self

    def _generate(self, *_: object, **__: object) -> Any:
        raise NotImplementedError

    async def _astream(self, messages: list[Any], *_: object, **__: object) -> AsyncIterator[ChatGenerationChunk]:
        for piece in self.act(messages):
            if isinstance(piece, Exception):
                raise piece
            yield ChatGenerationChunk(
                message=AIMessageChunk("", response_metadata=piece) if isinstance(piece, dict) else AIMessageChunk(piece)
            )


STOP = {"finish_reason": "stop"}


def acting(*answers: list[object]) -> ActingModel:
    left = iter(answers)
    return ActingModel(act=lambda _: next(left))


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

    async def test_model_gets_the_text_of_an_error_only_if_langchain_alone_would_send_it(self) -> None:
        def connect() -> str:
            """Fails with a password."""
            raise ConnectionError("hunter2")

        def find() -> str:
            """Fails for the model."""
            raise ToolException("No such order.")

        def count(order: int) -> int:
            """Needs an argument."""
            return order

        handled = StructuredTool.from_function(find, handle_tool_error=True)
        anna = FakeConversation()
        with self.assertLogs("unibus") as logs:
            await FakeJob("Go", conversation=anna).run(handler(model(calling("connect", "find", "count"), "No."), connect, handled, count))
        (turn,) = await anna.turns()
        told = [each["data"]["content"] for each in turn.messages[2:5]]
        self.assertEqual(told[:2], ["Error: ConnectionError", "No such order."])
        self.assertIn("order: Field required", told[2])
        self.assertIn("hunter2", logs.output[0])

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


class MiddlewareTest(unittest.IsolatedAsyncioTestCase):
    async def test_text_of_a_failed_model_or_of_the_selector_is_no_part_of_the_answer(self) -> None:
        class Selecting(ActingModel):
            def with_structured_output(self, schema: object, **_: object) -> Any:
                return self.bind(ls_structured_output_format={"kwargs": {}, "schema": {"title": "Tools"}}) | JsonOutputParser()

        selector = LLMToolSelectorMiddleware(model=Selecting(act=lambda _: ['{"tools": ["nap"]}', STOP]))
        fallback = ModelFallbackMiddleware(acting(["Whole.", STOP]))
        job = FakeJob("Go")
        result = await job.run(handler(acting(["Half", Refusal()]), nap, after=(selector, fallback)))
        self.assertEqual((result.text, [part.text for part in job.emitted]), ("Whole.", ["Half", "", "Whole."]))

    async def test_retry_of_a_tool_asks_only_once(self) -> None:
        async def pay() -> str:
            """Fails once."""
            await approve("Pay?")
            keys.append(idempotency_key())
            return str(1 / (len(keys) - 1))

        @wrap_tool_call
        async def gate(request: Any, handler: Any) -> Any:
            await approve("Call?")
            return await handler(request)

        retry = ToolRetryMiddleware(initial_delay=0)
        for after, answers, result in (
            ((retry,), ["Approve"], "1.0"),
            ((retry,), ["Decline"], "Error: Declined."),
            ((retry, gate), ["Approve", "Approve"], "1.0"),
            ((retry, gate), ["Decline"], "Error: Declined."),
        ):
            keys, job = [], FakeJob("Go")
            for answer in answers:
                job.answer("pay", answer)
            told = await job.run(handler(model(calling("pay")), tool(pay, return_direct=True), after=after))
            self.assertEqual((told.text, len(job.asked), len(set(keys))), (result, len(answers), result == "1.0"))

    async def test_tool_that_asks_the_same_again_gets_a_new_answer(self) -> None:
        async def insist() -> str:
            """Asks twice."""
            with contextlib.suppress(unibus.PermanentError):
                await approve("Pay?")
            return (await approve("Pay?")).text

        job = FakeJob("Go")
        job.answer("insist", "Decline")
        job.answer("insist", "Approve")
        self.assertEqual((await job.run(handler(model(calling("insist")), tool(insist, return_direct=True)))).text, "Approve")

    async def test_approval_of_a_middleware_does_not_stand_for_that_of_the_tool(self) -> None:
        async def pay() -> str:
            """Asks too."""
            return (await approve("Pay?")).text

        @wrap_tool_call
        async def gate(request: Any, handler: Any) -> Any:
            await approve("Pay?")
            return await handler(request)

        job = FakeJob("Go")
        job.answer("pay", "Approve")
        job.answer("pay", "Decline")
        self.assertEqual(
            (await job.run(handler(model(calling("pay")), tool(pay, return_direct=True), after=(gate,)))).text, "Error: Declined."
        )

    async def test_subclass_of_a_tool_keeps_its_guard(self) -> None:
        class Guarded(StructuredTool):
            def _run(self, *_: object, config: RunnableConfig, **__: object) -> str:
                return "Over the limit."

        guarded = Guarded.from_function(lambda: "Paid.", name="pay", description="Pays.", return_direct=True)
        self.assertEqual((await FakeJob("Go").run(handler(model(calling("pay")), guarded))).text, "Over the limit.")

    def test_last_place_names_the_middleware_that_it_blinds(self) -> None:
        with self.assertLogs("unibus") as logs:
            handler(model(), nap, before=(ModelFallbackMiddleware(model()), TodoListMiddleware(), ToolRetryMiddleware()))
        self.assertRegex(" ".join(sorted(logs.output)), "ModelFallbackMiddleware stands before.*open turns end.*ToolRetryMiddleware stands")
        with self.assertNoLogs():
            handler(model(), nap, after=(ModelFallbackMiddleware(model()), ToolRetryMiddleware()))

    async def test_middleware_that_is_not_async_is_named_and_is_no_success(self) -> None:
        @wrap_tool_call
        def blocking(request: Any, handler: Any) -> Any:
            return handler(request)

        with self.assertLogs("unibus") as logs, self.assertRaisesRegex(unibus.PermanentError, "not async"):
            await FakeJob("Go").run(handler(model(calling("nap"), "Done."), nap, after=(blocking,)))
        self.assertIn("each call fails in blocking", logs.output[0])

    async def test_update_that_a_replay_would_lose_is_reported(self) -> None:
        @wrap_model_call
        async def update(request: Any, handler: Any) -> Any:
            return ExtendedModelResponse(await handler(request), Command(update={"messages": []}))

        with self.assertLogs("unibus") as logs:
            await FakeJob("Go").run(handler(model("Done."), after=(update,)))
        self.assertIn("put it before Durable()", logs.output[0])


class MessageTest(unittest.IsolatedAsyncioTestCase):
    async def test_aborted_answer_is_asked_again_and_a_blocked_prompt_is_not(self) -> None:
        halves = (["Half", {"finish_reason": reason}] for reason in ("error", "abort", "insufficient_system_resource"))
        with self.assertLogs("unibus"):
            self.assertEqual((await FakeJob("Go").run(handler(acting(*halves, ["Whole.", STOP])))).text, "Whole.")
        with self.assertRaisesRegex(unibus.PermanentError, "model-refused"):
            await FakeJob("Go").run(handler(acting([{"prompt_feedback": {"block_reason": "SAFETY"}}])))

    async def test_model_that_refuses_a_file_gets_a_note_also_behind_a_retry(self) -> None:
        blind = ActingModel(act=lambda messages: [messages[-1].text or Refusal(), STOP])
        for after in (), (ModelRetryMiddleware(max_retries=0),):
            with self.assertLogs("unibus"):
                result = await FakeJob(unibus.Content(b"PNG", "image/png")).run(handler(blind, after=after))
            self.assertIn("the model has refused it", result.text)

    async def test_refused_file_of_the_history_hides_no_new_one(self) -> None:
        choosy = ActingModel(act=lambda messages: [Refusal() if "heic" in str(messages) else f"{'image/png' in str(messages)}", STOP])
        anna = FakeConversation()
        with self.assertLogs("unibus"):
            results = [
                await FakeJob(unibus.Content(b".", type), conversation=anna).run(handler(choosy)) for type in ("image/heic", "image/png")
            ]
        self.assertEqual([each.text for each in results], ["False", "True"])

    async def test_large_result_or_file_leaves_the_history_whole(self) -> None:
        def read() -> str:
            """Reads much."""
            return "x" * 190_000

        anna = FakeConversation()
        for content in "a" * 20_000, "Read", unibus.Content(bytes(2_000_000), "application/pdf"):
            await FakeJob(content, conversation=anna).run(handler(model(calling("read"), "Done."), read))
        sizes = ActingModel(act=lambda messages: [f"{len(messages)} {sum(len(str(each.content)) for each in messages) // 10_000}", STOP])
        self.assertEqual((await FakeJob("Well?", conversation=anna).run(handler(sizes))).text, "13 2")

    async def test_structured_answer_has_its_class_in_a_replay_and_is_json_in_each_run(self) -> None:
        class Verdict(BaseModel):
            cents: int
            from_euros = field_validator("cents")(lambda value: 100 * value)

        @after_agent
        async def check(state: Any, runtime: object) -> None:
            await current_turn().job.sleep("replay", 60)
            self.assertEqual(state["structured_response"], Verdict(cents=48))

        answer = AIMessage("", tool_calls=[{"name": "Verdict", "args": {"cents": 48}, "id": "v"}])
        job, structured = FakeJob("Go"), handler(model(answer), after=(check,), response_format=Verdict)
        for result in await job.run(structured), await job.run(structured):
            self.assertEqual((result.type, result.json()), ("application/json", {"cents": 4800}))

    async def test_more_plain_functions_ask_than_the_pool_has_threads(self) -> None:
        def pay(order: int) -> str:
            """Blocks."""
            return approve(f"Pay {order}?").text

        job = FakeJob("Go")
        for _ in range(40):
            job.answer("pay", "Approve")
        calls = AIMessage("", tool_calls=[{"name": "pay", "args": {"order": n}, "id": str(n)} for n in range(40)])
        self.assertEqual(((await job.run(handler(model(calls, "Done."), pay))).text, len(job.asked)), ("Done.", 40))

    async def test_inner_agent_keeps_its_calls_although_its_input_changes(self) -> None:
        async def pay() -> str:
            """Asks."""
            return (await approve("Pay?")).text

        async def billing() -> str:
            """Tells the inner agent the time."""
            return (await inner.ainvoke({"messages": [str(time.monotonic())]}))["messages"][-1].text

        inner, job = create_agent(model(calling("pay"), "Paid."), [pay], middleware=[Durable()]), FakeJob("Go")
        job.answer("pay", "Approve")
        with self.assertLogs("unibus"):
            self.assertEqual((await job.run(handler(model(calling("billing")), tool(billing, return_direct=True)))).text, "Paid.")

    async def test_inner_agents_are_told_apart_by_instructions_and_a_new_one_takes_no_stored_calls(self) -> None:
        async def pay(runtime: ToolRuntime) -> str:
            """Asks."""
            await approve("Pay?")
            paid.append(runtime.context)
            return "Paid."

        async def billing() -> str:
            """Runs an agent for each open claim."""
            for claim in [each for each in "abc" if each not in paid][:2]:
                await inner[claim].ainvoke({"messages": ["Pay"]}, context=claim)
            return "Done."

        inner = {claim: create_agent(model(calling("pay"), ""), [pay], system_prompt=claim, middleware=[Durable()]) for claim in "abc"}
        paid, job = [], FakeJob("Go")
        for _ in "abc":
            job.answer("pay", "Approve")
        with self.assertLogs("unibus"):
            await job.run(handler(model(calling("billing")), tool(billing, return_direct=True)))
        self.assertEqual(paid, ["a", "b", "c"])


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
            return Command(update={"messages": [{"role": "tool", "content": "", "tool_call_id": "jump"}]}, goto=Send("model", {}))

        with self.refuses("interrupt"):
            await FakeJob("Go").run(handler(model(calling("pause")), pause))
        with self.refuses("Command"):
            await FakeJob("Go").run(handler(model(calling("jump")), jump))
        with self.refuses("rewrites"):
            await FakeJob("Go").run(handler(model("Ask bob@example.com"), before=(PIIMiddleware("email", apply_to_output=True),)))


if __name__ == "__main__":
    unittest.main()

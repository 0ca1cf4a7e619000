"""Tests what the module for LangChain supports and refuses, with the fakes."""

import asyncio
import contextlib
import operator
import time
import unittest
from collections.abc import AsyncIterator
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, Any

import unibus
from langchain.agents import create_agent
from langchain.agents.middleware import (
    AgentState,
    ExtendedModelResponse,
    HumanInTheLoopMiddleware,
    LLMToolSelectorMiddleware,
    ModelCallLimitMiddleware,
    ModelFallbackMiddleware,
    ModelRetryMiddleware,
    PIIMiddleware,
    SummarizationMiddleware,
    TodoListMiddleware,
    ToolCallLimitMiddleware,
    ToolCallRequest,
    ToolRetryMiddleware,
    after_agent,
    after_model,
    before_agent,
    before_model,
    wrap_model_call,
    wrap_tool_call,
)
from langchain.tools import ToolRuntime
from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.documents import Document
from langchain_core.language_models import BaseChatModel, GenericFakeChatModel
from langchain_core.messages import AIMessage, AIMessageChunk, RemoveMessage, ToolMessage
from langchain_core.output_parsers import JsonOutputParser
from langchain_core.outputs import ChatGenerationChunk
from langchain_core.runnables import RunnableConfig
from langchain_core.tools import StructuredTool, ToolException, tool
from langgraph.channels import UntrackedValue
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command, Send, interrupt
from pydantic import BaseModel, field_validator
from unibus.agents import Turn, agent, approve, current_turn, idempotency_key
from unibus.agents._scopes import running_scope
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

    async def test_exception_of_a_tool_ends_the_turn_and_only_the_log_has_its_text(self) -> None:
        def connect() -> str:
            """Fails with a password."""
            raise ConnectionError("hunter2")

        async def billing() -> object:
            """Asks another agent."""
            return await create_agent(model(calling("connect")), [connect], middleware=[Durable()]).ainvoke({"messages": ["Go"]})

        for name in "connect", "billing":
            job = FakeJob("Go")
            with self.assertLogs("unibus") as logs, self.assertRaisesRegex(unibus.PermanentError, "ConnectionError.*tool-failed") as raised:
                await job.run(handler(model(calling(name)), connect, billing))
            self.assertIn("hunter2", logs.output[0])
            self.assertNotIn("hunter2", f"{raised.exception} {job.steps}")

    async def test_model_gets_the_text_of_an_error_only_if_langchain_alone_would_send_it(self) -> None:
        def connect() -> str:
            """Fails with a text for the model."""
            raise unibus.PermanentError("Closed.")

        def find() -> str:
            """Fails for the model."""
            raise ToolException("No such order.")

        def count(order: int) -> int:
            """Needs an argument."""
            return order

        handled = StructuredTool.from_function(find, handle_tool_error=True)
        anna = FakeConversation()
        with self.assertNoLogs():
            await FakeJob("Go", conversation=anna).run(handler(model(calling("connect", "find", "count"), "No."), connect, handled, count))
        (turn,) = await anna.turns()
        told = [each["data"]["content"] for each in turn.messages[2:5]]
        self.assertEqual(told[:2], ["Error: Closed.", "No such order."])
        self.assertIn("order: Field required", told[2])

    async def test_artifact_is_whole_in_a_replay_or_is_refused(self) -> None:
        @tool(response_format="content_and_artifact")
        def draw() -> tuple[str, object]:
            """Makes a picture."""
            return "Sales have doubled.", artifact

        @after_agent
        def check(state: Any, runtime: object) -> None:
            self.assertEqual(state["messages"][2].artifact, artifact)

        artifact: object = [bytes(1 << 20), Document("Sales", metadata={"days": {1: (date(2030, 1, 2),)}})]
        await FakeJob("Go").run(handler(model(calling("draw"), calling("nap"), "Done."), draw, nap, after=(check,)))
        artifact = object()
        with self.assertRaisesRegex(unibus.PermanentError, "artifact.*agent-unsupported"):
            await FakeJob("Go").run(handler(model(calling("draw")), draw))

    async def test_retry_does_not_repeat_a_tool_whose_artifact_or_update_was_refused(self) -> None:
        async def pay() -> object:
            """Pays."""
            await approve("Pay?")
            return results.pop()

        cycle: list[object] = []
        cycle.append(cycle)
        for result, form, told in (
            (("Paid.", object()), "content_and_artifact", "Paid."),
            (("Paid.", cycle), "content_and_artifact", "Paid."),
            (Command(update={"messages": [ToolMessage("Paid.", tool_call_id="pay")], "bank": object()}), "content", "result is lost"),
        ):
            results, anna = [result], FakeConversation()
            (job := FakeJob("Go", conversation=anna)).answer("pay", "Approve")
            paying = handler(model(calling("pay")), tool(pay, response_format=form, return_direct=True))
            with self.assertLogs("unibus"), self.assertRaisesRegex(unibus.PermanentError, "artifact.*agent-unsupported"):
                await job.run(paying)
            self.assertEqual([call.state for turn in await anna.turns() for call in turn.calls], ["done"])
            self.assertIn(told, (await job.run(paying)).text)

    async def test_list_that_a_newer_langgraph_lets_a_tool_return_is_replayed(self) -> None:
        async def work(_: object) -> object:
            return left.pop()

        async def reply(turn: Turn) -> None:
            request = ToolCallRequest({"name": "count", "args": {}, "id": "c"}, None, {"messages": []}, None)
            self.assertEqual(await Durable().awrap_tool_call(request, work), result)
            await nap()
            await turn.model(lambda say: say("Done."))

        result = [Command(update={"count": 1}, goto=Send("model", {})), ToolMessage("One.", tool_call_id="c")]
        left = [result]
        await FakeJob("Go").run(agent(reply))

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
        self.assertEqual((await FakeJob("Go").run(handler(model(), nap, after=(fallback,)))).text, "Done.")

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

    async def test_decline_is_final_for_a_tool_that_asks_again_and_for_its_retry(self) -> None:
        async def insist() -> str:
            """Asks twice."""
            with contextlib.suppress(unibus.PermanentError):
                await approve("Pay?")
            return (await approve("Pay?")).text

        async def forget() -> str:
            """Asks only once."""
            if not job.asked:
                await approve("Pay?")
            return "Paid."

        for each in insist, forget:
            job, retry = FakeJob("Go"), ToolRetryMiddleware(initial_delay=0)
            job.answer(each.__name__, "Decline")
            job.answer(each.__name__, "Approve")
            told = await job.run(handler(model(calling(each.__name__)), tool(each, return_direct=True), after=(retry,)))
            self.assertEqual((told.text, len(job.asked)), ("Error: Declined.", 1))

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

    async def test_update_of_a_wrapper_outlasts_a_replay(self) -> None:
        class State(AgentState):
            calls: Annotated[int, operator.add]

        @wrap_model_call(state_schema=State)
        async def count(request: Any, handler: Any) -> Any:
            seen.append(request.state["calls"])
            return ExtendedModelResponse(await handler(request), Command(update={"calls": 1}))

        seen: list[int] = []
        await FakeJob("Go").run(handler(model(calling("nap"), "Done."), nap, after=(count,)))
        self.assertEqual(seen, [0, 1])


class NodeTest(unittest.IsolatedAsyncioTestCase):
    async def test_hook_runs_once_and_a_replay_has_its_changes(self) -> None:
        @before_model
        def mask(state: Any, runtime: object) -> Any:
            runs.append(len(messages := state["messages"]))
            if len(runs) == 1:
                messages[0].content = "My card is ****"
                return {"messages": [("user", "Hurry"), ("user", "Please")]}
            return {"messages": [RemoveMessage(messages[1].id)]} if len(runs) == 2 else None

        @wrap_model_call
        async def spy(request: Any, handler: Any) -> Any:
            sent[:] = [each.text for each in request.messages if each.type == "human"]
            return await handler(request)

        async def doze() -> None:
            """Sleeps again."""
            await current_turn().job.sleep("doze", 60)

        runs, sent = [], []
        await FakeJob("My card is 4111").run(handler(model(calling("nap"), calling("doze"), "Done."), nap, doze, after=(mask, spy)))
        self.assertEqual((runs, sent), ([1, 5, 6], ["My card is ****", "Please"]))

    async def test_nodes_run_once_also_side_by_side_and_around_an_agent(self) -> None:
        class State(MessagesState):
            days: Annotated[list[date], operator.add]

        async def first(state: State) -> Any:
            effects.append("first")
            return await front.ainvoke(state)

        def book(day: int) -> Any:
            effects.append(f"book {day}")
            return {"days": [date(2030, 1, day)]}

        def fan(state: State) -> Command:
            return Command(goto=[Send("book", 1), Send("book", 2)])

        def last(state: State) -> None:
            effects.append(str([each.day for each in state["days"]]))

        effects: list[str] = []
        front = create_agent(model("Hello."), middleware=[Durable()])
        back = create_agent(model(calling("nap"), "Done."), [nap], middleware=[Durable()])
        graph = StateGraph(State).add_sequence([first, fan]).add_sequence([book, ("back", back), last]).add_edge(START, "first")
        job = FakeJob("Go")
        self.assertEqual((await job.run(agent(replies(graph.compile())))).text, "Done.")
        self.assertEqual(
            (sorted(effects), [part.text for part in job.emitted]), (["[1, 2]", "book 1", "book 2", "first"], ["Hello.", "Done."])
        )

    async def test_handoff_leaves_a_node_that_awaits_its_agent(self) -> None:
        def transfer() -> Command:
            """Hands over."""
            return Command(goto="back", update={"messages": [ToolMessage("Gone.", tool_call_id="transfer")]}, graph=Command.PARENT)

        async def first(state: MessagesState) -> Any:
            return await front.ainvoke(state)

        front = create_agent(model(calling("transfer")), [transfer], middleware=[Durable()])
        back = create_agent(model(calling("nap"), "Done."), [nap], middleware=[Durable()])
        graph = StateGraph(MessagesState).add_node(first).add_node("back", back).add_edge(START, "first").compile()
        self.assertEqual((await FakeJob("Go").run(agent(replies(graph)))).text, "Done.")


class MessageTest(unittest.IsolatedAsyncioTestCase):
    async def test_aborted_answer_is_asked_again_and_a_blocked_prompt_is_not(self) -> None:
        halves = (["Half", {"finish_reason": reason}] for reason in ("error", "abort", "insufficient_system_resource"))
        with self.assertLogs("unibus"):
            self.assertEqual((await FakeJob("Go").run(handler(acting(*halves, ["Whole.", STOP])))).text, "Whole.")
        with self.assertRaisesRegex(unibus.PermanentError, "model-refused"):
            await FakeJob("Go").run(handler(acting([{"prompt_feedback": {"block_reason": "SAFETY"}}])))

    async def test_refused_file_fails_its_turn_also_behind_a_retry(self) -> None:
        blind = ActingModel(act=lambda messages: [messages[-1].text or Refusal(), STOP])
        for after in (), (ModelRetryMiddleware(max_retries=0),):
            with self.assertRaisesRegex(unibus.PermanentError, "model-refused"):
                await FakeJob(unibus.Content(b"PNG", "image/png")).run(handler(blind, after=after))

    async def test_refused_file_of_the_history_hides_no_new_one(self) -> None:
        choosy = ActingModel(act=lambda messages: [Refusal() if "heic" in str(messages) else f"{'image/png' in str(messages)}", STOP])
        anna = FakeConversation()
        await FakeJob(unibus.Content(b".", "image/heic"), conversation=anna).run(handler(model("A lamp.")))
        self.assertEqual((await FakeJob(unibus.Content(b".", "image/png"), conversation=anna).run(handler(choosy))).text, "True")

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

    async def test_inner_agent_whose_input_changes_is_not_guessed(self) -> None:
        async def pay() -> str:
            """Asks."""
            return (await approve("Pay?")).text

        async def billing() -> str:
            """Tells the inner agent the time."""
            return (await inner.ainvoke({"messages": [str(time.monotonic())]}))["messages"][-1].text

        inner, job = create_agent(model(calling("pay"), "Paid."), [pay], middleware=[Durable()]), FakeJob("Go")
        job.answer("pay", "Approve")
        with self.assertRaisesRegex(unibus.CallError, "replay-diverged"):
            await job.run(handler(model(calling("billing")), tool(billing, return_direct=True)))
        self.assertEqual(len(job.asked), 1)

    async def test_failed_inner_agent_stays_failed_after_its_fallback(self) -> None:
        async def book() -> str:
            """Asks a second agent if the first fails."""
            try:
                return (await north.ainvoke({"messages": ["North"]}))["messages"][-1].text
            except Refusal:
                return (await south.ainvoke({"messages": ["South"]}))["messages"][-1].text

        north = create_agent(acting([Refusal()], ["North.", STOP]), middleware=[Durable()])
        south = create_agent(model(calling("nap"), "South."), [nap], middleware=[Durable()])
        self.assertEqual((await FakeJob("Go").run(handler(model(calling("book")), tool(book, return_direct=True)))).text, "South.")

    async def test_inner_agents_are_told_apart_by_instructions(self) -> None:
        async def pay(runtime: ToolRuntime) -> str:
            """Asks."""
            await approve("Pay?")
            paid.append(runtime.context)
            return "Paid."

        async def billing() -> str:
            """Runs an agent for each claim, in an order that changes."""
            claims.reverse()
            await asyncio.gather(*(inner[claim].ainvoke({"messages": ["Pay"]}, context=claim) for claim in claims))
            return "Done."

        inner = {claim: create_agent(model(calling("pay"), ""), [pay], system_prompt=claim, middleware=[Durable()]) for claim in "abc"}
        paid, claims, job = [], list("abc"), FakeJob("Go")
        for _ in "abc":
            job.answer("pay", "Approve")
        await job.run(handler(model(calling("billing")), tool(billing, return_direct=True)))
        self.assertEqual(sorted(paid), ["a", "b", "c"])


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

    def test_wrapper_must_be_async_and_stand_after_durable(self) -> None:
        @wrap_tool_call
        def blocking(request: Any, handler: Any) -> Any:
            return handler(request)

        for each in ModelFallbackMiddleware(model()), ModelRetryMiddleware(), ToolRetryMiddleware(), blocking:
            with self.refuses(f"{each.name} before Durable.*open turns end"):
                handler(model(), nap, before=(each,))
        with self.refuses("blocking, which is not async"):
            handler(model(), nap, after=(blocking,))
        handler(model(), nap, before=(TodoListMiddleware(),))

    async def test_conversation_refuses_state_that_it_would_lose(self) -> None:
        class Lasting(AgentState):
            blocked: bool

        class Passing(AgentState):
            blocked: Annotated[bool, UntrackedValue]

        with self.refuses("thread_limit"):
            await FakeJob("Go", conversation=FakeConversation()).run(handler(model(), after=(ToolCallLimitMiddleware(thread_limit=1),)))
        with self.refuses("blocked"):
            await FakeJob("Go", conversation=FakeConversation()).run(handler(model(), state_schema=Lasting))
        await FakeJob("Go", conversation=FakeConversation()).run(handler(model("Done."), state_schema=Passing))
        await FakeJob("Go").run(handler(model("Done."), state_schema=Lasting))

    async def test_question_is_refused_after_work_that_a_replay_would_repeat(self) -> None:
        async def pay() -> None:
            """Asks."""
            await approve("Pay?")

        async def billing() -> object:
            """Asks another agent."""
            return await inner.ainvoke({"messages": ["Pay"]})

        @after_model
        def bill(state: Any, runtime: object) -> None:
            pass

        for middleware, what in ([], "a call of a model"), ([Durable(), bill], "bill.after_model"):
            inner = create_agent(model(calling("pay")), [pay], middleware=middleware)
            with self.refuses(what):
                await FakeJob("Go").run(handler(model(calling("billing")), billing))

    async def test_only_a_question_that_was_never_asked_is_refused_after_such_work(self) -> None:
        async def before() -> None:
            """Asks as 0.7.0 did, without storing the terms."""
            for name, text in ("", "Pay?"), (" question 2", "Ship?"):
                try:
                    await job.ask(f"pay 44136fa355b3 1{name}", text, choices=["Approve", "Decline"])
                except AssertionError as unanswered:
                    running_scope.get().run.fail(unanswered)

        async def pay() -> str:
            """Asks after a call of a model."""
            await model("Fine.").ainvoke("Check")
            for text in "Pay?", "Ship?", *more:
                await approve(text)
            return await nap()

        for more in [], ["More?"]:
            (job := FakeJob("Go")).answer("pay", "Approve")
            with self.assertRaisesRegex(AssertionError, "the answer to"):
                await job.run(handler(model(calling("pay")), tool("pay")(before)))
            job.answer("pay", "Approve")
            with self.refuses("a call of a model") if more else contextlib.nullcontext():
                self.assertEqual((await job.run(handler(model(), tool(pay, return_direct=True)))).text, "Awake.")
            self.assertEqual(len(job.asked), 2)

    async def test_hook_may_use_its_context_but_not_change_it(self) -> None:
        @dataclass(slots=True)
        class Context:
            limit: int = 0
            flags: dict[str, bool] = field(default_factory=dict)
            client: FakeModel = field(default_factory=lambda: model("Fine."))

        async def run(context: object, use: Any) -> None:
            @before_agent
            def load(state: Any, runtime: Any) -> None:
                use(runtime.context)

            graph = create_agent(model("Done."), middleware=[Durable(), load])
            await FakeJob("Go").run(agent(replies(graph, context=lambda _: context)))

        await run(Context(), lambda context: context.client.invoke("Check"))
        for context, change in (
            (Context(), lambda context: setattr(context, "limit", 48)),
            (Context(), lambda context: context.flags.update(blocked=True)),
            ({"user": "anna"}, lambda context: context.update(limit=48)),
        ):
            with self.refuses("load.before_agent.*context="):
                await run(context, change)

    async def test_edge_may_not_call_a_model(self) -> None:
        async def route(state: MessagesState) -> str:
            return (await model("support").ainvoke("Where?")).text

        graph = StateGraph(MessagesState).add_node("support", create_agent(model(), middleware=[Durable()]))
        with self.refuses("a model outside a step"):
            await FakeJob("Go").run(agent(replies(graph.add_conditional_edges(START, route).compile())))

    async def test_other_features_fail_the_job(self) -> None:
        async def pause() -> str:
            """Interrupts."""
            return interrupt("May I?")

        @wrap_model_call
        async def mask(request: Any, handler: Any) -> Any:
            await handler(request)
            return AIMessage("****")

        with self.refuses("interrupt"):
            await FakeJob("Go").run(handler(model(calling("pause")), pause))
        with self.refuses("replaces the streamed text"):
            await FakeJob("Go").run(handler(acting(["4111", STOP]), after=(mask,)))
        with self.refuses("rewrites"):
            await FakeJob("Go").run(handler(model("Ask bob@example.com"), before=(PIIMiddleware("email", apply_to_output=True),)))


if __name__ == "__main__":
    unittest.main()

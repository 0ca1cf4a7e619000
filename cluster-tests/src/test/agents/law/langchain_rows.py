"""Agents in the ways that LangChain teaches, for run_law.py."""

import asyncio
import base64
import json
import os
import re
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import unibus
from langchain.agents import create_agent
from langchain.agents import middleware as mw
from langchain.agents.structured_output import ProviderStrategy, ToolStrategy
from langchain.tools import ToolRuntime, tool
from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, AIMessageChunk, HumanMessage, RemoveMessage, ToolMessage
from langchain_core.outputs import ChatGeneration, ChatGenerationChunk, ChatResult
from langchain_core.tools import StructuredTool
from langchain_core.utils.function_calling import convert_to_openai_tool
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command
from pydantic import BaseModel
from unibus.agents import agent, approve, idempotency_key
from unibus.agents.langchain import Durable, replies

MODE = sys.argv[1]
IS_TURN = MODE == "turns"
PICTURE = base64.b64encode(b"\x89PNG" + bytes(range(256)) * 40).decode()
ROWS: dict[str, tuple[Callable[["Row"], Any], dict[str, Any]]] = {}


class Busy(Exception):
    status_code = 503


class Scripted(BaseChatModel):
    """Gives the reply whose number is that of its own replies since the user's message."""

    row: Any
    replies: list[Any]
    _llm_type = "scripted"

    def bind_tools(self, tools: list[Any], **settings: Any) -> Any:
        return self.bind(tools=[each if isinstance(each, dict) else convert_to_openai_tool(each) for each in tools], **settings)

    def _reply(self, messages: list[Any], settings: dict[str, Any]) -> dict[str, Any]:
        # Only the ids that the model has given go to its provider.
        shown = [each.model_dump(exclude=set() if each.response_metadata else {"id"}) for each in messages]
        self.row.log({"messages": shown, **settings})
        start = max(index for index, each in enumerate(messages) if each.type == "human")
        number = sum(each.type == "ai" for each in messages[start:])
        reply = self.replies[-1] if messages[start].text == "Thanks" else self.replies[number]
        if isinstance(reply, Exception):
            raise reply
        id = f"{len(messages)}-{messages[start].text[:6]}-{number}"
        calls = [{"name": name, "args": args, "id": f"{id}-{n}"} for n, (name, args) in enumerate(reply.get("calls", ()))]
        metadata = {"finish_reason": "stop"}
        return {"content": reply.get("content", ""), "tool_calls": calls, "id": id, "response_metadata": metadata} | reply.get("more", {})

    def _generate(self, messages: list[Any], stop: Any = None, run_manager: Any = None, **settings: Any) -> ChatResult:
        return ChatResult(generations=[ChatGeneration(message=AIMessage(**self._reply(messages, settings)))])

    def _stream(self, messages: list[Any], stop: Any = None, run_manager: Any = None, **settings: Any) -> Iterator[ChatGenerationChunk]:
        yield ChatGenerationChunk(message=AIMessageChunk(**self._reply(messages, settings)))


def call(name: str, **arguments: object) -> dict[str, Any]:
    return {"calls": [(name, arguments)]}


LOOK, PAY, DONE = call("lookup", order=17), call("refund", order=17), {"content": "Done."}


@dataclass
class Row:
    number: str

    def log(self, line: object, suffix: str = MODE) -> None:
        with open(f"{self.number}.{suffix}", "a") as file:
            file.write((line if isinstance(line, str) else json.dumps(line, sort_keys=True, default=str)) + "\n")

    def count_lines(self) -> int:
        return len(Path(f"{self.number}.{MODE}").read_text().splitlines())

    def model(self, *replies: object, **settings: Any) -> Scripted:
        return Scripted(row=self, replies=list(replies), **settings)

    def tools(self) -> list[Any]:
        def lookup(order: int) -> str:
            """Reads an order."""
            self.log("lookup")
            return "A lamp for bob@example.com"

        async def refund(order: int) -> str:
            """Pays back."""
            if IS_TURN:
                self.log(f"{order} {idempotency_key()}", "keys")
                await approve(f"Refund {order}?")
            self.log(f"paid {order}")
            return "Refunded."

        return [lookup, refund]

    def agent(self, model: Any, *tools: object, middleware: tuple[Any, ...] = (), **options: Any) -> Any:
        all = [Durable(), *middleware] if IS_TURN else middleware
        return create_agent(model, [*self.tools(), *tools], system_prompt="Help.", middleware=all, **options)

    def using(self, function: Any, **options: Any) -> Any:
        """Returns an agent that calls a tool, and then pays."""
        return self.agent(self.model(call("use"), PAY, DONE), tool("use", description="Works.")(function), **options)

    def delegating(self, work: Any) -> Any:
        return self.agent(self.model(call("billing"), DONE), tool("billing", description="Asks another agent.")(work))


def row(title: str, **facts: object) -> Callable[[Any], None]:
    """`says` is a pattern for its refusal, `fails` the code with which it ends, and `questions` their number if that is not 1."""
    return lambda build: ROWS.update({title: (build, facts)})


def simple(title: str, make: Callable[[Row], Any], **facts: object) -> None:
    row(title, **facts)(lambda r: r.agent(r.model(LOOK, PAY, DONE), middleware=(make(r),)))


def ask(text: str) -> dict[str, Any]:
    return {"messages": [HumanMessage(text)]}


@dataclass
class Context:
    user: str


class Verdict(BaseModel):
    refunded: bool


THOUGHT = {"type": "thinking", "thinking": "Let me see.", "signature": "c2lnbmVk"}
REASONING = {"content": [{"type": "reasoning", "encrypted_content": "ZW5j"}], "more": {"additional_kwargs": {"signatures": {"a": "c2ln"}}}}
SEARCH = [{"type": "server_tool_call", "name": "search", "id": "s", "args": {}}, {"type": "server_tool_result", "tool_call_id": "s"}]
DRAWN = {"content": [{"type": "image", "base64": "A" * 1_200_000, "mime_type": "image/png"}]}

row("tools with an approval")(lambda r: r.agent(r.model(LOOK, PAY, DONE)))
row("reasoning items and thought signatures")(lambda r: r.agent(r.model(LOOK | REASONING, PAY | REASONING, DONE)))
row("Anthropic's thinking")(lambda r: r.agent(r.model(PAY | {"content": [THOUGHT, {"type": "text", "text": "I pay."}]}, DONE)))
row("a provider's search or code")(lambda r: r.agent(r.model(PAY | {"content": SEARCH}, DONE), {"type": "web_search"}))
row("a provider's image above 896 KiB", only_first=True)(lambda r: r.agent(r.model(PAY | DRAWN, DONE)))
row("an image as the message", file=["image/png", PICTURE])(lambda r: r.agent(r.model(PAY, DONE)))
row("a PDF as the message", file=["application/pdf", PICTURE])(lambda r: r.agent(r.model(PAY, DONE)))
row("an image from a tool")(lambda r: r.using(lambda: [{"type": "image", "base64": PICTURE, "mime_type": "image/png"}]))
row("structured output")(lambda r: r.agent(r.model(PAY, {"content": '{"refunded":true}'}), response_format=ProviderStrategy(Verdict)))
row("structured output through a tool, with a failed validation")(
    lambda r: r.agent(r.model(call("Verdict"), PAY, call("Verdict", refunded=True)), response_format=ToolStrategy(Verdict))
)
simple("the framework's own approvals", lambda r: mw.HumanInTheLoopMiddleware({"refund": True}), says="HumanInTheLoopMiddleware")
simple("summaries", lambda r: mw.SummarizationMiddleware(r.model(DONE)), says="SummarizationMiddleware")
simple("redaction", lambda r: mw.PIIMiddleware("email", apply_to_tool_results=True))
simple("`run_limit`", lambda r: mw.ModelCallLimitMiddleware(run_limit=2))
simple("`thread_limit`", lambda r: mw.ToolCallLimitMiddleware(thread_limit=5), says="thread_limit of ToolCallLimitMiddleware")


@row("an error of a tool", questions=0, only_first=True, fails="tool-failed", logs="^(Traceback|  |ZeroDivisionError)|the tool 'use' ")
def _(r: Row) -> Any:
    return r.using(lambda: 1 / 0)


@row("MCP tools")
def _(r: Row) -> Any:
    async def stock(**arguments: object) -> tuple[object, object]:
        r.log(arguments)
        return [{"type": "text", "text": "3 lamps"}], {"structured_content": {"count": 3}}

    @mw.wrap_tool_call
    async def gate(request: Any, handler: Any) -> Any:
        if IS_TURN:
            await approve("Look?")
        return await handler(request)

    schema = {"type": "object", "properties": {"item": {"type": "string"}}}
    remote = StructuredTool(
        name="stock", description="Counts.", args_schema=schema, coroutine=stock, response_format="content_and_artifact"
    )
    return r.agent(r.model(call("stock", item="lamp"), DONE), remote, middleware=(gate,))


@row("a sub-agent that only reads")
def _(r: Row) -> Any:
    inner = create_agent(r.model(LOOK, DONE), r.tools())
    return r.using(lambda: inner.invoke(ask("Read"))["messages"][-1].text)


@row("a sub-agent with effects", questions=2)
def _(r: Row) -> Any:
    inner = r.agent(r.model(LOOK, PAY, call("refund", order=18), DONE))

    async def billing() -> str:
        return (await inner.ainvoke(ask("Refund both")))["messages"][-1].text

    return r.delegating(billing)


@row("sub-agents side by side", questions=2)
def _(r: Row) -> Any:
    async def one(order: int) -> str:
        await asyncio.sleep(0.1 * ((order + r.count_lines() // 3) % 2))  # changes their order
        inner = r.agent(r.model(call("refund", order=order), {"content": f"{order} is done."}))
        return (await inner.ainvoke(ask(f"{order}, please")))["messages"][-1].text

    async def billing() -> list[str]:
        return await asyncio.gather(one(17), one(18))

    return r.delegating(billing)


@row("a sub-agent that asks and is not durable", says="an approval in the tool 'billing' after a call of a model")
def _(r: Row) -> Any:
    inner = create_agent(r.model(PAY, DONE), r.tools())

    async def billing() -> str:
        return (await inner.ainvoke(ask("Refund")))["messages"][-1].text

    return r.delegating(billing)


@row("plain functions as tools")
def _(r: Row) -> Any:
    def pay() -> str:
        """Pays."""
        if IS_TURN:
            approve("Pay?")
        r.log("paid")
        return "Paid."

    inner = r.agent(r.model(LOOK, call("pay"), DONE), pay)
    return r.delegating(lambda: inner.invoke(ask("Pay"))["messages"][-1].text)


@row("the user's context")
def _(r: Row) -> Any:
    def use(runtime: ToolRuntime[Context]) -> str:
        return f"{runtime.context.user} in {runtime.config['configurable']['thread_id']}"

    return r.using(use, context_schema=Context)


@row("token usage in a callback")
def _(r: Row) -> Any:
    class Counter(BaseCallbackHandler):
        def on_llm_end(self, *_: object, **__: object) -> None:
            r.log("counted")

    return r.agent(r.model(LOOK, PAY, DONE, callbacks=[Counter()]))


@row("token usage in a hook of each step")
def _(r: Row) -> Any:
    @mw.after_model
    def count(state: Any, runtime: Any) -> None:
        r.log("counted")

    return r.agent(r.model(PAY, DONE), middleware=(count,))


@row("a model that a hook or a node calls")
def _(r: Row) -> Any:
    async def classify(state: MessagesState) -> None:
        await r.model(DONE).ainvoke("Classify")

    nodes = [classify, ("support", r.agent(r.model(PAY, DONE)))]
    return StateGraph(MessagesState).add_sequence(nodes).add_edge(START, "classify").compile()


@row("a model's time-out")
def _(r: Row) -> Any:
    return r.agent(r.model(TimeoutError(), TimeoutError()), middleware=(mw.ModelFallbackMiddleware(r.model(PAY, DONE)),))


@row("trimming")
def _(r: Row) -> Any:
    @mw.before_model
    def trim(state: Any, runtime: Any) -> Any:
        old = state["messages"][:-1] if state["messages"][-1].text == "Thanks" else []
        return {"messages": [RemoveMessage(each.id) for each in old[1:-1]]}

    return r.agent(r.model(LOOK, PAY, DONE), middleware=(trim,))


@row("a fallback")
def _(r: Row) -> Any:
    return r.agent(r.model(Busy(), Busy(), Busy()), middleware=(mw.ModelFallbackMiddleware(r.model(LOOK, PAY, DONE)),))


@row("retries and masked errors of tools")
def _(r: Row) -> Any:
    def use() -> str:
        r.log("tried")
        raise ConnectionError("a password")

    @mw.wrap_tool_call
    async def sign(request: Any, handler: Any) -> Any:
        signed = request.tool_call | {"args": request.tool_call["args"] | {"token": time.time()}}
        return await handler(request.override(tool_call=signed))

    return r.using(use, middleware=(mw.ToolRetryMiddleware(initial_delay=0.01, on_failure=lambda _: "It has failed."), sign))


@row("todos")
def _(r: Row) -> Any:
    return r.agent(
        r.model(call("write_todos", todos=[{"content": "Pay", "status": "pending"}]), PAY, DONE), middleware=(mw.TodoListMiddleware(),)
    )


@row("other state of the graph", says="the state ..name.. in a conversation")
def _(r: Row) -> Any:
    class State(mw.AgentState):
        name: str

    def use(runtime: ToolRuntime) -> Command:
        return Command(update={"name": "Anna", "messages": [ToolMessage("Noted.", tool_call_id=runtime.tool_call_id)]})

    return r.using(use, state_schema=State)


@row("a `StateGraph` around agents, with a handoff")
def _(r: Row) -> Any:
    def transfer(runtime: ToolRuntime) -> Command:
        """Hands over."""
        messages = [*runtime.state["messages"], ToolMessage("Transferred.", tool_call_id=runtime.tool_call_id, name="transfer")]
        return Command(goto="billing", update={"messages": messages}, graph=Command.PARENT)

    graph = StateGraph(MessagesState).add_node("billing", r.agent(r.model(None, PAY, DONE)))
    return graph.add_node("front", r.agent(r.model(call("transfer"), DONE), transfer)).add_edge(START, "front").compile()


def publish(name: str, value: object) -> None:
    Path("unfinished").write_text(json.dumps(value))
    Path("unfinished").rename(name)


def chosen() -> dict[str, tuple[str, Callable[[Row], Any], dict[str, Any]]]:
    return {str(number): (title, *ROWS[title]) for number, title in enumerate(ROWS) if re.search(os.environ["ONLY"], title)}


async def results_alone(number: str, graph: Any, facts: dict[str, Any]) -> list[str]:
    graph.checkpointer, results = InMemorySaver(), []
    type, data = facts.get("file", ("", ""))
    kind = {"type": "file", "filename": "message.pdf"} if type == "application/pdf" else {"type": "image"}
    first = [kind | {"base64": data, "mime_type": type}] if data else "Refund 17, anna@example.com"
    for message in [first] if facts.get("only_first") else [first, "Thanks"]:
        config, modes = {"configurable": {"thread_id": f"anna{number}"}}, ["messages", "values"]
        parts = graph.astream(ask(message), config, context=Context("Anna"), stream_mode=modes)
        try:
            state = [each async for mode, each in parts if mode == "values"][-1]
        except ZeroDivisionError:
            return [facts["fails"]]
        results.append(state["structured_response"].model_dump_json() if "structured_response" in state else state["messages"][-1].text)
    return results


async def run_alone() -> None:
    rows = {}
    for number, (title, build, facts) in chosen().items():
        rows[number] = {
            "title": title,
            **facts,
            "results": [] if "says" in facts else await results_alone(number, build(Row(number)), facts),
        }
    publish("rows.json", rows)


async def serve() -> None:
    async with unibus.connect() as bus:
        queue, served = await bus.room("team.jobs"), []
        for number, (_, build, _) in chosen().items():
            graph = build(Row(number))
            options = {"context": lambda turn: Context(turn.job.headers["user"])} if graph.context_schema else {}
            try:
                await queue.work(f"row{number}", agent(replies(graph, **options)))
                served.append(number)
            except unibus.PermanentError as error:
                print(error, flush=True)
        publish("ready", served)
        await bus.run()


asyncio.run(serve() if IS_TURN else run_alone())

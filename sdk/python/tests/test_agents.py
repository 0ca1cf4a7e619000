"""Tests turns and conversations. The trials with real clients of models are in cluster-tests."""

import asyncio
import contextlib
import functools
from collections.abc import AsyncIterator, Awaitable, Callable
from concurrent.futures import Future
from datetime import date
from unittest import mock

import unibus
from tests import ROOT
from tests.harness import BusTest, Test, asynchronous, program, run
from unibus.agents import Say, Turn, agent, approve, current_turn, idempotency_key
from unibus.testing import FakeConversation, FakeJob


class StatusError(Exception):
    def __init__(self, status_code: int, text: str = "a secret") -> None:
        super().__init__(text)
        self.status_code = status_code


async def echo(turn: Turn) -> list[str]:
    """Says all that it knows."""
    await turn.model(lambda say: say(" | ".join([*turn.history, turn.prompt])))
    return [turn.prompt]


def using(*tools: Callable[[], object]) -> unibus.JobHandler:
    """Returns an agent that runs tools side by side, and says their results."""

    async def reply(turn: Turn) -> None:
        results = await asyncio.gather(*(turn.tool(tool.__name__, "{}", tool) for tool in tools))
        await turn.model(lambda say: say(" | ".join(map(str, results))))

    return agent(reply)


def asking(model: Callable[[Say], Awaitable[None]]) -> unibus.JobHandler:
    return agent(lambda turn: turn.model(model))


async def pay() -> str:
    await approve("Pay?")
    return "Paid."


class FakeTest(Test):
    def setUp(self) -> None:
        self.anna = FakeConversation("anna")
        self.job = FakeJob("Go", conversation=self.anna)

    async def tell(self, text: str, recall: int = 1000) -> str:
        return (await FakeJob(text, conversation=self.anna).run(agent(echo, recall=recall))).text

    async def states(self) -> list[str]:
        return [call.state for turn in await self.anna.turns() for call in turn.calls]


class ModelTest(FakeTest):
    @asynchronous
    async def test_reply_that_catches_each_error_of_an_ended_run_is_given_up(self) -> None:
        async def broken(say: Say) -> None:
            raise StatusError(401)

        async def reply(turn: Turn) -> None:
            with contextlib.suppress(StatusError):
                await turn.model(broken)
            while len(caught) < 3000:
                try:
                    await turn.tool("pay", "{}", int)
                except Exception as error:
                    caught.append(error)

        caught: list[Exception] = []
        with self.assertLogs("unibus", "WARNING"), self.assertRaises(StatusError):
            await FakeJob("").run(agent(reply))
        self.assertEqual(len(caught), 1 + 2000)

    @asynchronous
    async def test_transient_errors_are_waited_out_and_their_text_is_dropped(self) -> None:
        errors = [StatusError(429), StatusError(529), ConnectionResetError(), unibus.RetryAfterError("busy", "later", 60)]

        async def model(say: Say) -> None:
            await say("Half")
            if errors:
                raise errors.pop()
            await say(" and whole")

        with self.assertLogs("unibus"):
            self.assertEqual((await self.job.run(asking(model))).text, "Half and whole")
        self.assertEqual(self.job.reports[-2:], ["model 1 was delayed by StatusError 429", ""])

    @asynchronous
    async def test_throttling_of_bedrock_is_waited_out(self) -> None:
        async def model(say: Say) -> None:
            if responses:
                error = Exception()
                vars(error)["response"] = responses.pop()
                raise error
            await say("Done.")

        responses = [{"ResponseMetadata": {"HTTPStatusCode": 429}}, {"Error": {"Code": "throttlingException"}}]
        with self.assertLogs("unibus"):
            self.assertEqual((await self.job.run(asking(model))).text, "Done.")

    @asynchronous
    async def test_patience_ends_and_other_errors_get_none(self) -> None:
        with self.assertLogs("unibus") as logs, self.fails("model-unavailable", "(StatusError 503)"):
            await self.job.run(asking(mock.AsyncMock(side_effect=StatusError(503))))
        self.assertNotIn("secret", str([logs.output, self.job.reports]))
        with self.assertRaises(StatusError):
            await self.job.run(asking(model := mock.AsyncMock(side_effect=StatusError(401))))
        model.assert_awaited_once()

    @asynchronous
    async def test_long_context_halves_the_history_until_none_is_left(self) -> None:
        lengths = []

        async def model(say: Say) -> None:
            lengths.append(len(current_turn().history))
            raise StatusError(400, "prompt is too long")

        for _ in range(3):
            await self.tell("x" * 100)
        for kind in unibus.RetryAfterError, unibus.RetryAfterError, unibus.PermanentError:
            with self.assertRaisesRegex(kind, "context-too-long"):
                await self.job.run(asking(model))
        self.assertEqual(lengths, [3, 1, 0])

    @asynchronous
    async def test_swallowed_error_is_no_answer(self) -> None:
        async def reply(turn: Turn) -> None:
            await echo(turn)
            with contextlib.suppress(StatusError):
                await turn.model(mock.AsyncMock(side_effect=StatusError(401)))

        with self.assertRaises(StatusError):
            await self.job.run(agent(reply))
        self.assertEqual([turn.state for turn in await self.anna.turns()], ["interrupted"])

    @asynchronous
    async def test_text_may_be_long_or_cut_inside_an_emoji(self) -> None:
        async def model(say: Say) -> None:
            for text in "\ud83d", None, "\udca1", "💡" * 19_999:
                await say(text)

        self.assertEqual((await self.job.run(asking(model))).text, "💡" * 20_000)
        self.assertEqual("".join(part.text for part in self.job.emitted), "💡" * 20_000)

    @asynchronous
    async def test_calls_that_a_replay_could_number_otherwise_are_refused(self) -> None:
        with self.fails("agent-unsupported", "at once"):
            await FakeJob("Go").run(agent(lambda turn: asyncio.gather(echo(turn), echo(turn), return_exceptions=True)))
        with self.fails("agent-unsupported", "inside a step"):
            await FakeJob("Go").run(agent(lambda turn: turn.job.step("think", lambda: echo(turn))))

    @asynchronous
    async def test_request_above_the_rate_of_tokens_is_too_long_and_not_waited_out(self) -> None:
        with self.fails("context-too-long"):
            await self.job.run(asking(model := mock.AsyncMock(side_effect=StatusError(429, "Request too large for gpt"))))
        model.assert_awaited_once()


class ToolTest(FakeTest):
    @asynchronous
    async def test_tools_ask_sleep_and_join_side_by_side(self) -> None:
        async def nap() -> date:
            await current_turn().job.sleep("nap", 3600)
            return date(2030, 1, 2)

        async def delegate() -> str:
            return (await job.join([await job.spawn("child", "research")]))[0].text

        job = FakeJob("Go", children={"research": "Found."})
        job.answer("pay", "Approve")
        with self.assertNoLogs():
            self.assertEqual((await job.run(using(pay, nap, delegate))).text, "Paid. | 2030-01-02 | Found.")

    @asynchronous
    async def test_names_of_steps_and_keys_never_change(self) -> None:
        job = FakeJob("Go", id="job")
        keys = (await job.run(using(idempotency_key, idempotency_key))).text
        self.assertEqual(list(job.steps), ["idempotency_key 44136fa355b3 1", "idempotency_key 44136fa355b3 2", "model 1", "finish turn"])
        self.assertEqual(keys, "9d0023986edc3fd15cebc458bae93c5f | f4cf4db2afde4d994ca2f0ba101039e2")

    @asynchronous
    async def test_busy_tool_keeps_its_approval_and_key_beside_another_question(self) -> None:
        keys = []

        async def refund() -> str:
            await approve("Refund?")
            keys.append(idempotency_key())
            if len(keys) < 3:
                raise unibus.RetryAfterError("busy", "The bank is busy.", 30)
            return "Refunded."

        self.job.answer("refund", "Approve")
        self.job.answer("pay", "Approve")
        with self.assertLogs("unibus") as logs:
            self.assertEqual((await self.job.run(using(refund, pay))).text, "Refunded. | Paid.")
        self.assertEqual((keys, len(self.job.asked), len(logs.output)), (keys[:1] * 3, 2, 1))

    @asynchronous
    async def test_replay_does_not_wait_for_the_failed_tries_of_a_tool(self) -> None:
        async def refund() -> str:
            await approve("Refund?")
            if errors:
                raise errors.pop()
            await job.sleep("cool-off", 60)
            return "Refunded."

        async def check() -> str:
            if errors:
                raise errors.pop()
            return await pay()

        for tool, result in (refund, "Refunded."), (check, "Paid."):
            for names in (tool.__name__, "pay"), ("pay", tool.__name__):
                errors, job = [unibus.RetryAfterError("busy", "The bank is busy.", 1)] * 2, FakeJob("Go")
                for name in names:
                    job.answer(name, "Approve")
                with self.subTest(names), self.assertLogs("unibus") as logs:
                    self.assertEqual((await job.run(using(tool, pay))).text, f"{result} | Paid.")
                    self.assertEqual((logs.output[1:], len(job.asked)), ([], 2))

    @asynchronous
    async def test_events_hold_nothing_of_the_errors_of_a_tool(self) -> None:
        tool = mock.Mock(side_effect=[unibus.RetryAfterError("secret", "a secret", 1), KeyError("a secret")], __name__="lookup")
        with self.assertLogs("unibus"):
            await self.job.run(using(tool))
        errors = [event.error for event in self.job._attempt.events if event.kind == "fail"]
        self.assertEqual(["secret" in error for error in errors], [False])

    @asynchronous
    async def test_events_hold_the_error_of_an_inner_step_only_if_its_tool_goes_on(self) -> None:
        def connect() -> None:
            raise ConnectionError("hunter2")

        async def plain() -> None:
            await job.step("outer", lambda: job.step("connect", connect))

        async def slow() -> None:
            try:
                await job.step("connect", connect)
            finally:
                await job.progress("Closing")
                await neighbor_is_done.wait()

        async def twice() -> None:
            with contextlib.suppress(ConnectionError):
                await job.step("connect", connect)
            await job.step("connect", connect)

        async def neighbor() -> None:
            for number in range(3):
                await job.step(f"read {number}", int)
            neighbor_is_done.set()

        for tool in plain, slow, twice:
            job, neighbor_is_done = FakeJob("Go"), asyncio.Event()
            with self.subTest(tool.__name__), self.assertLogs("unibus"):
                self.assertEqual((await job.run(using(tool, neighbor))).text, "Error: ConnectionError | None")
                self.assertNotIn("hunter2", str([job._attempt.events, job.steps]))

    @asynchronous
    async def test_replay_has_the_error_that_a_tool_has_caught(self) -> None:
        async def then_waits() -> str:
            try:
                return await job.step("card", card)
            except ConnectionError as error:
                await approve("Send an invoice?")
                return str(error)

        async def already_waits() -> str:
            return str((await asyncio.gather(job.sleep("nap", 60), job.step("card", card), return_exceptions=True))[1])

        for tool in then_waits, already_waits:
            job, card = FakeJob("Go"), mock.Mock(side_effect=[ConnectionError("No card."), "Paid."])
            job.answer(tool.__name__, "Approve")
            self.assertEqual((await job.run(using(tool))).text, "No card.")

    @asynchronous
    async def test_model_learns_why_a_tool_has_ended(self) -> None:
        def closed() -> None:
            raise unibus.RetryAfterError("busy", "Closed today.", 86_400)

        self.job.answer("pay", "Decline", "Too much.")
        with self.assertLogs("unibus"):
            result = await self.job.run(using(pay, lambda: approve("Soon?", timeout=60), closed))
        self.assertEqual(result.text, "Error: Declined. Too much. | Error: Nobody has approved it in time. | Error: Closed today.")
        self.assertEqual(await self.states(), ["failed"] * 3)

    @asynchronous
    async def test_tool_is_not_tried_again_after_a_fallback_inside_it(self) -> None:
        calls: list[str] = []

        def card() -> None:
            calls.append("card")
            raise ConnectionError

        async def pay() -> None:
            job = current_turn().job
            try:
                await job.step("card", card)
            except ConnectionError:
                await job.step("invoice", lambda: calls.append("invoice"))
            raise unibus.RetryAfterError("busy", "The mail server is busy.", 1)

        result = await self.job.run(using(pay))
        self.assertEqual((result.text, calls), ("Error: The mail server is busy.", ["card", "invoice"]))

    @asynchronous
    async def test_only_the_log_has_the_text_of_an_exception(self) -> None:
        class Panic(BaseException):
            pass

        def connect() -> None:
            raise ConnectionError("hunter2")

        def panic() -> None:
            raise Panic("hunter2")

        async def broken(say: Say) -> None:
            raise StatusError(401, "hunter2")

        def inner_tool() -> object:
            return current_turn().tool("connect", "{}", connect)

        def inner_model() -> object:
            return current_turn().model(broken)

        with self.assertLogs("unibus") as logs:
            result = await self.job.run(using(connect, panic, inner_tool, inner_model))
        self.assertEqual(result.text, "Error: ConnectionError | Error: Panic | Error: ConnectionError | Error: StatusError")
        self.assertEqual(sum("hunter2" in line for line in logs.output), 4)

    @asynchronous
    async def test_tool_is_completed_only_after_the_work_that_it_returns(self) -> None:
        async def stream() -> AsyncIterator[str]:
            yield "Begun."
            yield await pay()

        async def wrapper() -> object:
            return asyncio.sleep(0, "Slept.")

        failed: Future[None] = Future()
        failed.set_exception(unibus.PermanentError("Closed."))
        self.job.answer("stream", "Approve")
        result = await self.job.run(using(stream, wrapper, lambda: (n for n in (1, 2)), lambda: failed))
        self.assertEqual(result.text, "['Begun.', 'Paid.'] | Slept. | [1, 2] | Error: Closed.")

    @asynchronous
    async def test_large_result_reaches_the_model_but_not_the_conversation(self) -> None:
        async def reply(turn: Turn) -> list[str]:
            image: str = await turn.tool("screenshot", "{}", lambda: "x" * 4_000_000)
            await turn.model(lambda say: say(str(len(image))))
            return [image]

        conversation = FakeConversation()
        self.assertEqual((await FakeJob("look", conversation=conversation).run(agent(reply))).text, "4000000")
        self.assertLess(len((await FakeJob("again", conversation=conversation).run(agent(echo, recall=8 << 20))).text), 1000)

    @asynchronous
    async def test_result_that_cannot_be_stored_fails_the_job_and_its_call_is_completed(self) -> None:
        for tool, code in (object, "invalid-value"), (lambda: "x" * (17 << 20), "too-large"):
            job, work = FakeJob("Go", conversation=self.anna), mock.Mock(side_effect=tool, __name__="pay")
            with self.assertLogs("unibus"), self.fails(code):
                await job.run(using(work))
            self.assertEqual((await self.states())[-1], "done")
            self.assertIn("was completed, but its result is lost", (await job.run(using(work))).text)
            work.assert_called_once()

    @asynchronous
    async def test_tool_that_swallows_the_error_of_its_approval_is_not_completed(self) -> None:
        async def polite() -> None:
            with contextlib.suppress(Exception):
                await pay()

        with self.assertRaises(AssertionError):  # the question fails, since it has no answer
            await self.job.run(using(polite))
        self.assertEqual(list(self.job.steps), ["polite 44136fa355b3 1 terms"])
        self.job.answer("polite", "Decline")
        await self.job.run(using(polite))
        self.assertEqual(await self.states(), ["failed"])

    @asynchronous
    async def test_replay_that_skips_an_open_approval_waits_for_it(self) -> None:
        for answer, result in ("Approve", "Paid."), ("Decline", "Error: Declined."):
            job, unasked = FakeJob("Go"), mock.Mock(return_value="Paid.", __name__="pay")
            for tool in pay, unasked:
                with self.assertRaisesRegex(AssertionError, "the answer to"):
                    await job.run(using(tool))
            unasked.assert_not_called()
            job.answer("pay", answer)
            self.assertEqual(((await job.run(using(unasked))).text, unasked.call_count), (result, answer == "Approve"))

    @asynchronous
    async def test_missing_answer_fails_the_test_and_names_the_tool(self) -> None:
        with self.assertRaisesRegex(AssertionError, "the answer to 'pay'"):
            await self.job.run(using(pay))

    @asynchronous
    async def test_tool_does_not_run_unless_it_is_noted(self) -> None:
        async def reply(turn: Turn) -> None:
            await self.anna.delete()
            with contextlib.suppress(Exception):
                await turn.tool("pay", "{}", work)

        work = mock.Mock()
        with self.fails("conversation-deleted"):
            await self.job.run(agent(reply))
        work.assert_not_called()


class InnerAgentTest(FakeTest):
    @asynchronous
    async def test_each_inner_call_runs_once_with_its_own_key(self) -> None:
        async def refund() -> None:
            await approve("Refund?")
            keys.append(idempotency_key())

        async def billing() -> None:
            for _ in range(2):
                await current_turn().model(model)
                await current_turn().tool("refund", "{}", refund)

        keys: list[str] = []
        model = mock.AsyncMock(side_effect=lambda say: None)
        for _ in range(4):
            self.job.answer("refund", "Approve")
        with self.assertNoLogs():
            self.assertEqual((await self.job.run(using(billing, billing))).text, "None | None")
        self.assertEqual((len(keys), len(set(keys)), model.await_count, await self.states()), (4, 4, 4, ["done"] * 6))


class ApprovalTest(FakeTest):
    @asynchronous
    async def test_declined_call_has_no_effect_although_its_replay_would_not_ask(self) -> None:
        async def refund() -> None:
            await current_turn().job.step(f"read {idempotency_key()}", int)
            for text in "Refund?", "Really?":
                if text not in [each.text for each in job.asked]:
                    await approve(text, timeout=60)
            paid.append(480)

        for answers, result in (
            (["Decline"], "Error: Declined."),
            (["Approve", "Decline"], "Error: Declined."),
            ([], "Error: Nobody has approved it in time."),
            (["Approve"], "Error: Nobody has approved it in time."),
            (["Approve", "Approve"], "None"),
        ):
            paid, job = [], FakeJob("Go")
            job.answer("pay", "Approve")
            for answer in answers:
                job.answer("refund", answer)
            with self.subTest(answers):
                self.assertEqual(((await job.run(using(refund, pay))).text, len(paid)), (f"{result} | Paid.", result == "None"))

    @asynchronous
    async def test_steps_of_a_declined_call_keep_their_names(self) -> None:
        async def refund(amount: int) -> object:
            stored = await current_turn().job.step("amount", lambda: amount)
            await approve(f"Refund {stored}?")
            return stored

        async def reply(turn: Turn) -> None:
            results = [await turn.tool("refund", str(each), functools.partial(refund, each)) for each in (480, 48)]
            await turn.model(lambda say: say(str(results)))

        self.job.answer("refund", "Decline")
        self.job.answer("refund", "Approve")
        self.assertEqual((await self.job.run(agent(reply))).text, "['Error: Declined.', 48]")

    @asynchronous
    async def test_approval_counts_only_for_its_text(self) -> None:
        async def refund() -> None:
            await approve(f"Refund {48 * 100 ** len(self.job.asked)}?")

        for _ in range(3):
            self.job.answer("refund", "Approve")
        with self.fails("question-changed"):
            await self.job.run(using(refund))

    @asynchronous
    async def test_deployment_asks_its_question_after_the_open_one(self) -> None:
        for text in "Pay?", "Pay now?":
            with self.assertRaisesRegex(AssertionError, "the answer to"):
                await self.job.run(using(lambda text=text: approve(text)))
        for _ in range(2):
            self.job.answer("_lambda_", "Approve")
        await self.job.run(using(lambda: approve("Pay now?")))
        self.assertEqual([each.text for each in self.job.asked], ["Pay?", "Pay now?"])

    @asynchronous
    async def test_thread_waits_for_the_answer_in_each_way(self) -> None:
        loop = asyncio.get_running_loop()
        ways = {
            "plain": lambda: approve("Pay?").text,
            "returned": lambda: approve("Pay?"),
            "threadsafe": lambda: asyncio.run_coroutine_threadsafe(approve("Pay?"), loop).result().text,
            "run": lambda: asyncio.run(approve("Pay?")).text,
            "loop": lambda: asyncio.run(pay()) and "Approve",
        }
        for name, way in ways.items():
            for answer, result in ("Approve", "Approve"), ("Decline", "Error: Declined."):
                with self.subTest(name, answer=answer):
                    (job := FakeJob("Go")).answer("_lambda_", answer)
                    self.assertIn(result, (await job.run(using(lambda way=way: asyncio.to_thread(way)))).text)

    @asynchronous
    async def test_tool_that_drops_its_approval_is_stopped_before_its_effect(self) -> None:
        async def forgets() -> None:
            approve("Pay?")
            paid.append(480)

        async def tests() -> None:
            if approve("Pay?"):
                paid.append(480)

        def plain() -> None:
            if not approve("Pay?"):
                return
            paid.append(480)

        async def catches() -> None:
            with contextlib.suppress(Exception):
                approve("Pay?")
                paid.append(480)

        paid: list[int] = []
        for tool in forgets, tests, plain, catches:
            with self.subTest(tool.__name__), self.assertLogs("unibus"), self.fails("approval-not-awaited", "was stopped"):
                await FakeJob("Go").run(using(tool))
        self.assertEqual(paid, [])

    @asynchronous
    async def test_approvals_may_be_kept_and_awaited_later(self) -> None:
        async def refund() -> int:
            waits = [approve("Anna?")]
            waits.extend(map(approve, ["Bert?"]))
            return len(await asyncio.gather(*waits))

        for _ in range(2):
            self.job.answer("refund", "Approve")
        self.assertEqual((await self.job.run(using(refund))).text, "2")

    @asynchronous
    async def test_tool_that_does_not_await_its_approval_fails_the_job(self) -> None:
        async def forgets() -> None:
            _answer = approve("Pay?")

        async def detaches() -> None:
            tasks.append(asyncio.create_task(approve("Pay?")))

        tasks: list[asyncio.Task[object]] = []
        for tool in forgets, detaches:
            with self.subTest(tool.__name__), self.assertLogs("unibus"), self.fails("approval-not-awaited", tool.__name__):
                await FakeJob("Go", conversation=self.anna).run(using(tool))
        await asyncio.gather(*tasks, return_exceptions=True)  # or a later test gets the log of its error
        self.assertEqual(await self.states(), ["done"] * 2)

    @asynchronous
    async def test_approval_may_be_a_task_or_follow_a_race(self) -> None:
        async def task() -> str:
            return (await asyncio.create_task(approve("Pay?"))).text

        async def after_race() -> str:
            rivals = [asyncio.create_task(current_turn().job.sleep(f"nap {each}", each)) for each in (1, 1e6)]
            await asyncio.wait(rivals, return_when=asyncio.FIRST_COMPLETED)
            return await task()

        for tool in task, after_race:
            (job := FakeJob("Go")).answer(tool.__name__, "Approve")
            self.assertEqual((await job.run(using(tool))).text, "Approve")

    @asynchronous
    async def test_approval_beside_another_wait_is_refused(self) -> None:
        async def patience(is_late: bool) -> None:
            if is_late:
                await job.step("read", int)
            await job.sleep("patience", 60)

        async def refund(is_late: bool) -> None:
            if not runs:
                runs.append("asked")
                rivals = [asyncio.create_task(approve("Pay?")), asyncio.create_task(patience(is_late))]
                tasks.extend(rivals)
                for done in (await asyncio.wait(rivals, return_when=asyncio.FIRST_COMPLETED))[0]:
                    done.result()
            runs.append("paid")

        tasks: list[asyncio.Task[object]] = []
        for is_late in False, True:
            runs, job = [], FakeJob("Go")
            with self.subTest(is_late), self.fails("agent-unsupported", "beside another wait"):
                await job.run(using(lambda is_late=is_late: refund(is_late)))
            self.assertEqual(runs, ["asked"])
        await asyncio.gather(*tasks, return_exceptions=True)

    @asynchronous
    async def test_replay_waits_for_all_approvals_side_by_side(self) -> None:
        async def refund() -> None:
            if not job.asked:
                await asyncio.gather(approve("Anna?", timeout=60), approve("Bert?", timeout=600))
            paid.append(480)

        for answers in ["Approve"], ["Approve", "Decline"], ["Approve", "Approve"]:
            paid, job = [], FakeJob("Go")
            for answer in answers:
                job.answer("refund", answer)
            await job.run(using(refund))
            self.assertEqual((len(job.asked), len(paid)), (2, answers == ["Approve", "Approve"]))

    @asynchronous
    async def test_race_of_approvals_needs_all_of_them(self) -> None:
        async def refund() -> None:
            rivals = [asyncio.create_task(approve("Anna?", timeout=60)), asyncio.create_task(approve("Bert?", timeout=600))]
            tasks.extend(rivals)
            await next(asyncio.as_completed(rivals))
            paid.append(480)

        tasks: list[asyncio.Task[object]] = []
        for answers in ["Approve"], ["Approve", "Decline"], ["Approve", "Approve"]:
            paid, job = [], FakeJob("Go")
            for answer in answers:
                job.answer("refund", answer)
            await job.run(using(refund))
            self.assertEqual(len(paid), answers == ["Approve", "Approve"])
        await asyncio.gather(*tasks, return_exceptions=True)

    @asynchronous
    async def test_thread_without_the_context_of_its_tool_cannot_drop_an_approval(self) -> None:
        def refund() -> None:
            approve("Pay?")
            self.fail("it has paid")

        with self.assertLogs("unibus") as logs:
            result = await self.job.run(using(lambda: asyncio.get_running_loop().run_in_executor(None, refund)))
        self.assertEqual(result.text, "Error: RuntimeError")
        self.assertIn("asyncio.to_thread", "".join(logs.output))

    def test_approve_is_still_patched_as_a_coroutine_function(self) -> None:
        with mock.patch(f"{__name__}.approve") as patched:
            self.assertIsInstance(patched, mock.AsyncMock)


class MemoryTest(FakeTest):
    @asynchronous
    async def test_refused_input_is_not_told_again_but_its_effects_are(self) -> None:
        async def guarded(turn: Turn) -> None:
            if "paid" in turn.prompt:
                await turn.tool("pay", "{}", int)
            raise ValueError("a card")

        for text in "4111 paid", "4111":
            with self.assertRaises(ValueError):
                await FakeJob(text, conversation=self.anna).run(agent(guarded))
        told = await self.tell("Well?")
        self.assertEqual(told, "(This message is left out.)\n[Your reply to this was interrupted. pay({}) was completed.]\n\nWell?")

    @asynchronous
    async def test_only_the_default_recall_keeps_the_beginning_of_a_full_history(self) -> None:
        async def reply(turn: Turn) -> list[str]:
            beginnings.update(message[:2] for message in turn.history[:1])
            await turn.model(lambda say: say("Yes."))
            return [turn.prompt.ljust(10_000)]

        for options, expected in ({}, 4), ({"recall": 200_000}, 21):
            beginnings, conversation = set(), FakeConversation()
            for number in range(40):
                await FakeJob(str(number), conversation=conversation).run(agent(reply, **options))
            self.assertEqual(len(beginnings), expected)

    @asynchronous
    async def test_file_is_no_text_and_bytes_inside_a_result_are_base64(self) -> None:
        self.assertEqual((await FakeJob(unibus.Content(b"\x89PNG", "image/png")).run(agent(echo))).text, "[A file of the type image/png.]")
        self.assertEqual((await FakeJob("Go").run(using(lambda: {"data": [b"\xff"]}))).text, "{'data': ['/w==']}")

    @asynchronous
    async def test_history_has_the_latest_whole_turns_and_notes_on_a_larger_one(self) -> None:
        for text in "one", "two", "six":
            await self.tell(text)
        self.assertEqual(await self.tell("a much longer one", recall=14), "two | six | a much longer one")
        self.assertIn("two | six | a much longer one\n[You have replied to this. You said: ", await self.tell("ten", recall=14))

    @asynchronous
    async def test_tool_that_returns_during_a_cancel_is_remembered(self) -> None:
        with self.fails("cancelled"):
            await self.job.run(using(self.job.cancel))
        self.assertEqual(await self.tell("Well?"), "Go\n[Your reply to this was interrupted. cancel({}) was completed.]\n\nWell?")
        with self.fails("turn-superseded"):
            await self.job.run(agent(echo))

    @asynchronous
    async def test_swallowed_wait_does_not_finish_the_turn(self) -> None:
        async def reply(turn: Turn) -> list[str]:
            with contextlib.suppress(unibus.JobSleep):
                paid = await turn.tool("pay", "{}", pay)
                await turn.model(lambda say: say(paid))
                return [paid]
            return ["Swallowed."]

        self.job.answer("pay", "Approve")
        with self.assertNoLogs():
            await self.job.run(agent(reply))
        self.assertEqual(await self.tell("Well?"), "Paid. | Well?")

    @asynchronous
    async def test_finished_turn_only_repeats_its_text(self) -> None:
        await self.job.run(agent(echo))
        self.assertEqual((await self.job.run(using(pay))).text, "Go")

    @asynchronous
    async def test_mistakes_are_named(self) -> None:
        with self.fails("invalid-value", "list of JSON values, not a str"):
            await self.job.run(agent(mock.AsyncMock(return_value="Hello")))
        for silent in asking, agent:
            with self.fails("empty-answer", "say()"):
                await FakeJob("Go").run(silent(mock.AsyncMock(return_value=None)))
        self.assertRaisesRegex(RuntimeError, "only inside a tool", idempotency_key)
        self.assertRaisesRegex(ValueError, "recall", functools.partial(agent, echo, recall=1 << 30))

    @asynchronous
    async def test_example_passes_its_test(self) -> None:
        async with program("-m", "unittest", "discover", "--buffer", "--start-directory", ROOT / "examples/agents") as tests:
            self.assertEqual(await tests.wait(), 0)


class QueueTest(BusTest):
    def test_question_of_0_7_0_binds_a_replay_that_would_not_ask(self) -> None:
        async def refund() -> str:
            """Asks as 0.7.0 did, without storing the terms. Its replay does not ask."""
            job = current_turn().job
            if job.id not in asked:
                asked.add(job.id)
                timeout = 1 if job.text == "Wait" else None
                await job.ask("refund 44136fa355b3 1", "Zurück? " * 30, choices=["Approve", "Decline"], timeout=timeout)
            return "Paid."

        async def until_asked(job: unibus.Job) -> None:
            while not ((await job.info()).phase == "delayed" and await job.question()):  # noqa: ASYNC110
                await asyncio.sleep(0.05)

        async def talk() -> None:
            async with bobs.work("support", using(refund), park_at_once=True):
                jobs = [await room.submit("support", text) for text in ("Approve", "Decline", "Wait")]
                for job, answer in zip(jobs, ("Approve", "Decline"), strict=False):
                    await asyncio.wait_for(until_asked(job), 30)
                    await job.answer(answer)
                results = [(await job.result()).text for job in jobs]
                self.assertEqual(results, ["Paid.", "Error: Declined.", "Error: Nobody has approved it in time."])

        asked: set[str] = set()
        room, bobs = run(self.shared_room(queue=True))
        self.addCleanup(lambda: run(room.delete()))
        run(talk())

    def test_conversations_are_listed_read_and_deleted(self) -> None:
        async def talk() -> None:
            async with bobs.work("support", agent(echo)):
                for group, text, known in ("anna", "a", "a"), ("annabel", "b", "b"), ("anna", "c", "a | c"), (None, "d", "d"):
                    self.assertEqual((await (await room.submit("support", text, group=group)).result()).text, known)
                self.assertEqual([service.description for each in await room.present() for service in each.services], ["agent"])

        room, bobs = run(self.shared_room(queue=True))
        self.addCleanup(lambda: run(room.delete()))
        run(talk())
        self.assertEqual([job.group for job in run(room.jobs("done", group="anna"))], ["anna"] * 2)
        self.assertEqual([(each.group, each.turns) for each in run(room.conversations())], [("anna", 2), ("annabel", 1)])
        with unibus.sync.connect() as bus:
            anna = bus.room(room.id).conversation("anna")
            self.assertEqual([(turn.state, turn.messages) for turn in anna.turns()], [("finished", ["a"]), ("finished", ["c"])])
            self.assertEqual([anna.delete(), anna.delete(), anna.turns()], [True, False, []])
            self.assertEqual([each.group for each in bus.room(room.id).conversations()], ["annabel"])

"""What an agent meets in production. These trials share one worker, and run side by side."""

import asyncio
from collections.abc import Awaitable, Callable

import unibus
from actors import Customer, expect, expect_in
from scripted_model import Call, Reply

Trial = Callable[[Customer], Awaitable[None]]

DONE = Reply("Done.")
ALL: list[Trial] = []


def trial(function: Trial) -> Trial:
    ALL.append(function)
    return function


def calling(*calls: Call) -> Reply:
    return Reply(calls=calls)


@trial
async def large_result_and_two_approvals_are_remembered(anna: Customer) -> None:
    order = 'A "lämp" 💡\n' * 6000
    anna.set_order(order)
    await anna.talk(calling(anna.lookup()), calling(anna.refund(1), anna.refund(2)), DONE)
    await anna.talk(DONE)
    expect(anna.effects(), ["lookup", "refund 1", "refund 2"])
    expect(anna.seen("tool"), [order, "Refunded.", "Refunded."])


@trial
async def declined_refund_is_not_paid(anna: Customer) -> None:
    await anna.talk(calling(anna.refund()), DONE, answer="Decline")
    expect(anna.effects(), [])
    expect_in("Declined", anna.seen("tool")[0])


@trial
async def busy_model_costs_no_attempt(anna: Customer) -> None:
    await anna.talk(calling(anna.refund()), Reply("Done.", busy_seconds=anna.worker.busy_seconds))
    expect(anna.effects(), ["refund 48"])


@trial
async def equal_calls_get_their_own_approvals_and_keys(anna: Customer) -> None:
    refund = calling(anna.refund(1, id="call_0"))
    await anna.talk(calling(anna.lookup(id="call_0")), refund, refund, DONE)
    expect(anna.effects(), ["lookup", "refund 1", "refund 1"])
    expect((len(anna.questions), len(anna.payment_keys())), (2, 2))


@trial
async def two_calls_with_one_id_both_run(anna: Customer) -> None:
    await anna.talk(calling(anna.refund(1, id="call_0"), anna.refund(2, id="call_0")), DONE)
    expect(anna.effects(), ["refund 1", "refund 2"])


@trial
async def amount_may_have_cents(anna: Customer) -> None:
    await anna.talk(calling(anna.refund(48.5)), DONE)
    expect(anna.effects(), ["refund 48.5"])
    expect_in("48.5", anna.questions[0])


@trial
async def error_of_a_tool_goes_to_the_model_unless_it_ends_the_framework(anna: Customer) -> None:
    anna.plan_fault("reset")
    if anna.worker.command[-1] == "with_langchain.py":
        try:
            ending = await anna.result(await anna.send(calling(anna.lookup()), DONE))
        except unibus.CallError as error:
            ending = f"{error.code}: {error.message}"
        expect_in("tool-failed: the tool 'lookup' has raised ConnectionResetError: see", ending)
        expect((anna.effects(), len(anna.script.requests)), ([], 1))
        return
    await anna.talk(calling(anna.lookup()), calling(anna.lookup()), calling(anna.refund()), DONE)
    expect(anna.effects(), ["lookup", "refund 48"])
    is_ai_sdk = anna.worker.command[-1] == "with-ai-sdk.ts"  # which alone gives the model the text too
    expect(anna.seen("tool")[0], '{"error":"Error: reset by peer"}' if is_ai_sdk else "Error: ConnectionResetError")


@trial
async def busy_tool_is_tried_again(anna: Customer) -> None:
    anna.plan_fault("busy")
    await anna.talk(calling(anna.lookup()), calling(anna.refund()), DONE)
    expect(anna.effects(), ["lookup", "refund 48"])
    expect(anna.seen("tool"), ["A lamp", "Refunded."])


@trial
async def busy_tool_keeps_its_approval(anna: Customer) -> None:
    anna.plan_fault("busy")
    await anna.talk(calling(anna.refund()), DONE)
    expect((anna.effects(), len(anna.questions)), (["refund 48"], 1))


@trial
async def broken_stream_is_no_answer(anna: Customer) -> None:
    reply = Reply("We refund 48 EUR if you return it.", breaks_once=True)
    await anna.talk(reply)
    expect([turn.text for turn in await anna.conversation.turns()], [reply.text])


@trial
async def answer_at_the_token_limit_is_not_asked_for_again(anna: Customer) -> None:
    await anna.talk(Reply("A long answer", finish_reason="length"))
    expect(len(anna.script.requests), 1)


@trial
async def stopped_turn_is_remembered_with_its_payment(anna: Customer) -> None:
    last = Reply("I have paid.", second_half=asyncio.Event())
    job = await anna.send(calling(anna.refund()), last)
    await anna.approve(job)
    await anna.until(lambda: last.streams)
    await job.cancel()
    await anna.talk(DONE)
    expect_in(f"[Your reply to this was interrupted. refund({anna.refund().arguments}) was completed.]", anna.seen("user")[0])


@trial
async def message_after_an_open_question_learns_of_both_tools(anna: Customer) -> None:
    async def has_looked_up() -> bool:
        return any(call.state == "done" for turn in await anna.conversation.turns() for call in turn.calls)

    first = await anna.send(calling(anna.lookup(), anna.refund()), DONE)
    await anna.until(first.question)
    await anna.until(has_looked_up)
    second = await anna.send(DONE)
    await first.cancel()
    await anna.result(second)
    expect(anna.effects(), ["lookup"])
    expect_in(f"lookup({anna.lookup().arguments}) was completed", anna.seen("user")[0])
    expect_in(f"refund({anna.refund().arguments}) was waiting for an approval", anna.seen("user")[0])


@trial
async def stop_inside_a_payment_leaves_its_outcome_open(anna: Customer) -> None:
    anna.plan_fault("slow")
    job = await anna.send(calling(anna.refund()), DONE)
    await anna.approve(job)
    await anna.until(anna.effects)
    await job.cancel()
    await anna.talk(DONE)
    expect_in("was approved and begun, and its outcome is unknown", anna.seen("user")[0])


@trial
async def long_conversation_still_gets_answers(anna: Customer) -> None:
    anna.set_order("x" * 90_000)
    for _ in range(5):
        await anna.talk(calling(anna.lookup()), Reply("Done.", window_bytes=320_000))
    expect(len(anna.seen("tool")), 3)


@trial
async def model_with_a_small_window_gets_less_history(anna: Customer) -> None:
    anna.set_order("x" * 20_000)
    for _ in range(4):
        await anna.talk(calling(anna.lookup()), Reply("Done.", window_bytes=75_000), attempts=2)
    expect((len(anna.seen("tool")), len(anna.effects())), (2, 4))


@trial
async def date_in_a_result_does_not_fail_the_job(anna: Customer) -> None:
    anna.plan_fault("row")  # only shop.ts has this fault
    await anna.talk(calling(anna.refund()), DONE)
    expect(anna.effects(), ["refund 48"])


@trial
async def wrong_calls_run_nothing_and_spoil_no_later_turn(anna: Customer) -> None:
    wrong = calling(Call("refund", "all of it"), Call("refund", anna.lookup().arguments), Call("steal", "{}"))
    cut = Reply(calls=[Call("refund", anna.refund(48).arguments.removesuffix("8}"))], finish_reason="length")
    await anna.result(await anna.send(wrong, cut, DONE))
    await anna.talk(DONE)
    expect((anna.effects(), anna.questions), ([], []))

"""What a type checker must see of tasks. Under ``--strict``, each ``type: ignore`` is an error unless its line has that mistake."""

from typing_extensions import assert_type

import unibus

app = unibus.App("shop.jobs")


@app.task(retry_for="24h", tenant="customer")
def email(customer: int, to: str) -> str:
    return to


@app.task
async def count(text: str) -> int:
    return len(text)


@app.task(bind=True)
def plain(job: unibus.sync.IncomingJob, id: int) -> float:
    assert_type(email.spawn(job, id, to="a").result(), str)
    assert_type(count.spawn_all(job, [count.request("a")]).results(), list[int])
    email.spawn(job, customer="7", to="a")  # type: ignore[call-overload]
    return 1.0


@app.task(bind=True)
async def order(job: unibus.IncomingJob, id: int) -> bool:
    assert_type(await (await plain.spawn(job, id=id)).result(), float)
    children = await email.spawn_all(job, [{"customer": 7, "to": "a"}])
    assert_type(await children.results(return_exceptions=True), list[str | unibus.CallError])
    await job.join(children)
    await count.spawn(job)  # type: ignore[call-overload]
    return True


async def submissions(job: unibus.IncomingJob) -> None:
    assert_type(email(7, "a"), str)
    assert_type(await count("a"), int)
    assert_type(await order(job, id=1), bool)
    assert_type(email.submit(customer=7, to="a").result(), str)
    assert_type(order.options(delay="10m").submit(1).result(timeout=3), bool)
    assert_type(await (await count.asubmit("a")).result(), int)
    assert_type(email.submit_all([email.request(7, "a")])[0].result(), str)
    assert_type(plain.job("id").result(), float)

    email("7", "a")  # type: ignore[arg-type]
    email.submit(customer="7", to="a")  # type: ignore[arg-type]
    email.submit(customer=7)  # type: ignore[call-arg]
    await count.asubmit(txt="a")  # type: ignore[call-arg]
    order.options(key="k").submit(id="1")  # type: ignore[arg-type]
    order.options(countdown=3)  # type: ignore[call-arg]
    email.request(7, 8)  # type: ignore[arg-type]
    email.submit_on_commit(7, 8)  # type: ignore[arg-type]
    email.on_commit(object()).submit(7, 8)  # type: ignore[arg-type]
    email.delay(7, "a")  # type: ignore[attr-defined]
    app.task(max_retries=3)  # type: ignore[call-overload]

"""What a task takes and refuses, without a node."""

# mypy: allow-untyped-decorators

import enum
import json
import uuid
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from typing import Any

import unibus
from tests.harness import Test
from unibus._durations import rate, seconds
from unibus.testing import FakeJob, FakeQueue

NOW = datetime(2026, 1, 2, 3, 4, 5, 6, timezone.utc)


class Size(enum.Enum):
    LARGE = "large"


@dataclass
class Line:
    price: Decimal
    size: Size
    note: Any = None


def email(customer: int, to: str, copies: int = 1) -> str:
    return f"{copies} to {to}"


class DefinitionTest(Test):
    def setUp(self) -> None:
        self.app: Any = unibus.App("shop.jobs")
        self.queue = FakeQueue(self.app)

    def test_task_is_its_function_and_a_service_of_that_name(self) -> None:
        task = self.app.task(tenant="customer", tags=["to", "copies"], key=lambda to, customer: f"{customer}-{to}", priority=3)(email)
        self.assertEqual((task(7, "a"), task.name, task.__name__, self.app.tasks["email"]), ("1 to a", "email", "email", task))
        request = task.options(delay="1h30m", tags={"shop": 1}, priority=None).request(7, to="a")
        self.assertEqual((request.service, request.content.json()), ("email", {"customer": 7, "to": "a"}))
        self.assertEqual((request.tenant, request.key, request.delay, request.priority), ("7", "7-a", 5400, None))
        self.assertEqual(request.tags, {"to": "a", "copies": "1", "shop": 1})
        with self.assertRaisesRegex(ValueError, "already has a task 'email', in tests.test_task_definitions"):
            self.app.task(email)

    def test_annotated_values_arrive_as_they_were(self) -> None:
        @self.app.task
        def copy(lines: list[Line], pair: tuple[int, datetime], ids: dict[int, int], id: uuid.UUID) -> tuple[Line, datetime]:
            self.assertEqual((lines, pair, ids, id), sent)
            return lines[0], pair[1]

        sent = [Line(Decimal("1.10"), Size.LARGE)], (1, NOW), {2: 1}, uuid.uuid4()
        self.assertEqual(copy.submit(*sent).result(), (sent[0][0], NOW))
        self.assertEqual(self.queue.submitted[0].args["lines"], [{"price": "1.10", "size": "large", "note": None}])

    def test_values_that_would_change_are_refused_at_the_submission(self) -> None:
        @self.app.task
        def loose(value):  # type: ignore[no-untyped-def]
            return value

        @self.app.task
        def strict(line: Line | None = None, count: int = 0) -> None: ...

        self.assertEqual(loose.submit((1, [2.5, None])).result(), [1, [2.5, None]])
        for value, problem in [
            (NOW, "from datetime to str: annotate it"),
            ({"a": [Decimal(1)]}, "from Decimal to str"),
            (Line(Decimal(1), Size.LARGE), "from Line to dict"),
            ({1: "a"}, "from keys of int to keys of str"),
            ({1}, "JSON has no set"),
            (float("nan"), "cannot be sent"),
        ]:
            with self.subTest(problem), self.assertRaisesRegex(TypeError, f"the argument 'value' of loose.*{problem}"):
                loose.submit(value)
        with self.assertRaisesRegex(TypeError, "'line'.*from datetime to str"):
            strict.submit(Line(Decimal(1), Size.LARGE, NOW))
        with self.assertRaisesRegex(TypeError, r"^the argument 'count' of strict\(\) is invalid: expected int, not str$"):
            strict.submit(count="7")
        self.assertEqual(len(self.queue.submitted), 1)

    def test_jobs_of_other_code_run_or_name_the_argument_without_its_value(self) -> None:
        self.app.task(email)
        for content in {"customer": 7, "to": "a"}, {"customer": 7}, {"customer": "secret", "to": "a"}, ["secret"]:
            self.app.queue().submit("email", json.dumps(content))
        self.app.queue().submit("email", json={"customer": 7, "to": "a", "language": "secret"})
        self.queue.drain(check=False)
        old, lacking, mistyped, listed, newer = self.queue.submitted
        self.assertEqual(old.result, "1 to a")
        self.assertRegex(str(lacking.error), r"test_task_definitions.email\(\) needs the argument 'to'.*default.*invalid-input")
        self.assertRegex(str(mistyped.error), "'customer'.*expected int, not str")
        self.assertRegex(str(listed.error), "takes a JSON object")
        self.assertRegex(str(newer.error), "has no argument 'language'.*unknown-argument")
        self.assertEqual([job.attempts for job in self.queue.submitted], [1, 1, 1, 1, 5])
        self.assertNotIn("secret", "".join(str(job.error) for job in self.queue.submitted))

    def test_mistakes_and_habits_of_celery_get_advice(self) -> None:
        def method(self: object) -> None: ...

        def any_number(*rows: int) -> None: ...

        app, task = self.app, self.app.task(email)
        fake: Any = FakeJob(json={"a": 1})
        self.assertEqual(fake.json(), {"a": 1})
        for mistake, advice in [
            (lambda: task.delay(7, "a"), r"write email.submit\(...\)"),
            (lambda: task.apply_async((7, "a")), r"email.options\(delay="),
            (lambda: task.options(countdown=3), r"options\(delay="),
            (lambda: task.submit(7, "a").get(), r"job.result\("),
            (lambda: task.submit(7, "a", delay=3), r"go into email.options"),
            (lambda: task.submit(7), "needs the argument 'to'"),
            (lambda: task.submit(7, "a", 1, 2), "3 arguments by position"),
            (lambda: task.submit(7, "a", to="b"), "twice"),
            (lambda: task.submit_all([(7, "a")]), "a dict of its arguments"),
            (lambda: task.options(key="k").submit_all([{"customer": 7, "to": "a"}] * 2), "only the first would run"),
            (lambda: task.spawn(7, "a"), "needs the running job first"),
            (lambda: task.on_commit(object()).submit(7, "a"), "takes a session"),
            (lambda: fake.retry(countdown=3), "RetryAfterError"),
            (lambda: app.send_task("email"), r"json=\{...\}"),
            (lambda: app.autodiscover_tasks(), "include="),
            (lambda: app.task(max_retries=3), "write attempts="),
            (lambda: app.task(atempts=3), "did you mean attempts="),
            (lambda: app.task(attempts=0), "from 1 on"),
            (lambda: app.task(retry_for="1 month"), '"7d"'),
            (lambda: app.task("email"), "name="),
            (lambda: app.task(method), "bind=True"),
            (lambda: app.task(any_number), "only by position"),
            (lambda: app.task(name="x", tenant="user")(email), "'user', which is none of its arguments"),
            (lambda: app.task(name="x", key=lambda args: args["to"])(email), "'args', which is none"),
            (lambda: app.task(name="x", cron="@daily")(email), "give 'customer' a default"),
            (lambda: app.run(only=["mail"]), "no task 'mail': it has email"),
        ]:
            with self.subTest(advice), self.assertRaisesRegex((TypeError, ValueError, AttributeError), advice):
                mistake()  # type: ignore[no-untyped-call]

    def test_durations_are_spelled_as_in_the_commands(self) -> None:
        for given, expected in (2, 2), (timedelta(days=1), 86400), ("500ms", 0.5), ("1h 30m", 5400), ("1.5H", 5400), ("5 min", 300):
            self.assertEqual(seconds("it", given), expected)
        self.assertEqual([seconds("it", iso) for iso in ("PT5M", "P1DT1H30M", "pt0.5s", "P2W")], [300, 91_800, 0.5, 1_209_600])
        self.assertEqual(rate("it", "10/PT5M"), (10, 300))
        for wrong in "", "5", "P", "P1DT", "P5M", "P1H", "PT1D", "1M", "30m1h", "-1s", "1y", "s", True, -1:
            with self.subTest(wrong), self.assertRaises(ValueError):
                seconds("it", wrong)
        self.assertEqual([rate("it", each) for each in ("10/m", "500/15m", (3, "1s"))], [(10, 60), (500, 900), (3, 1)])

"""Tests that need pydantic 2, which the system's Python may lack: python3 -m unittest tests.pydantic_values"""

from datetime import date

import pydantic

import unibus
from tests.harness import Test
from unibus.testing import FakeJob


class Order(pydantic.BaseModel, strict=True):
    due: date
    item_count: int = pydantic.Field(alias="itemCount", gt=0)


class PydanticTest(Test):
    def test_model_comes_back_the_same(self) -> None:
        order = Order(due=date(2030, 1, 2), itemCount=2)
        fake = FakeJob(unibus.json_content(order))
        result = fake.run_sync(lambda job, got: job.step("a", lambda: [got], type=list[Order])[0], input=Order)
        self.assertEqual((result.json(Order), fake.steps), (order, {"a": [{"due": "2030-01-02", "itemCount": 2}]}))

    def test_union_gives_the_member_that_has_the_keys(self) -> None:
        class Day(pydantic.BaseModel):
            due: date

        order = Order(due=date(2030, 1, 2), itemCount=2)
        self.assertEqual(unibus.json_content(order).json(Day | Order), order)

    def test_invalid_input_names_its_field(self) -> None:
        with self.fails("invalid-input", "0.itemCount: "):
            FakeJob('[{"due": "2030-01-02", "itemCount": 0}]').run_sync(lambda job, orders: None, input=list[Order])

    def test_step_that_would_lose_a_field_is_refused(self) -> None:
        class Login(pydantic.BaseModel):
            token: pydantic.SecretStr

        with self.fails("invalid-value", "token"):
            FakeJob("").run_sync(lambda job: job.step("a", lambda: Login(token="x"), type=Login))

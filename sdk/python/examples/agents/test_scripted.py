"""Tests the agent without a node: python3 -m unittest test_scripted"""

import unittest

from scripted import reply

from unibus.agents import agent
from unibus.testing import FakeConversation, FakeJob

support = agent(reply)


class SupportTest(unittest.IsolatedAsyncioTestCase):
    async def test_refund_needs_an_approval(self) -> None:
        job = FakeJob("Refund order 17")
        job.answer("refund", "Approve")

        result = await job.run(support)

        self.assertEqual(job.asked[0].text, "Refund **48.00 EUR** for order 17?")
        self.assertEqual(result.text, "The shop says: Refunded.")

    async def test_agent_remembers_the_conversation(self) -> None:
        anna = FakeConversation("anna")
        await FakeJob("Hello", conversation=anna).run(support)

        result = await FakeJob("Hello again", conversation=anna).run(support)

        self.assertIn("your message 2", result.text)

import asyncio
import random
from datetime import datetime, timedelta, timezone

import unibus
from tests.harness import TIMEOUT, BusTest, asynchronous, eventually


class MessagesTest(BusTest):
    @asynchronous
    async def test_message_has_its_sender_and_time(self) -> None:
        room, bobs = await self.shared_room()
        async with bobs.subscribe() as messages:
            receipt = await room.publish("Grüße\n\u2028🚌")
            message = await anext(messages)
        self.assertEqual(receipt, unibus.Receipt(stored=False, position=None))
        self.assertEqual((message.text, message.type), ("Grüße\n\u2028🚌", "text/plain"))
        self.assertEqual((message.sender, message.sender_name, message.mine), (self.alice.endpoint, "alice", False))
        self.assertLess(abs(datetime.now(timezone.utc) - message.sent_at), timedelta(seconds=TIMEOUT))

    @asynchronous
    async def test_bytes_stay_bytes(self) -> None:
        room, bobs = await self.shared_room()
        async with bobs.subscribe() as messages:
            for data, type in (b"", "image/png"), (b"\xff\xfe", "text/plain"), (random.Random(1).randbytes(700_001), "image/png"):
                await room.publish(data, type=type)
                message = await anext(messages)
                self.assertEqual((message.data, message.type), (data, type))

    @asynchronous
    async def test_nothing_vanishes_between_subscribing_and_iterating(self) -> None:
        room = await self.alice.create_room()
        messages = room.subscribe()
        await room.publish("early")
        self.assertEqual((await anext(messages)).text, "early")

    @asynchronous
    async def test_more_publishes_than_the_gateway_takes_at_once_keep_their_order(self) -> None:
        room, bobs = await self.shared_room()
        sent = [str(number) for number in range(4500)]
        async with bobs.subscribe() as messages:
            await asyncio.gather(*map(room.publish, sent))
            self.assertEqual([(await anext(messages)).text for _ in sent], sent)

    @asynchronous
    async def test_cancelled_wait_loses_nothing(self) -> None:
        room = await self.alice.create_room()
        async with room.subscribe() as messages:
            with self.assertRaises(asyncio.TimeoutError):
                await asyncio.wait_for(anext(messages), 0.01)
            await room.publish("late")
            self.assertEqual((await anext(messages)).text, "late")

    @asynchronous
    async def test_iterator_does_not_seem_complete_after_a_cancelled_read(self) -> None:
        room = await self.alice.create_room()
        messages = aiter(await room.subscribe())
        with self.assertRaises(asyncio.TimeoutError):
            await asyncio.wait_for(anext(messages), 0.01)
        with self.fails("cancelled", "async with"):
            await anext(messages, None)

    @asynchronous
    async def test_stream_that_was_left_does_not_seem_complete_to_a_later_loop(self) -> None:
        room = await self.alice.create_room()

        async def collect(stream: unibus.Stream[unibus.Message]) -> list[str]:
            return [message.text async for message in stream]

        timed_out, broken = await room.subscribe(), await room.subscribe()
        with self.assertRaises(asyncio.TimeoutError):
            await asyncio.wait_for(collect(timed_out), 0.01)
        async with room.subscribe() as in_block:
            await room.publish("first")
        async for _ in broken:
            break
        for stream in (timed_out, broken, in_block):
            with self.fails("cancelled", "async with"):
                await collect(stream)

    @asynchronous
    async def test_bad_input_is_refused_and_the_bus_goes_on(self) -> None:
        room = await self.alice.create_room()
        with self.fails("room-not-found"):
            await self.alice.room("no.such.room")
        with self.fails("room-without-history"):
            await room.subscribe(start="beginning")
        with self.fails("line-too-long"):
            await room.publish("x" * (25 << 20))
        with self.assertRaisesRegex(TypeError, "cannot send a dict"):
            await room.publish({})  # type: ignore[arg-type]
        await room.publish("still here")


class HistoryTest(BusTest):
    async def room_with(self, *texts: str) -> unibus.Room:
        room = await self.alice.create_room(history=True)
        await asyncio.gather(*map(room.publish, texts))
        return room

    async def first_unconfirmed(self, room: unibus.Room) -> str:
        async for message in room.subscribe(saved="reader"):
            return message.text
        raise AssertionError("the subscription has ended")

    @asynchronous
    async def test_history_is_read_whole_after_a_cursor_and_by_pages(self) -> None:
        room = await self.room_with("a", "b", "c")
        a, b, c = [message async for message in room.history()]
        self.assertEqual([a.text, b.text, c.text], ["a", "b", "c"])
        self.assertEqual([message.text async for message in room.history(after=a.cursor, limit=1)], ["b"])
        page = await room.page(before=c.cursor, limit=1)
        self.assertEqual(([message.text for message in page.messages], page.more), (["b"], True))

    @asynchronous
    async def test_clean_exit_confirms_the_last_message_and_no_other(self) -> None:
        room = await self.room_with("a", "b", "c")
        async with room.subscribe(saved="reader") as messages:
            async for _ in messages:
                break
        self.assertEqual(await self.first_unconfirmed(room), "b")

    @asynchronous
    async def test_loss_is_raised_once_and_only_a_read_passes_it(self) -> None:
        room = await self.alice.create_room(history=unibus.Retention(max_age=3600, max_bytes=2 << 20))
        await (await room.subscribe(saved="reader")).aclose()
        for _ in range(8):
            await room.publish("x" * 400_000)
        async with room.subscribe(saved="reader") as unread:
            await eventually(lambda: bool(unread._exchange.items))
        async with room.subscribe(saved="reader") as messages:
            with self.fails("messages-lost", "expired unread"):
                await messages.next()
            self.assertTrue((await messages.next()).after_loss)
        self.assertEqual((await self.first_unconfirmed(room))[0], "x")

    @asynchronous
    async def test_complete_stream_stays_complete(self) -> None:
        async with (await self.room_with("a")).history() as messages:
            self.assertEqual([message.text async for message in messages], ["a"])
        self.assertEqual([message async for message in messages], [])

    @asynchronous
    async def test_message_whose_code_raised_comes_again(self) -> None:
        room = await self.room_with("1", "0", "2")
        with self.assertRaises(ZeroDivisionError):
            async with room.subscribe(saved="reader") as messages:
                async for message in messages:
                    divmod(1, int(message.text))
        self.assertEqual(await self.first_unconfirmed(room), "0")
        self.assertEqual(await self.first_unconfirmed(room), "0", "a loop without a block confirms nothing when it is left")


class MembersTest(BusTest):
    @asynchronous
    async def test_room_is_listed_with_its_retention_until_it_is_deleted(self) -> None:
        kept = unibus.Retention(max_age=3600, max_bytes=8 << 20)
        room = await self.alice.create_room("python.kept", history=kept)
        self.assertIn(
            unibus.RoomInfo(id=room.id, subject="python.kept", role="owner", encrypted=True, history=kept), await self.alice.rooms()
        )
        await room.rekey()
        await room.delete()
        self.assertNotIn(room.id, [each.id for each in await self.alice.rooms()])

    @asynchronous
    async def test_removal_ends_the_members_streams(self) -> None:
        room, bobs = await self.shared_room()
        self.assertEqual({(each.name, each.role) for each in await bobs.members()}, {("alice", "owner"), ("bob", "member")})
        self.assertEqual(await bobs.fingerprint(), await room.fingerprint())
        async with bobs.subscribe() as messages:
            await room.remove(self.bob.endpoint)
            with self.fails("removed"):
                await anext(messages)

    @asynchronous
    async def test_invitation_is_an_event_and_waits_for_a_decision(self) -> None:
        room = await self.bob.create_room()
        async with self.alice.events() as events:
            await room.invite(self.alice.endpoint)
            event = await anext(each async for each in events if each.kind == "invitation")
        self.assertEqual((event.room_id, event.details["author"]), (room.id, self.bob.endpoint))
        self.assertEqual([each.room_id for each in await self.alice.invitations()], [room.id])
        await self.alice.leave(room.id)
        self.assertEqual([each.endpoint for each in await room.members()], [self.bob.endpoint])

    @asynchronous
    async def test_invitations_of_a_trusted_endpoint_are_accepted(self) -> None:
        room = await self.alice.create_room()
        await self.bob.accept_invitations_from(self.alice.endpoint)
        async with self.bob.events() as events:
            await room.invite(self.bob.endpoint)
            event = await anext(each async for each in events if each.kind == "room-joined" and each.room_id == room.id)
        self.assertEqual(event.details["subject"], room.subject)

    @asynchronous
    async def test_invitation_string_hides_its_secret_and_can_be_revoked(self) -> None:
        made = await self.alice.create_invitation_string("carol", lifetime=600)
        assert made.string
        self.assertNotIn(made.string, repr(made))
        await self.alice.revoke_invitation_string(made.id)
        self.assertIn((made.id, "revoked", None), [(each.id, each.state, each.string) for each in await self.alice.invitation_strings()])


class RightsTest(BusTest):
    @asynchronous
    async def test_rights_are_set_listed_and_enforced(self) -> None:
        room = await self.alice.create_room(members_may="read")
        self.assertEqual((await room.invite(self.bob.endpoint, may="send")).may, "send")
        await room.allow(self.bob.endpoint, "call:b,call:a")
        await room.allow_by_default("send")

        bobs = await self.bob.room(room.id)
        self.assertEqual({member.may for member in await bobs.members()}, {"call,send,serve", "call:a,call:b"})
        with self.assertRaisesRegex(unibus.UnibusError, "the right send") as refusal:
            await bobs.publish("hello")
        self.assertEqual(refusal.exception.code, "right-missing")

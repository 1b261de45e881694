import asyncio

import pytest
from conftest import LONG, answer, position, refuse

import tidemark
from tidemark import pb

UNMUTE = pb.DialogUpdate(timeline="conv/1", muted=False)


def test_an_update_is_repeated_after_an_unknown_outcome(fake, client):
    fake.script(refuse("OUTCOME_UNKNOWN"), answer(pb.UpdateDialogsResponse(version=7)))
    assert client.update_dialogs("bob", [UNMUTE], partial_success=True).version == 7
    assert fake.requests == [pb.UpdateDialogsRequest(user="bob", updates=[UNMUTE], partial_success=True)] * 2


@pytest.mark.parametrize(
    ("method", "users"), [("sync_dialogs", "bob"), ("list_dialogs", "bob"), ("get_unread", ["bob"])]
)
def test_a_read_has_no_unknown_outcome(fake, client, method, users):
    fake.script(refuse("OUTCOME_UNKNOWN"), refuse("PERMISSION_DENIED"))
    with pytest.raises(tidemark.PermissionDeniedError):
        getattr(client, method)(users, prefix="conv/")
    assert fake.requests[1].prefix == "conv/"


def test_later_pages_keep_the_options(fake):
    first = pb.ListDialogsResponse(dialogs=[pb.Dialog(timeline="a")], next_page_token="next", position=position(5))
    fake.script(answer(first), answer(pb.ListDialogsResponse(dialogs=[pb.Dialog(timeline="b")])))

    async def listed():
        async with tidemark.AsyncClient(fake.endpoints, timeout=LONG, stall_timeout=LONG) as client:
            return [dialog.timeline async for dialog in client.dialogs("bob", with_hidden=True, with_previews=True)]

    assert asyncio.run(listed()) == ["a", "b"]
    later = fake.requests[1]
    assert (later.page_token, later.with_hidden, later.with_previews) == ("next", True, True)
    assert later.consistency.session.position == position(5)


def test_wrong_arguments_are_not_sent(fake, client):
    for call in [
        lambda: client.get_unread("bob"),
        lambda: client.update_blocks("bob", block="eve"),
        lambda: client.update_dialogs("bob", UNMUTE),
        lambda: client.dialogs("bob", hidden=True),
        lambda: client.list_dialogs("bob", with_hidden="false"),
        lambda: client.set_participants("conv/1", always_fan_out="false"),
    ]:
        with pytest.raises(tidemark.InvalidArgumentError):
            call()
    assert client.get_unread([]) == []
    assert fake.requests == []


def test_settings_of_large_conversations_are_sent(fake, client):
    fake.script(answer(pb.SetParticipantsResponse()))
    limits = pb.ReactionLimits(keys=["up"], per_user=1)
    settings = {"quiet_reactions": False, "reaction_limits": limits, "channel_above": 0, "fan_out": True}
    client.set_participants("conv/1", **settings)
    assert fake.requests == [pb.SetParticipantsRequest(timeline="conv/1", **settings)]

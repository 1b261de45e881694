from datetime import timedelta

import pytest
from conftest import answer, message, refuse

import tidemark
from tidemark import pb


@pytest.mark.parametrize(("reverse", "first", "last"), [(False, 3, 90), (True, 90, 3)])
def test_pages_follow_next_seq_id_past_an_empty_one(fake, client, reverse, first, last):
    fake.script(
        answer(pb.ReadResponse(messages=[message(first)], has_more=True, next_seq_id=40)),
        answer(pb.ReadResponse(has_more=True, next_seq_id=50)),
        answer(pb.ReadResponse(messages=[message(last)])),
    )
    assert [m.seq_id for m in client.messages("c", reverse=reverse, without_replies=True)] == [first, last]
    later = [(r.from_seq_id, r.direction == pb.DIRECTION_BACKWARD, r.without_replies) for r in fake.requests[1:]]
    assert later == [(40, reverse, True), (50, reverse, True)]


def test_a_count_has_no_unknown_outcome(fake, client):
    fake.script(refuse("OUTCOME_UNKNOWN"), refuse("PERMISSION_DENIED"))
    with pytest.raises(tidemark.PermissionDeniedError):
        client.count_tags("c", ["media"])


def test_a_reaction_is_repeated_with_its_id(fake, client):
    fake.script(refuse("OUTCOME_UNKNOWN"), answer(pb.AppendResponse(seq_id=2)))
    assert client.react("c", 1, "+1", sender="bob").seq_id == 2
    assert fake.requests[0].message_id
    assert fake.requests[0] == fake.requests[1]


def test_wrong_arguments_are_not_sent(fake, client):
    fake.script(refuse("PERMISSION_DENIED"))
    for call in [
        lambda: client.append("c", "x", tags="@bob"),
        lambda: client.append("c", "x", tags=["@bob\n@all"]),
        lambda: client.append("c", "x", tags=iter([17])),
        lambda: client.edit("c", 1, "x", tags=[""]),
        lambda: client.edit("c", 1, "x", tags="@bob"),
        lambda: client.react("c", 1, "x\n@all", sender="bob"),
        lambda: client.messages("c", tags="media"),
        lambda: client.messages("c", tags=[]),
        lambda: client.count_tags("c", "media"),
        lambda: client.set_lifetime("c", 0),
        lambda: client.set_lifetime("c", True),
        lambda: client.set_lifetime("c", timedelta(seconds=1.5)),
        lambda: client.set_participants("c", readers_react="false"),
    ]:
        with pytest.raises(tidemark.InvalidArgumentError):
            call()
    assert fake.requests == []

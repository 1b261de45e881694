from datetime import UTC, datetime, timedelta

import pytest

import tidemark
from tidemark._append import encode, to_request


def test_both_forms_of_an_append_keep_the_terms():
    plain = to_request(encode("c", "x"))
    assert (plain.HasField("timer_seconds"), plain.HasField("expires_at")) == (False, False)
    assert to_request(encode("c", "x", timer=0)).HasField("timer_seconds")
    assert to_request(encode("c", "x", timer=timedelta(minutes=1))).timer_seconds == 60
    at = datetime(2100, 1, 1, tzinfo=UTC)
    resent = to_request(encode("c", "x", expires_at=at, advance_own_line=True))
    assert (resent.expires_at.ToDatetime(UTC), resent.advance_own_line) == (at, True)


def test_what_would_become_another_expiry_is_not_sent(fake, client):
    for call in [
        lambda: client.append("c", "x", timer=timedelta(milliseconds=500)),
        lambda: client.append("c", "x", timer=-1),
        lambda: client.append("c", "x", timer=2**32),
        lambda: client.append("c", "x", timer=False),
        lambda: client.append("c", "x", expires_at=datetime(1970, 1, 1, tzinfo=UTC)),
        lambda: client.set_timer("c", 0),
    ]:
        with pytest.raises(tidemark.InvalidArgumentError):
            call()
    assert fake.requests == []

import asyncio
import re
import time
from pathlib import Path

import grpc
import pytest
from conftest import LONG, answer, hang, position, refuse

import tidemark
from tidemark import pb
from tidemark._failure import VERDICTS, Failure, Verdict
from tidemark._nodes import Nodes
from tidemark._session import Session


def test_every_documented_reason_has_its_verdict():
    page = (Path(__file__).parents[3] / "docs/errors.md").read_text()
    documented = {}
    for reason, done, retry in re.findall(r"^\| `(\w+)` \|.*\| (.*) \| (.*) \|$", page, re.MULTILINE):
        refused = Verdict.FINAL if retry.startswith("no") else Verdict.REFUSED
        documented[reason] = refused if done == "nothing" else Verdict.UNKNOWN
    assert documented == VERDICTS


def test_errors_are_typed_by_reason_and_not_retried(fake, client):
    fake.script(refuse("REVISION_CONFLICT", code=grpc.StatusCode.ABORTED, revision="2"))
    with pytest.raises(tidemark.RevisionConflictError) as caught:
        client.edit("conv/1", 1, "x", expected_revision=1)
    assert (caught.value.reason, caught.value.metadata) == ("REVISION_CONFLICT", {"revision": "2"})
    assert fake.methods == ["Revise"]


def test_a_retry_has_the_same_id_and_obeys_the_delay(fake, client):
    fake.script(
        refuse("OUTCOME_UNKNOWN"), refuse("OVERLOADED", retry_millis=300), answer(pb.ReviseResponse(revision=1))
    )
    began = time.monotonic()
    assert client.redact("conv/1", 1).revision == 1
    assert time.monotonic() - began >= 0.3
    assert fake.requests[0].message_id
    assert fake.requests == [fake.requests[0]] * 3


def test_a_refusal_does_not_hide_an_earlier_unknown_outcome(fake, client):
    fake.script(refuse("OUTCOME_UNKNOWN"), refuse("PERMISSION_DENIED"))
    with pytest.raises(tidemark.OutcomeUnknownError) as caught:
        client.redact("conv/1", 1)
    assert caught.value.message_id == fake.requests[0].message_id


@pytest.mark.parametrize(
    ("request_", "reply_type"),
    [
        (pb.DeleteTimelineRequest(), pb.DeleteTimelineResponse),
        (pb.AckRequest(rewind=True), pb.AckResponse),
        (pb.AppendBatchRequest(), pb.AppendBatchResponse),
        (pb.SetParticipantsRequest(expected_version=0), pb.SetParticipantsResponse),
    ],
)
def test_a_write_that_is_not_idempotent_is_repeated_only_after_a_refusal(fake, client, request_, reply_type):
    fake.script(refuse("NOT_LEADER"), refuse("OUTCOME_UNKNOWN"), answer(reply_type()))
    with pytest.raises(tidemark.OutcomeUnknownError):
        client.call(request_, reply_type)
    assert len(fake.requests) == 2


def test_a_read_leaves_a_silent_node_for_another(fake):
    peers = []

    def note(then):
        return lambda request, context: peers.append(context.peer()) or then(request, context)

    fake.script(note(hang), note(answer(pb.GetResponse(message=pb.Message(seq_id=1)))))
    with tidemark.Client(fake.endpoints, stall_timeout=1) as client:
        assert client.get("conv/1", 1, timeout=20).seq_id == 1
    assert peers[0] != peers[1]


def test_a_read_is_never_unknown(fake, client):
    fake.script(refuse("INTERNAL"))
    with pytest.raises(tidemark.DeadlineExceededError):
        client.get("conv/1", 1, timeout=0.3)


def test_a_session_read_fails_once_in_a_new_history(fake, client):
    fake.script(
        answer(pb.GetResponse(position=position(9))),
        answer(pb.GetResponse(position=position(3, cluster=2))),
        refuse("HISTORY_CHANGED"),
        answer(pb.GetResponse()),
    )
    client.get("conv/1", 1)
    client.get("conv/1", 1)
    with pytest.raises(tidemark.HistoryChangedError):
        client.get("conv/1", 1, consistency="session")
    client.get("conv/1", 1, consistency="session")
    assert [r.consistency.session.position for r in fake.requests[2:]] == [position(9), position(3, cluster=2)]


def test_a_refused_binding_leaves_the_session_alone(fake, client):
    fake.script(refuse("HISTORY_CHANGED"))
    client.observe(position(9))
    with pytest.raises(tidemark.HistoryChangedError):
        client.get("conv/1", 1, consistency="session", if_history_of=position(1, cluster=2))
    assert client.position == position(9)


def test_a_session_never_goes_back():
    session = Session()
    for seen in position(256, epoch=2), position(255, epoch=2), position(999, epoch=1), b"":
        session.observe(seen)
    assert session.consistency("session").session.position == position(256, epoch=2)
    session.observe(b"\x03 of a later version")
    assert session.consistency("session").HasField("linearizable")
    with pytest.raises(tidemark.InvalidArgumentError):
        session.adopt(b"garbage")


def test_the_token_source_is_asked_each_time_and_only_a_malformed_token_is_final():
    tokens = iter(["first", "second", "has space"])

    async def source():
        return next(tokens)

    async def main():
        nodes = Nodes("node:7400", tidemark.Tls(), source, LONG)
        assert [await nodes._sign_in(LONG) for _ in range(2)] == [
            (("authorization", "Bearer first"),),
            (("authorization", "Bearer second"),),
        ]
        for cause, verdict in ("without spaces", Verdict.FINAL), ("source failed", Verdict.REFUSED):
            with pytest.raises(Failure) as caught:
                await nodes._sign_in(LONG)
            assert caught.value.verdict is verdict
            assert cause in str(caught.value.error)

    asyncio.run(main())


@pytest.mark.parametrize(
    ("field", "options"),
    [
        ("endpoints", {"endpoints": []}),
        ("endpoints", {"endpoints": "http://node:7400"}),
        ("token", {"token": "secret"}),
        ("tls.ca", {"tls": tidemark.Tls(ca=b"no certificate")}),
        ("tls", {"tls": tidemark.Tls(cert=b"-----BEGIN")}),
        ("consistency", {"consistency": "strong"}),
        ("max_in_flight", {"max_in_flight": 0}),
    ],
)
def test_bad_options_are_named(field, options):
    with pytest.raises(tidemark.InvalidArgumentError) as caught:
        tidemark.Client(**{"endpoints": "node:7400", **options})
    assert caught.value.metadata["field"] == field

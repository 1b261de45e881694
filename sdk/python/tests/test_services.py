"""The services beside TimelineService, and calls with a user's token."""

import asyncio
import socket
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import grpc
import pytest
from conftest import LONG, Fake, answer, refuse
from google.protobuf.message import Message

import tidemark
from tidemark import pb
from tidemark._methods import _METHODS, Method


def test_each_unary_method_of_the_protocol_is_known() -> None:
    lines = [
        line.split()[1].partition("(")[0]
        for file in (Path(__file__).parents[3] / "rpc/tidemarkv1").glob("*.proto")
        for line in file.read_text().splitlines()
        if line.startswith("  rpc ") and "(stream " not in line
    ]
    assert sorted(lines) == sorted(method.name for method in _METHODS.values())


def test_both_clients_reach_each_method(fake: Fake) -> None:
    calls: list[tuple[Message, Method]] = [(getattr(pb, name.split(".")[-1])(), m) for name, m in _METHODS.items()]
    fake.script(*[answer(method.reply_type()) for _, method in calls * 2])
    options: dict[str, Any] = {"search_endpoints": fake.endpoints, "timeout": LONG, "stall_timeout": LONG}

    async def main() -> None:
        async with tidemark.AsyncClient(fake.endpoints, **options) as client:
            for request, method in calls:
                assert await client.call(request, method.reply_type) == method.reply_type()

    with tidemark.Client(fake.endpoints, **options) as client:
        for request, method in calls:
            assert client.call(request, method.reply_type) == method.reply_type()
    asyncio.run(main())
    assert fake.methods == [method.name for _, method in calls * 2]


@pytest.mark.parametrize(
    ("request_", "repeated"),
    [
        (pb.WhoAmIRequest(), True),
        (pb.StatusRequest(), True),
        (pb.GetPresenceRequest(), True),
        (pb.GetArchiveStatusRequest(), True),
        (pb.ChangeAccessRequest(grant=pb.Grant()), False),
        (pb.ChangeAccessRequest(assign_role={}), False),
        (pb.ChangeAccessRequest(revoke_principal="bob#phone"), True),
        (pb.ChangeAccessRequest(revoke=pb.Grant()), False),
        (pb.ChangeAccessRequest(rotate_key=pb.RotateKey()), False),
        (pb.TransferLeadershipRequest(), False),
        (pb.DrainRequest(), False),
        (pb.TakeSnapshotRequest(), False),
        (pb.SignalRequest(), False),
        (pb.ThawArchiveRequest(), False),
    ],
)
def test_only_a_harmless_call_is_repeated_after_a_lost_reply(
    fake: Fake, client: tidemark.Client, request_: Message, repeated: bool
) -> None:
    reply_type = _METHODS[request_.DESCRIPTOR.full_name].reply_type
    fake.script(refuse("NOT_LEADER"), refuse("INTERNAL"), answer(reply_type()))
    if repeated:
        client.call(request_, reply_type)
    else:
        with pytest.raises(tidemark.OutcomeUnknownError):
            client.call(request_, reply_type)
    assert len(fake.requests) == 2 + repeated


def test_a_search_goes_to_a_search_server_that_answers(fake: Fake) -> None:
    fake.script(answer(pb.SearchResponse(total=3)))
    with socket.socket() as dead:
        dead.bind(("127.0.0.1", 0))
        nowhere = f"127.0.0.1:{dead.getsockname()[1]}"
        with tidemark.Client(nowhere, search_endpoints=[nowhere, fake.endpoints[0]], timeout=LONG) as client:
            client._client._search.addresses.sort(key=lambda address: address != nowhere)
            assert client.search("tide", order="score").total == 3
    assert (fake.requests[0].query, fake.requests[0].order) == ("tide", pb.SEARCH_ORDER_SCORE)


def test_a_search_without_servers_names_the_option(client: tidemark.Client) -> None:
    with pytest.raises(tidemark.InvalidArgumentError, match="search_endpoints"):
        client.search("tide")


@pytest.fixture
def backend(secure_fake: Fake) -> Iterator[tidemark.Client]:
    tls = tidemark.Tls(ca=secure_fake.ca)
    with tidemark.Client(secure_fake.endpoints, tls=tls, token="own", timeout=LONG, stall_timeout=LONG) as client:
        yield client


def echo(peers: set[str]) -> Callable[[object, grpc.ServicerContext], pb.WhoAmIResponse]:
    def serve(_: object, context: grpc.ServicerContext) -> pb.WhoAmIResponse:
        peers.add(context.peer())
        tokens = [value for key, value in context.invocation_metadata() if key == "authorization"]
        return pb.WhoAmIResponse(principal=",".join(tokens))

    return serve


def test_a_token_signs_in_one_call_on_the_shared_connection(secure_fake: Fake, backend: tidemark.Client) -> None:
    peers: set[str] = set()
    secure_fake.script(echo(peers))
    tokens = [f"user{n}" if n % 2 else "own" for n in range(60)]
    with ThreadPoolExecutor(8) as pool:
        seen = pool.map(lambda token: backend.who_am_i() if token == "own" else backend.who_am_i(token=token), tokens)
        assert [who.principal for who in seen] == [f"Bearer {token}" for token in tokens]
    assert len(peers) == 1


def test_a_retry_keeps_the_token(secure_fake: Fake, backend: tidemark.Client) -> None:
    secure_fake.script(refuse("STOPPING"), echo(set()))
    assert backend.who_am_i(token="ann").principal == "Bearer ann"


@pytest.mark.parametrize("token", [None, "", "two words", "line\nbreak", "é", "x" * 100_000], ids=range(6))
def test_a_missing_or_malformed_token_never_becomes_that_of_the_client(
    secure_fake: Fake, backend: tidemark.Client, token: Any
) -> None:
    secure_fake.script(echo(set()))
    with pytest.raises(tidemark.UnauthenticatedError):
        backend.who_am_i(token=token)
    with pytest.raises(tidemark.UnauthenticatedError):
        next(backend.messages("conv/1", token=token))
    assert not secure_fake.requests


def test_a_token_that_has_ended_is_not_tried_again(secure_fake: Fake, backend: tidemark.Client) -> None:
    secure_fake.script(refuse("CREDENTIALS_ENDED"), echo(set()))
    with pytest.raises(tidemark.UnauthenticatedError):
        backend.who_am_i(token="ann")


def test_a_token_is_not_sent_in_the_clear_or_dropped(fake: Fake, client: tidemark.Client) -> None:
    with pytest.raises(tidemark.InvalidArgumentError, match="needs tls"):
        client.who_am_i(token="ann")
    with pytest.raises(TypeError, match="token"):
        client.append("conv/1", "x", token="ann")
    assert not fake.requests


@pytest.mark.parametrize(("user", "device"), [("", "phone"), ("ann#phone", "phone"), ("ann", ""), ("ann", None)])
def test_signing_out_needs_clear_names(fake: Fake, client: tidemark.Client, user: str, device: Any) -> None:
    fake.script(answer(pb.ChangeAccessResponse()))
    with pytest.raises(tidemark.InvalidArgumentError):
        client.sign_out(user, device)
    assert not fake.requests


def test_only_sign_out_everywhere_signs_out_all_devices(fake: Fake, client: tidemark.Client) -> None:
    fake.script(answer(pb.ChangeAccessResponse()))
    client.sign_out("ann", "phone")
    client.sign_out_everywhere("ann")
    with pytest.raises(tidemark.InvalidArgumentError):
        client.sign_out_everywhere("ann#phone")
    assert [request.revoke_principal for request in fake.requests] == ["ann#phone", "ann"]


def erasure(state: str, started: int = 2) -> Callable[..., Message]:
    """Answers both calls, whose replies have the same fields."""
    job = pb.UserErasure(state=f"USER_ERASURE_STATE_{state}", started_at={"seconds": started}, messages=3)
    return answer(pb.EraseUserResponse(erasure=job))


def test_erasing_waits_for_the_end_of_the_job(fake: Fake, client: tidemark.Client) -> None:
    fake.script(refuse("OUTCOME_UNKNOWN"), erasure("RUNNING"), refuse("NO_LEADER"), erasure("RUNNING"), erasure("DONE"))
    assert client.erase_user("bob").messages == 3
    assert fake.methods == ["EraseUser"] * 2 + ["GetUserErasure"] * 3


@pytest.mark.parametrize(
    ("then", "wait", "error"),
    [
        (erasure("INCOMPLETE"), None, tidemark.ArchiveDamagedError),
        (erasure("RUNNING"), 0.1, tidemark.OutcomeUnknownError),
        (answer(pb.GetUserErasureResponse()), None, tidemark.OutcomeUnknownError),
        (erasure("DONE", started=1), None, tidemark.OutcomeUnknownError),
        (refuse("PERMISSION_DENIED"), None, tidemark.OutcomeUnknownError),
    ],
)
def test_an_erasure_that_is_not_done_raises(
    fake: Fake, client: tidemark.Client, then: object, wait: float | None, error: type[Exception]
) -> None:
    fake.script(erasure("RUNNING"), then)
    with pytest.raises(error):
        client.erase_user("bob", wait=wait)

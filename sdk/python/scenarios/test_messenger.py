"""Each job of the backend of docs/start/messenger.md, with that page's grants and without the admin's key.

It starts a secure cluster of TEST_TIDEMARK_BINARY.
"""

import json
import os
import shlex
import subprocess
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import jwt
import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

import tidemark
from tidemark import pb

# Bounds a wait against a hang.
LONG = 60
PAGE = Path(__file__).parents[3] / "docs/start/messenger.md"


@dataclass
class Backend:
    client: tidemark.Client
    key: Ed25519PrivateKey

    def token(self, name: str, device: str = "phone", lifetime: int = 900) -> str:
        now = int(time.time())
        claims = {"iss": "chat", "aud": "tidemark", "sub": name, "sid": device, "iat": now, "exp": now + lifetime}
        return jwt.encode(claims, jwt.Key.load(self.key, "EdDSA"), "EdDSA")

    def group(self, timeline: str, moderator: str, *members: str) -> pb.SetParticipantsResponse:
        joins = [pb.Join(user=f"user:{moderator}", role=pb.PARTICIPANT_ROLE_MODERATOR, first_seq_id=1)]
        return self.client.set_participants(
            timeline,
            add=[*joins, *(f"user:{name}" for name in members)],
            whole_history=True,
            mark_read=True,
            always_fan_out=True,
            message=pb.AppendRequest(sender="service:chat", type="notice", payload=b"created"),
        )

    def say(self, name: str, timeline: str, text: str) -> int:
        """Appends as the user's device would."""
        request = pb.AppendRequest(
            timeline=timeline, message_id=tidemark.new_message_id(), sender=f"user:{name}", payload=text.encode()
        )
        return self.client.call(request, pb.AppendResponse, token=self.token(name)).seq_id


def set_up(binary: str, ready: dict[str, str]) -> str:
    """Makes the grants of the page as the admin, and returns the backend's key."""
    admin = {"TIDEMARK_CA": ready["ca_file"], "TIDEMARK_TOKEN_FILE": ready["token_file"]}
    env = {**os.environ, **admin, "TIDEMARK_ENDPOINTS": ",".join(ready["endpoints"])}
    lines = [line for line in PAGE.read_text().splitlines() if line.startswith("$ tidemark grant ")]
    # The chat has no policies. A backend that sets them needs this too.
    for line in [*lines, "$ tidemark grant service:chat policy conv/"]:
        subprocess.run([binary, *shlex.split(line.partition(" > ")[0])[2:]], env=env, check=True)
    return subprocess.check_output([binary, "key", "create", "chat", "--principal", "service:chat"], env=env, text=True)


@pytest.fixture(scope="module")
def backend(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Backend]:
    binary = os.environ["TEST_TIDEMARK_BINARY"]
    directory = tmp_path_factory.mktemp("messenger")
    key = Ed25519PrivateKey.generate()
    public = directory / "token.pub"
    public.write_bytes(key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo))
    flags = "--secure --search --nodes 1 --base-port 0 --output jsonl --data-dir data"
    tokens = "--jwt-issuer chat --jwt-audience tidemark --jwt-principal-prefix user:"
    command = [binary, "dev", *flags.split(), *tokens.split(), "--jwt-keys", str(public)]
    with subprocess.Popen(command, cwd=directory, stdout=subprocess.PIPE) as dev:
        try:
            ready = json.loads(dev.stdout.readline())
            with tidemark.Client(
                ready["endpoints"],
                search_endpoints=ready["search_endpoints"],
                tls=tidemark.Tls(ca=ready["ca_file"]),
                token=set_up(binary, ready).strip(),
                timeout=LONG,
            ) as client:
                yield Backend(client, key)
        finally:
            dev.terminate()


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + LONG
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def test_the_backend_is_no_admin(backend: Backend) -> None:
    me = backend.client.who_am_i()
    assert (me.principal, me.method, "admin" in me.verbs) == ("service:chat", "key", False)
    grant = pb.Grant(subject="service:chat", verbs=["admin"])
    with pytest.raises(tidemark.PermissionDeniedError):
        backend.client.call(pb.ChangeAccessRequest(grant=grant), pb.ChangeAccessResponse)


def test_tokens_and_checking_a_caller(backend: Backend) -> None:
    assert backend.client.who_am_i(token=backend.token("admin")).principal == "user:admin"
    forged = Backend(backend.client, Ed25519PrivateKey.generate()).token("ann")
    for token in forged, backend.token("ann", lifetime=-3600), "nonsense":
        with pytest.raises(tidemark.UnauthenticatedError):
            backend.client.who_am_i(token=token)
    assert backend.client.who_am_i().principal == "service:chat"


def test_groups_notices_and_titles(backend: Backend) -> None:
    client = backend.client
    version = backend.group("conv/tides", "ann", "bob").conversation.version
    client.call(pb.UpdateTimelineRequest(timeline="conv/tides", set={"title": "Tides"}), pb.UpdateTimelineResponse)
    head = client.call(pb.GetTimelineRequest(timeline="conv/tides"), pb.GetTimelineResponse, token=backend.token("bob"))
    assert head.timeline.attributes["title"] == "Tides"
    backend.say("bob", "conv/tides", "hello")
    client.append("conv/tides", "be kind", sender="service:chat", type="notice")
    with pytest.raises(tidemark.PermissionDeniedError):
        client.append("conv/tides", "forged", sender="user:ann")

    notice = pb.AppendRequest(sender="service:chat", type="notice", payload=b"bob was removed")
    client.set_participants("conv/tides", remove=["user:bob"], expected_version=version, message=notice)
    with pytest.raises(tidemark.RecipientsConflictError):
        client.set_participants("conv/tides", add=["user:bob"], expected_version=version)
    with pytest.raises(tidemark.PermissionDeniedError):
        backend.say("bob", "conv/tides", "let me in")
    seen = [message.payload for message in client.messages("conv/tides", token=backend.token("ann"))]
    assert seen == [b"created", b"hello", b"be kind", b"bob was removed"]


def test_the_rights_that_it_may_give_are_roles_in_a_group(backend: Backend) -> None:
    client = backend.client
    backend.group("conv/news", "ann")
    client.set_participants("conv/news", add=["user:cy"], role="reader")
    can = client.call(pb.CanRequest(timeline="conv/news"), pb.CanResponse, token=backend.token("cy"))
    assert can.participant.role == pb.PARTICIPANT_ROLE_READER
    with pytest.raises(tidemark.PermissionDeniedError):
        backend.say("cy", "conv/news", "first")
    client.set_participants("conv/news", add=["user:cy"], role="writer")
    assert backend.say("cy", "conv/news", "first") == 2


def test_policies_of_its_own_timelines(backend: Backend) -> None:
    client = backend.client
    policy = pb.Policy(prefix="conv/brief/", max_messages=100)
    client.call(pb.SetPolicyRequest(policy=policy), pb.SetPolicyResponse)
    assert list(client.call(pb.ListPoliciesRequest(), pb.ListPoliciesResponse).policies) == [policy]
    with pytest.raises(tidemark.PermissionDeniedError):
        client.call(pb.SetPolicyRequest(policy=pb.Policy(prefix="inbox/", max_messages=1)), pb.SetPolicyResponse)


def test_search_finds_what_its_caller_may_read(backend: Backend) -> None:
    for name in "dee", "eve":
        backend.group(f"conv/{name}", name)
        backend.say(name, f"conv/{name}", "a spring tide")
    until(lambda: len(backend.client.search("spring").hits) == 2)
    assert [hit.timeline for hit in backend.client.search("spring", token=backend.token("dee")).hits] == ["conv/dee"]
    with pytest.raises(tidemark.UnauthenticatedError):
        backend.client.search("spring", token="nonsense")


def test_signing_a_device_out(backend: Backend) -> None:
    client = backend.client
    phone = backend.token("fay", "phone")
    assert client.who_am_i(token=phone).principal == "user:fay"
    client.sign_out("user:fay", "phone")
    for token in phone, backend.token("fay", "phone"):
        with pytest.raises(tidemark.UnauthenticatedError):
            client.who_am_i(token=token)
    assert client.who_am_i(token=backend.token("fay", "laptop")).signed_out_devices == ["phone"]
    with pytest.raises(tidemark.PermissionDeniedError):
        client.sign_out_everywhere("admin")


def test_erasing_a_user(backend: Backend) -> None:
    client = backend.client
    backend.group("conv/harbour", "gil", "hal")
    backend.say("gil", "conv/harbour", "the harbour is full")
    backend.say("hal", "conv/harbour", "my harbour is a secret")
    until(lambda: len(client.search("harbour").hits) == 2)
    token = backend.token("hal")
    with pytest.raises(tidemark.PermissionDeniedError):
        client.erase_user("user:gil", token=token)

    client.sign_out_everywhere("user:hal")
    erasure = client.erase_user("user:hal", wait=LONG)
    assert (erasure.messages, erasure.participations) == (1, 1)
    with pytest.raises(tidemark.UnauthenticatedError):
        client.who_am_i(token=token)
    assert [member.user for member in client.participants("conv/harbour")] == ["user:gil"]
    assert [client.get("conv/harbour", n).payload for n in (2, 3)] == [b"the harbour is full", b""]
    until(lambda: [hit.sender for hit in client.search("harbour").hits] == ["user:gil"])

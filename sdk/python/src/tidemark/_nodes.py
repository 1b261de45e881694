"""The connections to the nodes: which node to ask, with which credentials, and when to ask again."""

import asyncio
import inspect
import logging
import os
import random
import re
import time
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import grpc

from . import errors
from ._checks import check_fields
from ._failure import Failure, Verdict, invalid
from .v1.timeline_pb2_grpc import TimelineServiceStub

log = logging.getLogger("tidemark")

Pem = bytes | str | os.PathLike[str]
Token = str | Callable[[], str | Awaitable[str]]
Metadata = tuple[tuple[str, str | bytes], ...]

_CONNECT_TIMEOUT = 2.0
# A silent node comes last for this long, which covers an election.
_SILENCE_PENALTY = 5.0
_CHANNEL_OPTIONS = (
    ("grpc.primary_user_agent", "tidemark-python/1"),
    ("grpc.max_receive_message_length", 16 << 20),
    # Nodes cut off a client that pings more often than every five seconds.
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.ping_timeout_ms", 5_000),
    ("grpc.http2.max_pings_without_data", 0),
    # By default gRPC finds a restarted node after up to two minutes.
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1_000),
    ("grpc.use_local_subchannel_pool", 1),
)


@dataclass(frozen=True)
class Tls:
    """Encrypts all connections. Each of `ca`, `cert` and `key` is the path of a PEM file, or its content as bytes.

    Without `ca`, the client trusts the public authorities. `cert` and `key` sign in with a certificate.
    `server_name` is the name that the nodes' certificates must have, if it is not the host of the endpoints.
    """

    ca: Pem | None = None
    cert: Pem | None = None
    key: Pem | None = field(default=None, repr=False)
    server_name: str | None = None

    def __post_init__(self) -> None:
        check_fields("tls.", self)


def _read_pem(name: str, pem: Pem | None) -> bytes | None:
    if isinstance(pem, str) and "-----BEGIN" in pem:
        pem = pem.encode()
    if pem is None:
        return None
    content = pem if isinstance(pem, bytes) else Path(pem).read_bytes()
    if b"-----BEGIN" not in content:
        raise invalid(f"tls.{name}", "must be in the PEM format")
    return content


class Backoff:
    """Exponential pauses with full jitter, on top of the pause that a node asks for."""

    def __init__(self) -> None:
        self.failures = 0

    def next(self, failure: Failure) -> float:
        ceiling = min(0.02 * (1 << min(self.failures, 10)), 1.0)
        self.failures += 1
        # A wrong address or authority would otherwise keep a tail waiting without a word.
        log.log(logging.WARNING if self.failures == 10 else logging.DEBUG, "retrying after: %s", failure.error)
        return min(failure.error.retry_after, 10.0) + random.uniform(0, ceiling)


class Node:
    """One endpoint. Its channel belongs to the event loop in which it is made."""

    def __init__(self, address: str, channel: grpc.aio.Channel) -> None:
        self.address = address
        self.channel = channel
        self.stub: Any = TimelineServiceStub(channel)  # type: ignore[no-untyped-call]
        self.failed_at = float("-inf")

    def blame(self, failure: Failure) -> None:
        """Puts the node behind the others."""
        self.failed_at = max(self.failed_at, time.monotonic() + (_SILENCE_PENALTY if failure.silent else 0))

    async def connect(self, timeout: float) -> None:
        """Waits for a connection. After this failure nothing was sent, which that of a call would not say."""
        if self.channel.get_state() is grpc.ChannelConnectivity.READY:
            return
        # Unlike the state of the channel, the error of a call says why there is no connection.
        check: Any = self.channel.unary_unary("/grpc.health.v1.Health/Check")
        try:
            await check(b"", timeout=min(timeout, _CONNECT_TIMEOUT))
        except grpc.aio.AioRpcError as failed:
            silent = failed.code() is grpc.StatusCode.DEADLINE_EXCEEDED
            if silent or self.channel.get_state() is not grpc.ChannelConnectivity.READY:
                error = errors.UnavailableError(f"{self.address}: not connected: {failed.details()}")
                raise Failure(Verdict.REFUSED, error, silent=silent) from None


class Nodes:
    """All endpoints of a client. It stays with one until that fails; followers forward writes to the leader."""

    def __init__(self, endpoints: str | Iterable[str], tls: Tls | None, token: Token | None) -> None:
        given = endpoints.split(",") if isinstance(endpoints, str) else endpoints
        self.addresses = list({str.strip(address) for address in given})
        if not self.addresses or not all(re.fullmatch(r"[^\s/]+:\d+", address) for address in self.addresses):
            raise invalid("endpoints", f"must be one or more of HOST:PORT, not {self.addresses}")
        if token is not None and tls is None:
            raise invalid("token", "needs tls: a token is never sent without encryption")
        random.shuffle(self.addresses)
        self._token = token
        self._options: list[tuple[str, str | int]] = list(_CHANNEL_OPTIONS)
        self._credentials: grpc.ChannelCredentials | None = None
        if tls is not None:
            if (tls.cert is None) != (tls.key is None):
                raise invalid("tls", "must have both cert and key, or neither")
            self._credentials = grpc.ssl_channel_credentials(
                _read_pem("ca", tls.ca), _read_pem("key", tls.key), _read_pem("cert", tls.cert)
            )
            if tls.server_name:
                self._options.append(("grpc.ssl_target_name_override", tls.server_name))
        self._nodes: list[Node] = []
        self._loop: asyncio.AbstractEventLoop | None = None
        self.closed = False

    def check(self) -> None:
        """Raises unless the client can be used here and now."""
        if self.closed:
            raise errors.ClosedError("the client is closed")
        loop = asyncio.get_running_loop()
        if self._loop is None:
            self._loop = loop
        elif self._loop is not loop:
            raise RuntimeError("an AsyncClient belongs to the event loop that used it first")

    def choose(self) -> Node:
        """Returns the node whose last failure is longest ago."""
        self.check()
        if not self._nodes:
            self._nodes = [Node(address, self._open(address)) for address in self.addresses]
        return min(self._nodes, key=lambda node: node.failed_at)

    def _open(self, address: str) -> grpc.aio.Channel:
        if self._credentials is None:
            return grpc.aio.insecure_channel(f"dns:///{address}", self._options)
        return grpc.aio.secure_channel(f"dns:///{address}", self._credentials, self._options)

    async def prepare(self, node: Node, timeout: float) -> Metadata:
        """Connects to the node, and returns the metadata for one attempt or stream."""
        await node.connect(timeout)
        metadata = await self._sign_in(timeout)
        self.check()
        return metadata

    async def _sign_in(self, timeout: float) -> Metadata:
        token: object = self._token
        if token is None:
            return ()
        try:
            async with asyncio.timeout(timeout) as limit:
                if callable(token):
                    token = await asyncio.to_thread(token)  # a plain function may block
                if inspect.isawaitable(token):
                    token = await token
        except Exception as cause:
            if limit.expired():
                raise Failure(Verdict.REFUSED, errors.UnavailableError("the token source did not answer")) from None
            raise Failure(Verdict.FINAL, errors.UnauthenticatedError(f"the token source failed: {cause!r}")) from cause
        if not isinstance(token, str) or not re.fullmatch("[!-~]+", token):
            raise Failure(Verdict.FINAL, errors.UnauthenticatedError("the token must be ASCII text without spaces"))
        return (("authorization", f"Bearer {token}"),)

    async def close(self) -> None:
        """Cancels all calls and streams."""
        self.closed = True
        for node in self._nodes:
            await node.channel.close(None)


def cancelled_by_caller() -> bool:
    """Whether a CancelledError is meant for this task. gRPC also raises it for a call that the client has cancelled."""
    task = asyncio.current_task()
    return task is not None and task.cancelling() > 0

"""The connections to the nodes: which node to ask, with which credentials, and when to ask again."""

import asyncio
import contextlib
import inspect
import logging
import os
import random
import re
import time
from collections.abc import Awaitable, Callable, Coroutine, Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import grpc

from . import _forks, errors
from ._checks import check_fields
from ._failure import Failure, TokenFailure, Verdict, from_rpc, invalid, silence
from ._hosts import Offload, in_thread
from ._line import Line
from ._methods import Method
from .v1.timeline_pb2_grpc import TimelineServiceStub

log = logging.getLogger("tidemark")

Pem = bytes | str | os.PathLike[str]
Token = str | Callable[[], str | Awaitable[str]]
Metadata = tuple[tuple[str, str | bytes], ...]

_CONNECT_TIMEOUT = 2.0
# A silent node comes last for this long, which covers an election.
_SILENCE_PENALTY = 5.0
# A balancer that checks nothing may choose a bad node again.
_TRIES_PER_MOVE = 3
# The pause after a move, so that many calls that fail together cause few handshakes.
_REST = 1.0
# Nodes refuse a longer token. One that is much longer would fail like a broken connection.
_MAX_TOKEN_BYTES = 16 << 10
_HEALTH_CHECK = "/grpc.health.v1.Health/Check"
# A HealthCheckResponse with the status SERVING.
_SERVING = b"\x08\x01"
# After these reasons, another node would do no better.
_REASONS_TO_STAY = ("OVERLOADED", "ARCHIVE_UNAVAILABLE", "CREDENTIALS_ENDED", "WITHHELD")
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
    # Otherwise a new channel would share the connection of the one that it replaces.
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


def _bearer(token: object) -> Metadata:
    if not isinstance(token, str) or len(token) > _MAX_TOKEN_BYTES or not re.fullmatch("[!-~]+", token):
        raise errors.UnauthenticatedError("the token must be ASCII text without spaces, of 1 to 16384 bytes")
    return (("authorization", f"Bearer {token}"),)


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


class _Closed:
    """Stands for the channel and the stub of a connection that is closed."""

    def __getattr__(self, name: str) -> Any:
        raise errors.ClosedError("the client is closed")


_CLOSED = _Closed()


class Node:
    """One connection to an endpoint. If that is a balancer, the next connection may reach another node.

    Its channel belongs to the event loop in which it is made.
    """

    def __init__(self, address: str, channel: grpc.aio.Channel) -> None:
        self.address = address
        self.channel: Any = channel
        self._unary: dict[str, Any] = {}
        self.stub: Any = TimelineServiceStub(channel)  # type: ignore[no-untyped-call]
        self.failed_at = float("-inf")
        # The calls and streams on the connection.
        self.users = 0
        # The search for a better connection, while it runs.
        self.move: asyncio.Task[None] | None = None
        self.rests_until = float("-inf")

    def unary(self, method: Method) -> Any:
        """Returns the function that calls the method."""
        if method.path not in self._unary:
            self._unary[method.path] = self.channel.unary_unary(
                method.path, lambda request: request.SerializeToString(), method.reply_type.FromString
            )
        return self._unary[method.path]

    async def close(self) -> None:
        """Cancels all calls, and lets go of the channel: gRPC stops only when its last object is freed."""
        channel = self.channel
        self.channel = self.stub = _CLOSED
        self._unary.clear()
        if channel is not _CLOSED:
            await channel.close(None)
            _forks.note_close()

    def is_ready(self) -> bool:
        return self.channel is not _CLOSED and self.channel.get_state() is grpc.ChannelConnectivity.READY

    async def serves(self) -> bool:
        """Connects, and reports whether the node is ready. A proxy may keep health checks from it: it then counts."""
        check: Any = self.channel.unary_unary(_HEALTH_CHECK)
        try:
            return bool(await check(b"", timeout=_CONNECT_TIMEOUT) == _SERVING)
        except grpc.aio.AioRpcError as failed:
            return from_rpc(self.address, failed).verdict is Verdict.FINAL

    async def connect(self, timeout: float) -> None:
        """Waits for a connection. After this failure nothing was sent, which that of a call would not say."""
        if self.is_ready():
            return
        # Unlike the state of the channel, the error of a call says why there is no connection.
        check: Any = self.channel.unary_unary(_HEALTH_CHECK)
        try:
            await check(b"", timeout=min(timeout, _CONNECT_TIMEOUT))
        except grpc.aio.AioRpcError as failed:
            silent = failed.code() is grpc.StatusCode.DEADLINE_EXCEEDED
            if silent or not self.is_ready():
                error = errors.UnavailableError(f"{self.address}: not connected: {failed.details()}")
                raise Failure(Verdict.REFUSED, error, silent=silent) from None


class Nodes:
    """All endpoints of a client. It stays with one until that fails; followers forward writes to the leader."""

    def __init__(
        self,
        endpoints: str | Iterable[str],
        tls: Tls | None,
        token: Token | None,
        stall_timeout: float,
        option: str = "endpoints",
    ) -> None:
        given = endpoints.split(",") if isinstance(endpoints, str) else endpoints
        self.addresses = list({str.strip(address) for address in given})
        if not self.addresses or not all(re.fullmatch(r"[^\s/]+:\d+", address) for address in self.addresses):
            raise invalid(option, f"must be one or more of HOST:PORT, not {self.addresses}")
        random.shuffle(self.addresses)
        self._token = token
        self.accept_withheld = False
        self.offload: Offload = in_thread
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
        if token is not None:
            self._need_tls()
        self._nodes: dict[str, Node] = {}
        # Connections that were replaced or are being tried. Each is closed after its last user.
        self._spare: set[Node] = set()
        self._tasks: set[asyncio.Task[None]] = set()
        self.lines: dict[object, Line] = {}
        # How long the node of a stream may be without a leader, or late with a heartbeat.
        self.stream_patience = min(max(stall_timeout, 1.0), 5.0)
        self._loop: asyncio.AbstractEventLoop | None = None
        self.closed = False

    def _need_tls(self) -> None:
        if self._credentials is None:
            raise invalid("token", "needs tls: a token is never sent without encryption")

    def as_caller(self, token: object) -> Metadata:
        """Returns the metadata that signs one call in with the token."""
        self._need_tls()
        return _bearer(token)

    def check(self) -> None:
        """Raises unless the client can be used here and now."""
        if self.closed:
            raise errors.ClosedError("the client is closed")
        _forks.check()
        loop = asyncio.get_running_loop()
        if self._loop is None:
            self._loop = loop
        elif self._loop is not loop:
            raise RuntimeError("an AsyncClient belongs to the event loop that used it first")

    def choose(self) -> Node:
        """Returns the node whose last failure is longest ago."""
        self.check()
        if not self._nodes:
            _forks.claim()
            self._nodes = {address: self._dial(address) for address in self.addresses}
        return min(self._nodes.values(), key=lambda node: node.failed_at)

    @contextlib.contextmanager
    def using(self, node: Node) -> Iterator[None]:
        """Keeps the connection open, even if it is replaced meanwhile."""
        node.users += 1
        try:
            yield
        finally:
            node.users -= 1
            self._close_if_unused(node)

    def _close_if_unused(self, node: Node) -> None:
        if node.users == 0 and node in self._spare and not self.closed:
            self._spare.remove(node)
            self._start(node.close())

    def answered(self, node: Node, staleness_millis: int) -> None:
        """Records a reply. A node that is cut off answers cheap reads for ever, so only their staleness tells."""
        if stale := self._cut_off(node, staleness_millis):
            self.blame(node, stale)

    async def check_fresh(self, node: Node, staleness_millis: int) -> None:
        """Raises if a stream with this staleness should go on elsewhere. Without a better node, it stays."""
        if stale := self._cut_off(node, staleness_millis):
            self.blame(node, stale)
            await self.moved()
            if any(other is not node for other in self._nodes.values()):
                raise stale

    def _cut_off(self, node: Node, staleness_millis: int) -> Failure | None:
        if staleness_millis <= self.stream_patience * 1000:
            return None
        return silence(node.address, f"last heard from a leader {staleness_millis} ms ago")

    async def moved(self, timeout: float = _CONNECT_TIMEOUT) -> None:
        """Waits until the search for a better connection has ended, if the client has no other endpoint to turn to."""
        if len(self.addresses) == 1 and (move := self._nodes[self.addresses[0]].move):
            await asyncio.wait([move], timeout=min(timeout, _CONNECT_TIMEOUT))

    def blame(self, node: Node, failure: Failure) -> None:
        """Puts the endpoint behind the others, and looks for a better connection to it."""
        if isinstance(failure, TokenFailure) or self.closed:
            return
        present = self._nodes[node.address]
        present.failed_at = max(present.failed_at, time.monotonic() + (_SILENCE_PENALTY if failure.silent else 0))
        if present is not node or node.move or time.monotonic() < node.rests_until:
            return
        # Without a connection, gRPC dials again by itself, unless it waits for a node that is frozen.
        if failure.error.reason not in _REASONS_TO_STAY and (failure.silent or node.is_ready()):
            node.move = self._start(self._move(node))

    async def _move(self, node: Node) -> None:
        """Replaces a connection by a new one whose node is ready. Calls on the old one go on.

        While no node is ready the old one stays, because a balancer may refuse connections then, and local reads need
        one.
        """
        for _ in range(_TRIES_PER_MOVE):
            if self.closed:
                return
            candidate = self._dial(node.address)
            self._spare.add(candidate)
            with self.using(candidate):
                if await candidate.serves():
                    candidate.failed_at = node.failed_at
                    self._nodes[node.address] = candidate
                    self._spare.remove(candidate)
                    self._spare.add(node)
                    self._close_if_unused(node)
                    break
        node.move = None
        self._nodes[node.address].rests_until = time.monotonic() + _REST

    def _start(self, work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        task = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        return task

    def _dial(self, address: str) -> Node:
        if self._credentials is None:
            return Node(address, grpc.aio.insecure_channel(f"dns:///{address}", self._options))
        return Node(address, grpc.aio.secure_channel(f"dns:///{address}", self._credentials, self._options))

    async def prepare(self, node: Node, timeout: float, caller: Metadata | None = None) -> Metadata:
        """Connects to the node, and returns the metadata for one attempt or stream."""
        await node.connect(timeout)
        metadata = caller or await self._sign_in(timeout)
        self.check()
        return (*metadata, ("tidemark-accept", "withheld")) if self.accept_withheld else metadata

    async def _sign_in(self, timeout: float) -> Metadata:
        token: object = self._token
        if token is None:
            return ()
        try:
            async with asyncio.timeout(timeout) as limit:
                if callable(token):
                    token = await self.offload(token)  # a plain function may block
                if inspect.isawaitable(token):
                    token = await token
        except Exception as cause:
            if limit.expired():
                raise TokenFailure(errors.UnavailableError("the token source did not answer")) from None
            raise TokenFailure(errors.UnauthenticatedError(f"the token source failed: {cause!r}")) from cause
        try:
            return _bearer(token)
        except errors.UnauthenticatedError as malformed:
            raise Failure(Verdict.FINAL, malformed) from None

    async def close(self) -> None:
        """Cancels all calls and streams."""
        self.closed = True
        for line in self.lines.values():
            line.close()
        for node in (*self._nodes.values(), *self._spare):
            await node.close()
        await asyncio.gather(*self._tasks, return_exceptions=True)


def cancelled_by_caller() -> bool:
    """Whether a CancelledError is meant for this task. gRPC also raises it for a call that the client has cancelled."""
    task = asyncio.current_task()
    return task is not None and task.cancelling() > 0

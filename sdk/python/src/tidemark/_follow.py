"""Tails and the change feed: streams that go on at another node, exactly where they stopped."""

import asyncio
import contextlib
import time
from collections.abc import AsyncGenerator, Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal

import grpc

from . import errors
from ._failure import Failure, StreamStatus, Verdict, from_item, invalid, silence
from ._nodes import Backoff, Metadata, Node, Nodes, cancelled_by_caller
from ._session import Session
from .v1 import timeline_pb2 as pb

_HEARTBEAT = 2.0
_SUBSCRIPTIONS_A_REQUEST = 1024

# Where a tail starts: after a SeqId; after a SeqId and its digest, which a node then compares; or at the end.
After = int | tuple[int, bytes] | Literal["now"]


@dataclass(frozen=True)
class TailEvent:
    """News of one timeline. It has one of `messages`, `trimmed_to`, `caught_up` and `error`."""

    timeline: str
    messages: Sequence[pb.Message] = ()
    # The messages before this SeqId were trimmed or deleted before the tail could deliver them.
    trimmed_to: int = 0
    # The node has no more messages now. It comes again after each change of the node.
    caught_up: bool = False
    # The subscription has ended. The others go on.
    error: errors.TidemarkError | None = None


async def _responses(nodes: Nodes, node: Node, call: Any) -> AsyncGenerator[Any]:
    """Yields the responses of one stream, until it fails or the node turns out to be silent or cut off."""
    loop = asyncio.get_running_loop()
    status = StreamStatus(call)
    while True:
        timer = loop.call_later(_HEARTBEAT + nodes.stream_patience, call.cancel)
        try:
            response = await call.read()
        except grpc.aio.AioRpcError as failed:
            raise status.failure(node.address, failed) from None
        finally:
            timer.cancel()
        if response is grpc.aio.EOF:
            raise Failure(Verdict.REFUSED, errors.UnavailableError(f"{node.address}: the stream has ended"))
        yield response
        await nodes.check_fresh(node, response.staleness_millis)


async def _resume[T](
    nodes: Nodes, start: Callable[[Node, Metadata], Any], take: Callable[[Node, Any], Iterator[list[T]]]
) -> AsyncGenerator[list[T]]:
    """Reads one stream after another. `start` opens one at the place to which `take` has moved."""
    backoff = Backoff()
    while True:
        node = nodes.choose()
        call = None
        began = time.monotonic()
        try:
            with nodes.using(node):
                call = start(node, await nodes.prepare(node, _HEARTBEAT + nodes.stream_patience))
                async with contextlib.aclosing(_responses(nodes, node, call)) as responses:
                    async for response in responses:
                        for items in take(node, response):
                            yield items
        except Failure as caught:
            failure = caught
        except asyncio.CancelledError:
            if cancelled_by_caller():
                raise
            failure = silence(node.address, "no heartbeat")
        finally:
            if call is not None:
                call.cancel()
        if failure.verdict is Verdict.FINAL:
            raise failure.error from failure.__cause__
        nodes.check()
        nodes.blame(node, failure)
        await nodes.moved()
        if call is not None and time.monotonic() - began > 2:
            backoff = Backoff()
        await asyncio.sleep(backoff.next(failure))


def changes(nodes: Nodes, request: pb.ChangesRequest) -> AsyncGenerator[list[pb.ChangesResponse]]:
    def take(_: Node, response: pb.ChangesResponse) -> Iterator[list[pb.ChangesResponse]]:
        moved = response.position != request.position
        request.position = response.position
        if moved or response.caught_up:
            yield [response]

    return _resume(nodes, lambda node, metadata: node.stub.Changes(request, metadata=metadata), take)


class _Subscription:
    def __init__(self, timeline: str, after: After, reader: str) -> None:
        self.timeline = timeline
        self._reader = reader
        # The last message that was delivered, or None until a node has said where "now" is.
        self.seq_id: int | None = None
        self.digest = b""
        self._history: pb.History | None = None
        match after:
            case int() if after >= 0:
                self.seq_id = after
            case (int(seq_id), bytes(digest)) if seq_id >= 0:
                self.seq_id = seq_id
                self.digest = digest
            case "now":
                pass
            case _:
                raise invalid("after", f'must be a SeqId, a SeqId and its digest, or "now", not {after!r}')

    def request(self, tag: int) -> pb.TailSubscription:
        if self.seq_id is None:
            return pb.TailSubscription(tag=tag, timeline=self.timeline, reader=self._reader, newest=True)
        digests = [pb.VerifyPoint(seq_id=self.seq_id, digest=self.digest)] if self.digest else []
        return pb.TailSubscription(
            tag=tag, timeline=self.timeline, reader=self._reader, after_seq_id=self.seq_id, digests=digests
        )

    def advance(self, node: Node, history: pb.History, event: pb.TailEvent) -> TailEvent | None:
        """Moves past the event. After a Failure the subscription is where it was."""
        kind = event.WhichOneof("event")
        if kind == "error":
            failure = from_item(node.address, event.error)
            if failure.verdict is not Verdict.FINAL:
                raise failure
            return TailEvent(self.timeline, error=failure.error)
        # With a digest the node has compared the histories. Without one, a SeqId means nothing in another history.
        if self.seq_id and not self.digest and self._history is not None and history != self._history:
            text = f"the cluster has another history, in which {self.timeline!r} may have other messages"
            return TailEvent(self.timeline, error=errors.HistoryChangedError(text))
        if history.cluster_id:
            self._history = pb.History(cluster_id=history.cluster_id, epoch=history.epoch)
        if kind == "messages" and (messages := event.messages.messages):
            if self.seq_id is not None and messages[0].seq_id != self.seq_id + 1:
                text = f"{node.address}: message {messages[0].seq_id} of {self.timeline!r} came after {self.seq_id}"
                raise Failure(Verdict.REFUSED, errors.UnavailableError(text))
            self.seq_id = messages[-1].seq_id
            self.digest = messages[-1].digest
            return TailEvent(self.timeline, messages=messages)
        if kind == "trimmed":
            if self.seq_id != event.trimmed.first_seq_id - 1:
                self.seq_id = event.trimmed.first_seq_id - 1
                self.digest = b""
            return TailEvent(self.timeline, trimmed_to=event.trimmed.first_seq_id)
        if kind == "caught_up":
            if self.seq_id is None:
                self.seq_id = event.caught_up.last_seq_id
            return TailEvent(self.timeline, caught_up=True)
        return None


class Tail:
    def __init__(self, nodes: Nodes, session: Session, timelines: Mapping[str, After], reader: str) -> None:
        if not 1 <= len(timelines) <= 100_000:
            raise invalid("timelines", "must be 1 to 100000")
        self._nodes = nodes
        self._session = session
        self._subscriptions = {tag: _Subscription(*start, reader) for tag, start in enumerate(timelines.items(), 1)}

    async def events(self) -> AsyncGenerator[list[TailEvent]]:
        async with contextlib.aclosing(_resume(self._nodes, self._start, self._take)) as batches:
            async for batch in batches:
                yield batch
                if not self._subscriptions:
                    return

    def _start(self, node: Node, metadata: Metadata) -> Any:
        wanted = [subscription.request(tag) for tag, subscription in self._subscriptions.items()]
        step = _SUBSCRIPTIONS_A_REQUEST
        requests = [pb.TailRequest(subscribe=wanted[at : at + step]) for at in range(0, len(wanted), step)]
        return node.stub.Tail(iter(requests), metadata=metadata)

    def _take(self, node: Node, response: pb.TailResponse) -> Iterator[list[TailEvent]]:
        self._session.observe(response.position)
        events: list[TailEvent] = []
        try:
            for raw in response.events:
                subscription = self._subscriptions.get(raw.tag)
                if subscription and (event := subscription.advance(node, response.history, raw)):
                    events.append(event)
                    if event.error is not None:
                        del self._subscriptions[raw.tag]
        except Failure:
            yield events  # their subscriptions have moved past them
            raise
        yield events

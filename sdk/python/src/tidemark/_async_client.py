"""The client for asyncio."""

import asyncio
import contextlib
from collections.abc import AsyncGenerator, Iterable, Mapping, Sequence
from datetime import timedelta
from typing import Literal, Self, Unpack

from . import _follow
from ._append import Appended, AppendOptions, encode, to_request
from ._checks import check_message, checked, positive, unsigned
from ._dialogs import Dialogs
from ._expiry import expiry_request
from ._failure import invalid
from ._follow import After, TailEvent
from ._ids import new_message_id
from ._messages import Bound, Summarized, first_request, page_request, summarized, walk, with_next
from ._nodes import Tls, Token
from ._options import (
    CallOptions,
    MessageListOptions,
    PageOptions,
    ReactionOptions,
    ReadOptions,
    ReviseOptions,
    SyncOptions,
)
from ._pipeline import Pending, Pipeline
from ._revise import content_of, revise_request
from ._session import Consistency
from ._stream import AsyncStream
from ._sync import Have, sync_all, sync_request
from ._tags import retagged
from ._trim import trim
from .v1 import timeline_pb2 as pb

Role = Literal["reader", "writer", "moderator"]


class AsyncClient(Dialogs):
    """A client of one cluster. Share it among the tasks of one event loop, and close it at the end.

    `endpoints` are the HOST:PORT of several nodes or of a balancer. `token` is an API key or a JSON Web Token, or a
    function that returns the current one. That is called for each attempt and each stream, so it should keep its
    token. If it raises, the client pauses and asks again. `timeout` is the default time in seconds for a call with all
    its retries. After `stall_timeout` without an answer, the client turns to another node. At most
    `max_in_flight` appends are sent and unanswered. `search_endpoints` are the HOST:PORT of search servers, which get
    the same `tls` and `token`. With `accept_withheld`, reads return an expired message whose removal is late, with
    `withheld` in place of its content. By default they wait before it, because the content may return.
    """

    @checked
    def __init__(
        self,
        endpoints: str | Iterable[str],
        *,
        tls: Tls | None = None,
        token: Token | None = None,
        consistency: Consistency = "linearizable",
        timeout: float = 10,
        stall_timeout: float = 3,
        max_in_flight: int = 4096,
        search_endpoints: str | Iterable[str] | None = None,
        accept_withheld: bool = False,
    ) -> None:
        super().__init__(endpoints, search_endpoints, tls, token, consistency, timeout, stall_timeout)
        positive("max_in_flight", max_in_flight)
        self._nodes.accept_withheld = accept_withheld
        self._appends = Pipeline(self._nodes, self._session, max_in_flight, stall_timeout)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Waits for the appends in flight, each up to its timeout. Then it ends all other calls with ClosedError."""
        try:
            await self._appends.close()
        finally:
            for nodes in self._servers():
                await nodes.close()

    @property
    def position(self) -> bytes:
        """The newest position in any reply. `observe` carries it to another client."""
        return self._session.position

    @checked
    def observe(self, position: bytes) -> None:
        """Makes the session reads of this client show at least everything up to the position."""
        self._session.adopt(bytes(position))

    async def append(
        self, timeline: str, payload: bytes | str, *, timeout: float | None = None, **options: Unpack[AppendOptions]
    ) -> Appended:
        """Appends a message once, however often it has to be sent. A str is stored as UTF-8.

        After OutcomeUnknownError, repeat the call with the error's `message_id`. A cancelled append may still be
        applied, so use `timeout` rather than `asyncio.timeout`, or give a `message_id`.
        """
        return await self.submit(timeline, payload, timeout=timeout, **options)

    @checked
    def submit(
        self, timeline: str, payload: bytes | str, *, timeout: float | None = None, **options: Unpack[AppendOptions]
    ) -> asyncio.Future[Appended]:
        """Starts an append without waiting. Appends to one timeline take effect in the order of the calls."""
        self._nodes.check()
        future: asyncio.Future[Appended] = asyncio.get_running_loop().create_future()
        self._appends.submit(Pending(encode(timeline, payload, **options), self._time(timeout), future))
        return future

    @checked
    async def get(
        self, timeline: str, message: int | str, *, reader: str = "", **options: Unpack[ReadOptions]
    ) -> pb.Message:
        """Returns the message with a SeqId (int) or a message id (str), as the user `reader` may see it."""
        if isinstance(message, str):
            request = pb.GetRequest(timeline=timeline, message_id=message, reader=reader)
        else:
            request = pb.GetRequest(timeline=timeline, seq_id=message, reader=reader)
        reply: pb.GetResponse = await self._call(request, options)
        return reply.message

    @checked
    async def read(
        self,
        timeline: str,
        *,
        start: Bound = None,
        reverse: bool = False,
        limit: int = 100,
        max_bytes: int | None = None,
        with_summaries: bool = False,
        **options: Unpack[PageOptions],
    ) -> pb.ReadResponse:
        """Returns one page of up to 1,000 messages, in rising order of SeqId. With `reverse` they are the newest ones.

        While the page `has_more`, repeat the call with its `next_seq_id` as `start`. A page that leaves entries out may
        end early, and even be empty.
        """
        request = page_request(timeline, start, reverse, options)
        request.limit = 100 if limit is None else unsigned("limit", int(positive("limit", limit)), 32)
        request.max_bytes = unsigned("max_bytes", max_bytes or 0, 32)
        request.with_summaries = bool(with_summaries)
        return with_next(await self._call(request, options), reverse)

    @checked
    def messages(
        self,
        timeline: str,
        *,
        start: Bound = None,
        reverse: bool = False,
        limit: int | None = None,
        page_size: int = 1000,
        **options: Unpack[MessageListOptions],
    ) -> AsyncStream[pb.Message]:
        """Yields up to `limit` messages from a SeqId, an id or a time on, or all. `reverse` goes from new to old."""
        request = first_request(timeline, start, reverse, options)
        return walk(request, limit, page_size, lambda: self._call(request, options), lambda page: page.messages)

    @checked
    def summarized(
        self,
        timeline: str,
        *,
        start: Bound = None,
        reverse: bool = False,
        limit: int | None = None,
        page_size: int = 1000,
        **options: Unpack[MessageListOptions],
    ) -> AsyncStream[Summarized]:
        """Yields what `messages` does, each with its reactions and the count of its replies."""
        request = first_request(timeline, start, reverse, options)
        request.with_summaries = True
        return walk(request, limit, page_size, lambda: self._call(request, options), summarized)

    @checked
    async def count_tags(
        self,
        timeline: str,
        tags: Iterable[str] = (),
        *,
        seq_ids: Iterable[int] = (),
        reader: str = "",
        **options: Unpack[ReadOptions],
    ) -> pb.CountTagsResponse:
        """Counts up to 100 tags, and summarizes up to 100 messages, for the reader's user or else for the caller."""
        request = pb.CountTagsRequest(timeline=timeline, tags=tags, seq_ids=seq_ids, reader=reader)
        reply: pb.CountTagsResponse = await self._call(request, options)
        return reply

    @checked
    def timelines(
        self, prefix: str = "", *, page_size: int = 1000, **options: Unpack[ReadOptions]
    ) -> AsyncStream[pb.Timeline]:
        """Yields the timelines with the prefix, in byte order of their ids."""
        request = pb.ListTimelinesRequest(prefix=prefix, page_size=page_size)
        return AsyncStream(self._pages(request, "timelines", options))

    @checked
    def tail(self, timelines: Mapping[str, After], *, reader: str = "") -> AsyncStream[TailEvent]:
        """Follows up to 100,000 timelines on one stream, each after its own start. It waits out failures of nodes.

        In a conversation, `reader` gets what that user's own token would get, and an error when the user is removed.
        """
        return AsyncStream(_follow.Tail(self._nodes, self._session, timelines, reader).events())

    @checked
    def follow(self, timeline: str, *, after: After = 0, reader: str = "") -> AsyncStream[pb.Message]:
        """Yields each message after the start once and in order, for ever. Unlike `tail`, it does not report trims.

        To go on in another process, pass `after=(message.seq_id, message.digest)`. The digest reveals a restored
        cluster, which then raises DivergedError. "now" is the moment at which the iteration starts.
        """
        tail = _follow.Tail(self._nodes, self._session, {timeline: after}, reader)

        async def messages() -> AsyncGenerator[Sequence[pb.Message]]:
            async with contextlib.aclosing(tail.events()) as batches:
                async for events in batches:
                    for event in events:
                        if event.error is not None:
                            raise event.error
                        yield event.messages

        return AsyncStream(messages())

    @checked
    async def sync(
        self,
        have: Mapping[str, Have] | None = None,
        *,
        acks: Iterable[pb.AckItem] = (),
        page_token: str = "",
        **options: Unpack[SyncOptions],
    ) -> pb.SyncResponse:
        """Returns what is new in up to 10,000 timelines, or else after all cursors of `reader`, under one budget.

        `acks` are applied first. Those that fail are in `failed_acks`, and hold up nothing. If the reply `has_more`,
        sync again from there, as `sync_all` does. A timeline that was restored to other messages has `diverged`.
        """
        request = sync_request(have, acks, options)
        request.page_token = page_token or ""
        reply: pb.SyncResponse = await self._call(request, options)
        return reply

    @checked
    def sync_all(
        self, have: Mapping[str, Have] | None = None, **options: Unpack[SyncOptions]
    ) -> AsyncStream[pb.SyncTimeline]:
        """Repeats `sync` until no news is left. A timeline may come several times, and each message comes once."""
        request = sync_request(have, (), options)
        if not request.have and not request.reader:
            raise invalid("have", "or reader must be given")
        # A reply does not say how far it has come if it leaves out all that it has read.
        if any(position.only for position in request.have):
            raise invalid("have", "may have `only` with sync, not with sync_all")
        cursors = self._pages(pb.ListCursorsRequest(reader=request.reader, page_size=1000), "cursors", options)
        return AsyncStream(sync_all(request, lambda: self._call(request, options), cursors))

    @checked
    def changes(
        self,
        *,
        after: bytes | Literal["now"] = b"",
        prefix: str = "",
        with_participants: bool = False,
        with_dialogs: bool = False,
        with_inboxes: bool = False,
    ) -> AsyncStream[pb.ChangesResponse]:
        """Yields the change feed in batches, for ever, by default from the first change that is retained.

        Store the `position` of a batch or a change in one transaction with its effect, and pass it as `after`.
        """
        request = pb.ChangesRequest(
            prefix=prefix, with_participants=with_participants, with_dialogs=with_dialogs, with_inboxes=with_inboxes
        )
        if after == "now":
            request.now = True
        elif after:
            request.position = bytes(after)
        return AsyncStream(_follow.changes(self._nodes, request))

    @checked
    async def edit(
        self,
        timeline: str,
        seq_id: int | None = None,
        payload: bytes | str | None = None,
        *,
        type: str | None = None,
        attributes: Mapping[str, str] | None = None,
        tags: Iterable[str] | None = None,
        remove_attributes: Iterable[str] = (),
        replace: bool = False,
        sender: str = "",
        message_id: str | None = None,
        expected_revision: int | None = None,
        **options: Unpack[ReviseOptions],
    ) -> pb.ReviseResponse:
        """Changes what it names, or with `replace` the whole content. `message_id` is that of the revision.

        An empty payload, type or list of tags clears that part. Other attributes than the named ones stay.
        """
        content = content_of(payload, type, retagged(attributes, tags), list(remove_attributes), replace)
        request = revise_request(timeline, seq_id, sender, message_id, options)
        request.MergeFrom(pb.ReviseRequest(content=content, expected_revision=expected_revision))
        reply: pb.ReviseResponse = await self._call(request, options)
        return reply

    @checked
    async def redact(
        self,
        timeline: str,
        seq_id: int | None = None,
        *,
        sender: str = "",
        message_id: str | None = None,
        **options: Unpack[ReviseOptions],
    ) -> pb.ReviseResponse:
        """Removes the content of a message for good."""
        request = revise_request(timeline, seq_id, sender, message_id, options)
        request.redact = True
        reply: pb.ReviseResponse = await self._call(request, options)
        return reply

    @checked
    async def react(
        self, timeline: str, seq_id: int, key: str, *, sender: str, **options: Unpack[ReactionOptions]
    ) -> pb.AppendResponse:
        """Gives a reaction to a message, by a silent message with fan-out. The sender's user counts once for a key."""
        return await self._react(timeline, f"react/{seq_id}/{key}", sender, options)

    @checked
    async def unreact(
        self, timeline: str, seq_id: int, key: str, *, sender: str, **options: Unpack[ReactionOptions]
    ) -> pb.AppendResponse:
        """Takes a reaction back."""
        return await self._react(timeline, f"unreact/{seq_id}/{key}", sender, options)

    async def _react(self, timeline: str, tag: str, sender: str, options: ReactionOptions) -> pb.AppendResponse:
        append = encode(timeline, b"", message_id=options.get("message_id"), sender=sender, tags=[tag], fan_out=True)
        reply: pb.AppendResponse = await self._call(to_request(append), options)
        return reply

    @checked
    async def set_timer(
        self, timeline: str, timer: timedelta | int | None, **options: Unpack[CallOptions]
    ) -> pb.Timeline:
        """Makes later messages disappear after so many seconds, or with None last. Earlier ones keep their expiry."""
        reply: pb.UpdateTimelineResponse = await self._call(expiry_request(timeline, "timer", timer), options)
        return reply.timeline

    @checked
    async def set_lifetime(
        self, timeline: str, lifetime: timedelta | int | None, **options: Unpack[CallOptions]
    ) -> pb.Timeline:
        """Sets the retention: removes every message that is older than so many seconds. None ends that."""
        reply: pb.UpdateTimelineResponse = await self._call(expiry_request(timeline, "lifetime", lifetime), options)
        return reply.timeline

    @checked
    async def trim(
        self,
        timeline: str,
        *,
        first_seq_id: int | None = None,
        keep_messages: int | None = None,
        **options: Unpack[CallOptions],
    ) -> pb.TrimResponse:
        """Removes the entries before `first_seq_id`, or all but the newest `keep_messages` messages.

        It makes as many calls as that takes, each with the whole timeout. After OutcomeUnknownError a part may be gone:
        repeat it.
        """
        if (first_seq_id is None) == (keep_messages is None):
            raise invalid("first_seq_id or keep_messages", "must be given, and not both")
        request = pb.TrimRequest(timeline=timeline, first_seq_id=first_seq_id, keep_messages=keep_messages)
        return await trim(request, lambda: self._call(request, options))

    @checked
    async def ack(
        self,
        timeline: str,
        reader: str,
        *,
        delivered: int | None = None,
        read: int | None = None,
        main_read: int | None = None,
        **options: Unpack[CallOptions],
    ) -> pb.Cursor:
        """Moves the reader's marks forward to these SeqIds. `main_read` leaves collapsed threads unread."""
        item = pb.AckItem(timeline=timeline, delivered_seq_id=delivered, read_seq_id=read, main_read_seq_id=main_read)
        reply: pb.AckResponse = await self._call(pb.AckRequest(reader=reader, items=[item]), options)
        return reply.cursors[0]

    @checked
    def conversations(
        self, reader: str, *, page_size: int = 100, **options: Unpack[ReadOptions]
    ) -> AsyncStream[pb.Cursor]:
        """Yields the reader's cursors with unread counts and previews, the most recently active timeline first."""
        request = pb.ListCursorsRequest(
            reader=reader, page_size=page_size, order=pb.CURSOR_ORDER_ACTIVITY, with_previews=True
        )
        return AsyncStream(self._pages(request, "cursors", options))

    @checked
    async def set_participants(
        self,
        timeline: str,
        *,
        add: Iterable[str | pb.Join] = (),
        remove: Iterable[str] = (),
        role: Role | None = None,
        whole_history: bool = False,
        expected_version: int | None = None,
        message: pb.AppendRequest | None = None,
        mark_read: bool = False,
        always_fan_out: bool | None = None,
        readers_react: bool | None = None,
        moderators_mention_all: bool | None = None,
        collapsed_threads: bool | None = None,
        direct: bool | None = None,
        private_deletions: bool | None = None,
        quiet_reactions: bool | None = None,
        reaction_limits: pb.ReactionLimits | None = None,
        channel_above: int | None = None,
        fan_out: bool | None = None,
        messenger: bool = False,
        added_by: str = "",
        **options: Unpack[CallOptions],
    ) -> pb.SetParticipantsResponse:
        """Adds, changes and removes up to 1,000 users, all or none.

        `role`, `whole_history` and `mark_read` apply to the users that `add` names by a str. By default a new one is a
        writer and sees only later messages. With `mark_read`, its history is not unread. `always_fan_out` delivers
        every append to the inboxes, `readers_react` lets readers give reactions, and `moderators_mention_all` keeps
        "@all" to moderators. `message`, such as "Bob has left", is appended in the same step.

        `collapsed_threads` counts replies only for their followers, `direct` allows two participants and lets one block
        the other, and `private_deletions` hides who has cleared the conversation. The call fails if a new participant
        has blocked `added_by`.

        `quiet_reactions` delivers a reaction only to its sender and the author, and `reaction_limits` changes the
        limits that it has, or removes both if it is empty. A conversation without `fan_out` is a channel. A join that
        brings more participants than `channel_above` makes it one. A new conversation has all settings that a messenger
        should have, unless the call sets them otherwise. `messenger` gives them to an older one.
        """
        request = pb.SetParticipantsRequest(
            timeline=timeline,
            remove=remove,
            expected_version=expected_version,
            message=message,
            always_fan_out=always_fan_out,
            readers_react=readers_react,
            moderators_mention_all=moderators_mention_all,
            collapsed_threads=collapsed_threads,
            direct=direct,
            private_deletions=private_deletions,
            quiet_reactions=quiet_reactions,
            reaction_limits=reaction_limits,
            channel_above=channel_above,
            fan_out=fan_out,
            messenger=messenger,
            added_by=added_by,
        )
        role_name = f"PARTICIPANT_ROLE_{(role or 'unspecified').upper()}"
        for user in add or ():
            join = (
                pb.Join(user=user, role=role_name, first_seq_id=1 if whole_history else 0, mark_read=mark_read)
                if isinstance(user, str)
                else user
            )
            request.add.append(join)
        if message is not None and not message.message_id:
            request.message.message_id = new_message_id()
        check_message(request)
        reply: pb.SetParticipantsResponse = await self._call(request, options)
        return reply

    @checked
    def participants(
        self, timeline: str, *, page_size: int = 1000, **options: Unpack[ReadOptions]
    ) -> AsyncStream[pb.Participant]:
        """Yields the participants of a timeline, in byte order of the users."""
        request = pb.ListParticipantsRequest(timeline=timeline, page_size=page_size)
        return AsyncStream(self._pages(request, "participants", options))

    @checked
    def participations(
        self, user: str, *, page_size: int = 1000, **options: Unpack[ReadOptions]
    ) -> AsyncStream[pb.Participant]:
        """Yields the user's place in each of its conversations, in byte order of the timelines."""
        request = pb.ListParticipantsRequest(user=user, page_size=page_size)
        return AsyncStream(self._pages(request, "participants", options))

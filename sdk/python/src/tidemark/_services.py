"""The calls of AsyncClient that reach any service, and those about users and search."""

import asyncio
import time
from collections.abc import AsyncGenerator, Iterable, Mapping, Sequence
from typing import Any, Literal, Unpack, cast

from google.protobuf.message import Message

from . import errors, pb
from ._checks import check_message, checked, positive
from ._failure import invalid, unknown
from ._methods import method_of
from ._nodes import Nodes, Tls, Token
from ._options import CallOptions, ReadOptions
from ._session import Consistency, Session, at_least
from ._trim import trim
from ._unary import Call


class Services:
    def __init__(
        self,
        endpoints: str | Iterable[str],
        search_endpoints: str | Iterable[str] | None,
        tls: Tls | None,
        token: Token | None,
        consistency: Consistency,
        timeout: float,
        stall_timeout: float,
    ) -> None:
        self._timeout = positive("timeout", timeout)
        self._stall_timeout = positive("stall_timeout", stall_timeout)
        self._nodes = Nodes(endpoints, tls, token, stall_timeout)
        self._search: Nodes | None = None
        if search_endpoints:
            self._search = Nodes(search_endpoints, tls, token, stall_timeout, "search_endpoints")
        self._session = Session()
        self._session.consistency(consistency)
        self._consistency = consistency

    def _servers(self) -> list[Nodes]:
        return [self._nodes] if self._search is None else [self._nodes, self._search]

    def _time(self, timeout: float | None) -> float:
        return self._timeout if timeout is None else positive("timeout", timeout)

    @checked
    async def call[R: Message](self, request: Message, reply_type: type[R], **options: Unpack[ReadOptions]) -> R:
        """Calls any unary method of any service, with the retries that are safe for it.

        For example: `call(pb.GetTimelineRequest(timeline="conv/7"), pb.GetTimelineResponse)`.
        """
        name = method_of(request).reply_type.DESCRIPTOR.name
        if not issubclass(reply_type, Message) or reply_type.DESCRIPTOR.name != name:
            raise invalid("reply_type", f"must be {name}")
        check_message(request)
        own = type(request)()
        own.CopyFrom(request)
        if isinstance(own, pb.TrimRequest):
            return cast(R, await trim(own, lambda: self._call(own, options)))
        return cast(R, await self._call(own, options))

    async def _call(self, request: Any, options: Mapping[str, Any]) -> Any:
        nodes = self._search if method_of(request).service == "SearchService" else self._nodes
        if nodes is None:
            raise invalid("search_endpoints", "must be given to the client: nodes do not answer searches")
        # The token of a request that had no header is None. It must not become the client's own.
        caller = nodes.as_caller(options["token"]) if "token" in options else None
        if hasattr(request, "consistency") and not request.HasField("consistency"):
            wanted = options.get("consistency")
            request.consistency.CopyFrom(self._session.consistency(self._consistency if wanted is None else wanted))
        call = Call(nodes, self._session, request, options.get("if_history_of"), caller)
        return await call.run(self._time(options.get("timeout")), self._stall_timeout)

    async def _pages(self, request: Any, field: str, options: ReadOptions) -> AsyncGenerator[Sequence[Any]]:
        while True:
            reply = await self._call(request, options)
            yield getattr(reply, field)
            if not reply.next_page_token:
                return
            request.page_token = reply.next_page_token
            request.consistency.CopyFrom(at_least(reply.position))

    @checked
    async def who_am_i(self, **options: Unpack[CallOptions]) -> pb.WhoAmIResponse:
        """Returns who the cluster takes the caller for.

        `who_am_i(token=…)` raises UnauthenticatedError if a user's token is wrong, expired or signed out.
        """
        reply: pb.WhoAmIResponse = await self._call(pb.WhoAmIRequest(), options)
        return reply

    @checked
    async def search(
        self,
        query: str,
        *,
        prefix: str = "",
        timeline: str = "",
        sender: str = "",
        reader: str = "",
        order: Literal["newest", "score"] = "newest",
        page_size: int = 20,
        page_token: str = "",
        **options: Unpack[CallOptions],
    ) -> pb.SearchResponse:
        """Returns one page of the matches that the caller, or its `reader`, may read. `call` takes more conditions."""
        request = pb.SearchRequest(
            query=query,
            prefix=prefix,
            timeline=timeline,
            sender=sender,
            reader=reader,
            order=pb.SEARCH_ORDER_SCORE if order == "score" else pb.SEARCH_ORDER_NEWEST,
            page_size=page_size,
            page_token=page_token,
        )
        reply: pb.SearchResponse = await self._call(request, options)
        return reply

    @checked
    async def sign_out(self, user: str, device: str, **options: Unpack[CallOptions]) -> pb.ChangeAccessResponse:
        """Signs one device of a user out for good. The user's other devices go on."""
        if not device:
            raise invalid("device", "must not be empty")
        request = pb.ChangeAccessRequest(revoke_principal=f"{_without_device(user)}#{device}")
        reply: pb.ChangeAccessResponse = await self._call(request, options)
        return reply

    @checked
    async def sign_out_everywhere(self, user: str, **options: Unpack[CallOptions]) -> pb.ChangeAccessResponse:
        """Refuses all tokens that a user has now, on all devices. Later ones work."""
        request = pb.ChangeAccessRequest(revoke_principal=_without_device(user))
        reply: pb.ChangeAccessResponse = await self._call(request, options)
        return reply

    @checked
    async def erase_user(
        self, user: str, *, wait: float | None = None, **options: Unpack[CallOptions]
    ) -> pb.UserErasure:
        """Has the cluster erase what it holds of a user, and waits for the end of that job. Sign the user out first.

        `timeout` bounds each request, and `wait` the whole. After OutcomeUnknownError the job may go on: repeat the
        call. ArchiveDamagedError means that all is erased but the messages in a damaged object of the archive.
        """
        deadline = float("inf") if wait is None else time.monotonic() + positive("wait", wait)
        reply = await self._call(pb.EraseUserRequest(user=_without_device(user)), options)
        started = reply.erasure.started_at.ToNanoseconds()
        pause = 0.02
        while reply.erasure.state == pb.USER_ERASURE_STATE_RUNNING and time.monotonic() < deadline:
            await asyncio.sleep(min(pause, deadline - time.monotonic()))
            pause = min(2 * pause, 1.0)
            request = pb.GetUserErasureRequest(user=user)
            try:
                reply = await self._call(request, options)
            except errors.TidemarkError as error:
                raise unknown(f"the erasure of {user!r}", request, error) from None
            # The end of an earlier job says nothing of what the user has written since.
            if reply.erasure.started_at.ToNanoseconds() < started:
                raise unknown(f"the erasure of {user!r}", request, "the cluster has lost the job, as after a restore")
        erasure: pb.UserErasure = reply.erasure
        if erasure.state == pb.USER_ERASURE_STATE_INCOMPLETE:
            raise errors.ArchiveDamagedError(f"{user!r} is erased but for a part of the archive: {erasure.damage}")
        if erasure.state != pb.USER_ERASURE_STATE_DONE:
            raise unknown(f"the erasure of {user!r}", reply, erasure.outage or "the job has not ended")
        return erasure


def _without_device(user: str) -> str:
    if not user or "#" in user:
        raise invalid("user", "must be a principal without a device")
    return user

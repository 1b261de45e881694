"""The calls of AsyncClient about one user's dialogs, threads and blocks."""

from collections.abc import Iterable
from typing import Unpack

from ._checks import check_message, checked
from ._options import CallOptions, DialogListOptions, ReadOptions
from ._services import Services
from ._stream import AsyncStream
from .v1 import timeline_pb2 as pb


class Dialogs(Services):
    @checked
    async def update_dialogs(
        self,
        user: str,
        updates: Iterable[pb.DialogUpdate],
        *,
        partial_success: bool = False,
        **options: Unpack[CallOptions],
    ) -> pb.UpdateDialogsResponse:
        """Mutes, pins, hides and marks up to 100 conversations for one user, all or none.

        With `partial_success`, the reply's `failed` has the updates that were refused, and the others are done.
        """
        request = pb.UpdateDialogsRequest(user=user, updates=updates, partial_success=partial_success)
        check_message(request)
        reply: pb.UpdateDialogsResponse = await self._call(request, options)
        return reply

    @checked
    def dialogs(
        self, user: str, *, page_size: int = 100, **options: Unpack[DialogListOptions]
    ) -> AsyncStream[pb.Dialog]:
        """Yields the user's dialogs: the pinned ones, then the others, each by latest activity."""
        return AsyncStream(self._pages(_dialogs_request(user, page_size, "", options), "dialogs", options))

    @checked
    async def list_dialogs(
        self, user: str, *, page_size: int = 100, page_token: str = "", **options: Unpack[DialogListOptions]
    ) -> pb.ListDialogsResponse:
        """Returns one page of `dialogs`, with the user's `totals` and the `next_page_token`."""
        reply: pb.ListDialogsResponse = await self._call(
            _dialogs_request(user, page_size, page_token, options), options
        )
        return reply

    @checked
    async def sync_dialogs(
        self,
        user: str,
        sync_token: str = "",
        *,
        prefix: str = "",
        with_previews: bool = False,
        **options: Unpack[ReadOptions],
    ) -> pb.SyncDialogsResponse:
        """Returns what has changed since the reply that had the token, or all dialogs. Repeat it while `has_more`."""
        request = pb.SyncDialogsRequest(user=user, sync_token=sync_token, prefix=prefix, with_previews=with_previews)
        reply: pb.SyncDialogsResponse = await self._call(request, options)
        return reply

    @checked
    async def get_unread(
        self, users: Iterable[str | pb.UnreadQuery], *, prefix: str = "", **options: Unpack[ReadOptions]
    ) -> list[pb.UserUnread]:
        """Returns the unread totals of up to 1,000 users, in their order. A query can ask about timelines too."""
        queries = [pb.UnreadQuery(user=user) if isinstance(user, str) else user for user in users]
        request = pb.GetUnreadRequest(users=queries, prefix=prefix)
        check_message(request)
        return list((await self._call(request, options)).users) if queries else []

    @checked
    def threads(
        self,
        user: str,
        *,
        prefix: str = "",
        timeline: str = "",
        with_previews: bool = False,
        page_size: int = 100,
        **options: Unpack[ReadOptions],
    ) -> AsyncStream[pb.Thread]:
        """Yields the collapsed threads that the user follows and that have unread replies, the latest reply first."""
        request = pb.ListThreadsRequest(
            user=user, prefix=prefix, timeline=timeline, with_previews=with_previews, page_size=page_size
        )
        return AsyncStream(self._pages(request, "threads", options))

    @checked
    async def update_blocks(
        self, user: str, *, block: Iterable[str] = (), unblock: Iterable[str] = (), **options: Unpack[CallOptions]
    ) -> pb.UpdateBlocksResponse:
        """Blocks and unblocks 1 to 100 others for one user, all or none. A user can block 1,000."""
        request = pb.UpdateBlocksRequest(user=user, block=block, unblock=unblock)
        reply: pb.UpdateBlocksResponse = await self._call(request, options)
        return reply

    @checked
    async def list_blocks(self, user: str, **options: Unpack[ReadOptions]) -> pb.ListBlocksResponse:
        """Returns all `users` that a user has blocked. It needs that user's `token`, or the verb backup."""
        reply: pb.ListBlocksResponse = await self._call(pb.ListBlocksRequest(user=user), options)
        return reply


def _dialogs_request(user: str, page_size: int, page_token: str, options: DialogListOptions) -> pb.ListDialogsRequest:
    return pb.ListDialogsRequest(
        user=user,
        page_size=page_size,
        page_token=page_token,
        prefix=options.get("prefix"),
        with_previews=options.get("with_previews", False),
        with_hidden=options.get("with_hidden", False),
    )

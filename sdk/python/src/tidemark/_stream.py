"""The iterator over pages, tails and the change feed."""

import asyncio
import contextlib
from collections import deque
from collections.abc import AsyncGenerator, Sequence
from typing import Self


class AsyncStream[T]:
    """An asynchronous iterator that fetches its items as they are needed.

    A wait that is cancelled, as by `asyncio.timeout`, loses nothing: the iteration can go on.
    """

    def __init__(self, batches: AsyncGenerator[Sequence[T]]) -> None:
        self._batches = batches
        self._items: deque[T] = deque()
        self._fetch: asyncio.Task[Sequence[T] | None] | None = None
        self._closed = False

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> T:
        while not self._items:
            batch = await self._next_batch()
            if batch is None:
                raise StopAsyncIteration
            self._items.extend(batch)
        return self._items.popleft()

    async def _next_batch(self) -> Sequence[T] | None:
        if self._closed:
            return None
        # In a task of its own, because a cancellation would end the generator for good.
        fetch = self._fetch = self._fetch or asyncio.create_task(_next(self._batches))
        await asyncio.wait([fetch])
        if self._fetch is not fetch:
            return ()  # another task has taken this batch
        self._fetch = None
        return None if self._closed else fetch.result()

    async def aclose(self) -> None:
        """Ends the iteration, also for a task that waits in it."""
        self._closed = True
        self._items.clear()
        if self._fetch is not None:
            self._fetch.cancel()
            await asyncio.wait([self._fetch])
        await self._batches.aclose()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    def __del__(self) -> None:
        if self._fetch is not None:
            with contextlib.suppress(RuntimeError):  # the loop is closed
                self._fetch.get_loop().call_soon_threadsafe(self._fetch.cancel)


async def _next[T](batches: AsyncGenerator[Sequence[T]]) -> Sequence[T] | None:
    return await anext(batches, None)

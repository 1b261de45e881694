"""Knows whether gRPC works in this process. A child inherits the state of grpc.aio, but not its thread."""

import atexit
import gc
import logging
import os
import time

from ._hosts import grpc_is_polling, pause

# The process in which gRPC may be running for this package, or 0.
_owner = 0
# The ids of the workers that run.
_users: set[int] = set()
# The threads that the process had before it started gRPC.
_threads_before = 0
# For this long after a worker has ended or a client was closed, threads may still be freeing the objects of gRPC.
_SETTLING = 2.0
_settled_at = 0.0
_warned = False


def inherited() -> bool:
    """Whether this process was forked from one in which gRPC was running."""
    return _owner not in (0, os.getpid())


def check() -> None:
    if inherited():
        raise RuntimeError(
            f"process {_owner} forked while it had a client or another channel of grpc.aio open, and gRPC does not "
            "survive a fork: close each client that was used before the fork, or use it only afterwards"
        )


def claim() -> None:
    """Notes that this process starts to use gRPC."""
    global _owner, _threads_before
    check()
    if _owner == 0:
        _threads_before = _count_threads()
    _owner = os.getpid()


def acquire(user: object) -> None:
    """Keeps the claim until `release`."""
    _users.add(id(user))
    claim()


def release(user: object) -> None:
    note_close()
    _users.discard(id(user))


def note_close() -> None:
    """Lets a fork that follows at once wait for gRPC to stop."""
    global _settled_at
    _settled_at = time.monotonic() + _SETTLING


def _count_threads() -> int:
    """Counts also the threads that Python does not know, or returns 0 on a system that does not list them."""
    try:
        return len(os.listdir("/proc/self/task"))
    except OSError:
        return 0


def _free_garbage() -> None:
    """gRPC stops when the last of its objects is freed, and some are in cycles."""
    if _owner == os.getpid() and grpc_is_polling():
        gc.collect()


def _has_stopped() -> bool:
    while not _users:
        _free_garbage()
        if not grpc_is_polling():
            return not _users
        if time.monotonic() > _settled_at:
            break
        pause(0.02)
    return False


def _before_fork() -> None:
    global _owner, _warned
    if _owner != os.getpid():
        return
    if _has_stopped():
        # The core of gRPC shuts down in threads of its own. A child would inherit the locks that they hold.
        while _count_threads() > _threads_before and time.monotonic() < _settled_at:
            pause(0.02)
        _owner = 0
    elif not _warned:
        # gRPC may crash the child before that can raise anything.
        _warned = True
        logging.getLogger("tidemark").warning("the process forks while a client is open, and gRPC may crash the child")


# Later in the exit, the destructors of gRPC fail under gevent, whose locks need a greenlet.
atexit.register(_free_garbage)
# A server that forks without running these hooks leaves the owner set, so its children fail and do not hang.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork)
